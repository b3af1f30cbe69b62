kind: X
spec:
  indented:
    - a # first
    - b
  flat:
  - a
  - b
  last: 1
