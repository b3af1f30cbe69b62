kind: A
x: 1
---
# b
kind: B
x: 1
...
---
kind: C
x:   1
