kind: ConfigMap
data:
  a.sh: |  # the script
      echo three

      echo four

  b: |-
    no longer
      folded
  c: one line
  d: last
