kind: ConfigMap
data:
  a: " begins with a space\n\n\n"
  b: "bell\u0007\n"
  c: "\n"
