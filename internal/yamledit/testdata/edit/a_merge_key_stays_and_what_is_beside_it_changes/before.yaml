kind: X
base: &base
  a: 1
spec:
  <<: *base
  b: 2 # b
  a: 5
