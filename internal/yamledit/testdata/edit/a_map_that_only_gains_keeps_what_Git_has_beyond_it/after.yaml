kind: X
metadata:
  annotations:
    theirs: a # not applied yet
    ours: b
