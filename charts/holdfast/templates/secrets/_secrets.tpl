{{/* "true" unless the warning is turned off. The values of earlier charts lack secretWarning, and get the warning. */}}
{{- define "holdfast.secretWarning.enabled" -}}
{{- if ne (toString (.Values.secretWarning).enabled) "false" }}true{{ end -}}
{{- end -}}
