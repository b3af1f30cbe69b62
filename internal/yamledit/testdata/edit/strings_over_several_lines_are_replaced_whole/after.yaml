kind: ConfigMap
data:
  a: A # c
  b: "B"
  c: 'C'
  d: x
