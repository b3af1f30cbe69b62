kind: X
spec:
  a: 1 # one
  b:
    c: 2 # two
  d: [1, 2]
  e:
  - 1
last: 1
