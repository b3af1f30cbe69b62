kind: X
spec:
  l:
  - name: a
    v: 1
  - name: b
    v: 2
last: 1
