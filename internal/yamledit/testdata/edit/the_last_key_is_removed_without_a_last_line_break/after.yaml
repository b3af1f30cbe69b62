kind: ConfigMap
data:
  a: "1"