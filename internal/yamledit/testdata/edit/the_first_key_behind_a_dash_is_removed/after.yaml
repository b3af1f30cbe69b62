kind: X
spec:
  l:
  - name: b
  -
    # about the name
    name: d
