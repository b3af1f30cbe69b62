kind: X
spec: {a: 2, b: {c: "f, g"}, e: [{name: w, v: "true"}, {name: z}], "n": {o: [p]}, }
