kind: ConfigMap
data:
  a: | # why
    x
    y
  b: two
