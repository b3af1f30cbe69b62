{{/* The selector of the pods that serve Flux's artifacts. */}}
{{- define "holdfast.artifactServers" -}}
{{- with .Values.networkPolicy.artifactServers -}}
{{ toYaml . }}
{{- else -}}
matchExpressions:
  - {key: app, operator: In, values: [source-controller, source-watcher]}
{{- end -}}
{{- end -}}
