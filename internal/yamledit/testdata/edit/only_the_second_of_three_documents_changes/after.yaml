kind: A
x: 1
---
# b
kind: B
x: 2
"y": z
...
---
kind: C
x:   1
