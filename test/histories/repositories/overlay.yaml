resources:
  - ../base
  - spare.yaml
images:
  - name: registry.example/web
    newTag: tag-0
configMapGenerator:
  - name: settings
    literals:
      - level=level-0
      - colour=blue
      - banner=welcome
      - note=note-0
