kind: X
spec:
  defaultMode: 0400
  items:
  - name: a
    mode: 0600
  - name: b
    mode: 384
