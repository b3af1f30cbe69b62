{{/* The rule of a NetworkPolicy for connections to the chat's webhook, or nothing. */}}
{{- define "holdfast.webhookEgress" -}}
{{- if (.Values.notifications).webhookSecretName }}
{{- $webhook := .Values.networkPolicy.webhook | default dict }}
- {{ include "holdfast.ports" ($webhook.ports | default (list 443)) | nindent 2 | trim }}
  {{- with include "holdfast.peers" (dict "field" "to" "peers" $webhook.peers) | trim }}
  {{- . | nindent 2 }}
  {{- end }}
{{- end }}
{{- end -}}
