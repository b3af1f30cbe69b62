{{/*
Each is "true" if gitmirror gets authors that way, and else empty. The values of chart 0.1.0 lack gitmirror.authors.
*/}}
{{- define "holdfast.audit" -}}
{{- if and .Values.gitmirror.audit.enabled (ne (.Values.gitmirror.authors | default "audit") "admission") }}true{{ end -}}
{{- end -}}

{{- define "holdfast.admission" -}}
{{- if ne (.Values.gitmirror.authors | default "audit") "audit" }}true{{ end -}}
{{- end -}}
