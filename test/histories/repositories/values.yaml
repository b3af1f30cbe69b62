replicaCount: 1 # enough for the night
image:
  tag: tag-0
env:
  - name: GREETING
    value: hello
  - name: REGION
    value: north
settings:
  level: level-0
  colour: blue
  banner: welcome
  note: note-0
