kind: ConfigMap
data:
  a: "1"
  b: "2"