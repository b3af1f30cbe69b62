kind: ConfigMap
data:
  a: one # why
  b: two
