replicaCount: 1
image:
  repository: registry.example/web
  tag: "1.0"
resources:
  requests:
    cpu: 10m
extraArgs: []
extraEnv: []
podAnnotations: {}
nodeSelector: {}
service:
  type: ClusterIP
  port: 80 # the Ingress has it too
ingress:
  host: shop.example.org
logLevel: info
schemaVersion: one # the hook has it too
