kind: X
spec: {a: 1, b: {c: "d"}, e: [{name: x, v: 1}, {name: w}], }
