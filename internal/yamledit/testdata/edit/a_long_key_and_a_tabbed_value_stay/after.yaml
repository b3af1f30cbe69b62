kind: X
spec:
  "quoted key" :	2
  after: 2
