kind: X
spec:
  indented:
    - c # first
    - "d: e"
  flat:
  - c
  last: 1
