kind: X
spec:
  a: # one
    x: 1
  b: 3
  d: 4
  e: {}
last: 1
