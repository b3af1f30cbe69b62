kind: X
base: &base
  a: 1
spec:
  <<: *base
  b: 3 # b
  a: 6
