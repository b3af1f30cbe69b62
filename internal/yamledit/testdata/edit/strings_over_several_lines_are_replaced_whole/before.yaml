kind: ConfigMap
data:
  a: one
    two
    three # c
  b: "one

    two\
    three"
  c: 'one
    ''two'''
  d: x
