kind: X
spec:
  defaultMode: 0400
  items:
  - name: a
    mode: 0644
  - name: b
    mode: 420
