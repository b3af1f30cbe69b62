kind: X
metadata:
  annotations:  # none yet
  labels: ~
  other:
spec: {}
