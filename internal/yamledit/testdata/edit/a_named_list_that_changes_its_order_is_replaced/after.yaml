kind: X
spec:
  l:
  - name: b
    v: 2
  - name: a
    v: 1
last: 1
