kind: X
spec:
  "quoted key" :	1
  after: 2
