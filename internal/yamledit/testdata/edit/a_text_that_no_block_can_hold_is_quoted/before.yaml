kind: ConfigMap
data:
  a: one
