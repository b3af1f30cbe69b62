apiVersion: v1
kind: Secret
metadata:
    name: fleet-push
    namespace: flux-system
stringData:
    username: ENC[AES256_GCM,data:qi7f,iv:KZohhYyVJGm9hGmiRlbbO2llandX4AN79GES6tsj5Vg=,tag:p5jbLHedDjR1KkVF4FGY9w==,type:str]
    password: ENC[AES256_GCM,data:BcFuoQHND9db6EUWvQ==,iv:OFiJMyrHO6UDJwl5aiYLOOC9Xlan0ZXsnEDUZdMfz6c=,tag:hpfTCo/z+P9er/LPRm+WwA==,type:str]
sops:
    age:
        - enc: |
            -----BEGIN AGE ENCRYPTED FILE-----
            YWdlLWVuY3J5cHRpb24ub3JnL3YxCi0+IFgyNTUxOSArNVRVM2dmSE9QbENVS0Rv
            djVndVd2TlBYaHpqVXVIK0pBbDUydUxYdWwwClRQR2EzdUZTeW1tQjArVjd5R2RM
            Q3ZGSitVVWVnY1NxTThIK1ByUjZpV28KLS0tIDl6ZktBcEpBYnJ3dWgyVExpdkFB
            MEpUWXBvQ1NMOUpLMDJhdnZFdFBDOWMK96D9frp1wLoqR3RFpSMfKF2a2/KpPcxC
            wfMo+WufJLd8qUuawmoBm9nnPeSSBGpEttIOHm6OhcLBRwkIY2eQ0Q==
            -----END AGE ENCRYPTED FILE-----
          recipient: age19gwx8y0kkxf6c8zexy94ev6646kmsga6lhg6zk5392mexcdpqqesgj4j6k
    encrypted_regex: ^stringData$
    lastmodified: "2027-01-01T09:17:20Z"
    mac: ENC[AES256_GCM,data:Jm1kV+McSdNXor9eetYC4nXMaRQjs1E/k39N7kSLkXKk2sdXMlB9an2/gWdjJCPyaPorcu4CVm6O7Jr0hITYXNcSUkIJwO/dEk6gXr1UeWSdBxfgqYli824zsOSIcCM99o09dNGBvWqeZjV9bZu0w1hmKdEY7J1Taz71EuHjNug=,iv:LzPkEaYjFFGRuhswnvIAhBFOxzGaoDQ8C1QyHfCrpiI=,tag:S4ZPy/d7R+i3f5u5aohTJA==,type:str]
    version: 3.13.1
