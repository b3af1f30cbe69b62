kind: X
spec:
  l:
  - image: a
    name: b
  - image: c
    # about the name
    name: d
