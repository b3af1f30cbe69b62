{{- if include "holdfast.admission" . }}
{{- /* gitmirror writes the webhooks. They are not rendered, so that an upgrade leaves them as they are. */}}
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingWebhookConfiguration
metadata:
  {{- include "holdfast.metadata" (dict "root" . "name" "holdfast-authors" "component" "gitmirror") | nindent 2 }}
{{- end }}
