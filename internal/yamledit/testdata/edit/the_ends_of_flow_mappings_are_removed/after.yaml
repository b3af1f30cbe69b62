kind: X
spec: {b: 2}
