apiVersion: v1
kind: ConfigMap
metadata:
  name: settings
data:
  level: level-0
  colour: blue
  banner: welcome
  note: note-0
