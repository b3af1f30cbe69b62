apiVersion: v1
kind: Secret
metadata:
    name: login
    labels:
        team: shop
type: kubernetes.io/basic-auth
stringData:
    password: ENC[AES256_GCM,data:20Rj/+zznv7nglCs4SU=,iv:yxSRpkHyN+KsQc20gRhadBR72YwjTnpXU4bzLzIc7OA=,tag:qUgkzLD45z+EJow8201Bfg==,type:str]
sops:
    age:
        - enc: |
            -----BEGIN AGE ENCRYPTED FILE-----
            YWdlLWVuY3J5cHRpb24ub3JnL3YxCi0+IFgyNTUxOSA3VkRxVEpFZHV2b2pRRDFq
            K2grUUNzd2VYUGtTZTNRTzZ6L2pQL25GZHdvCjRucit4dzB6UDRZN0hmT3NnMVpD
            Sk5FZ0JMVjZ2MDJRRFBnd0tIalB1UWsKLS0tIE5JWXR6NURGTkRvV2xOS3pwMDh2
            SXQwRkZVMG1zRndmODNtd2F4MVB3R2MK30zPctFAFA2WJzp6TEF9FapVEqXlXUHO
            J1VS6LP4+RTWR4XdPlwwaW30ckGLJMQ5ZUtzqsDLh9xvn9d3GmbZrw==
            -----END AGE ENCRYPTED FILE-----
          recipient: age19gwx8y0kkxf6c8zexy94ev6646kmsga6lhg6zk5392mexcdpqqesgj4j6k
    encrypted_regex: ^(data|stringData)$
    lastmodified: "2026-12-29T05:51:35Z"
    mac: ENC[AES256_GCM,data:UyPIGBS/hEZgtox+gxUzB7fCYxsiRZubAZdDy9RPCe30I5y0PuXgdueXD/kndhIdGG3n2cfYFMAGKLZRFg4JGboJKTTEhPCLIBk9VZZtZLdhfokgergaRMcUGgVDY6F5ixoGxSH+3MFzUNCN3uj/uPmdXdSKLK6C7nY2XuQCvC0=,iv:oMJPUydVFVDEMB1cszGqeV+8j327N0OOC8PAvKGgBt4=,tag:yP9xHlEo/6jAtqePWI2iJg==,type:str]
    version: 3.13.1
---
apiVersion: v1
kind: Secret
metadata:
    name: registry
type: kubernetes.io/dockerconfigjson
data:
    .dockerconfigjson: ENC[AES256_GCM,data:LmThfa+fdQT5LVYvXRasgA==,iv:s0uTh5lLiUvyKPVQckject4XAjT39ooJQ0HOBZEgLmc=,tag:uyoIlmcuMISb9MOGkOEXLQ==,type:str]
sops:
    age:
        - enc: |
            -----BEGIN AGE ENCRYPTED FILE-----
            YWdlLWVuY3J5cHRpb24ub3JnL3YxCi0+IFgyNTUxOSA3VkRxVEpFZHV2b2pRRDFq
            K2grUUNzd2VYUGtTZTNRTzZ6L2pQL25GZHdvCjRucit4dzB6UDRZN0hmT3NnMVpD
            Sk5FZ0JMVjZ2MDJRRFBnd0tIalB1UWsKLS0tIE5JWXR6NURGTkRvV2xOS3pwMDh2
            SXQwRkZVMG1zRndmODNtd2F4MVB3R2MK30zPctFAFA2WJzp6TEF9FapVEqXlXUHO
            J1VS6LP4+RTWR4XdPlwwaW30ckGLJMQ5ZUtzqsDLh9xvn9d3GmbZrw==
            -----END AGE ENCRYPTED FILE-----
          recipient: age19gwx8y0kkxf6c8zexy94ev6646kmsga6lhg6zk5392mexcdpqqesgj4j6k
    encrypted_regex: ^(data|stringData)$
    lastmodified: "2026-12-29T05:51:35Z"
    mac: ENC[AES256_GCM,data:UyPIGBS/hEZgtox+gxUzB7fCYxsiRZubAZdDy9RPCe30I5y0PuXgdueXD/kndhIdGG3n2cfYFMAGKLZRFg4JGboJKTTEhPCLIBk9VZZtZLdhfokgergaRMcUGgVDY6F5ixoGxSH+3MFzUNCN3uj/uPmdXdSKLK6C7nY2XuQCvC0=,iv:oMJPUydVFVDEMB1cszGqeV+8j327N0OOC8PAvKGgBt4=,tag:yP9xHlEo/6jAtqePWI2iJg==,type:str]
    version: 3.13.1
