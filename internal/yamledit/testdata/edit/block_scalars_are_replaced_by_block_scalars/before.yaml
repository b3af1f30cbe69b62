kind: ConfigMap
data:
  a.sh: |  # the script
      echo one

      echo two

  b: >-
    folded
    text
  c: |+
    keep


  d: last
