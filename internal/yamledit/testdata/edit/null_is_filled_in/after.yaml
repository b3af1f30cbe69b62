kind: X
metadata:
  annotations:  # none yet
    a: b
  labels:
    c: d
  other: e
spec:
  f:
    g: true
