apiVersion: v1
kind: ConfigMap
metadata:
  name: a
data:
  a: "1"
  b: "3"
  c: x