replicaCount: 1
image:
  repository: registry.example/web
  tag: latest
env: []
settings: {}
