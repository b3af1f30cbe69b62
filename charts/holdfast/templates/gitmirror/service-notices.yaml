{{- if .Values.gitmirror.notices }}
# Git hosts send their push webhooks to this Service, through an Ingress or Gateway of yours.
apiVersion: v1
kind: Service
metadata:
  {{- include "holdfast.metadata" (dict "root" . "name" "holdfast-notices" "namespace" .Release.Namespace "component" "gitmirror") | nindent 2 }}
spec:
  selector:
    {{- include "holdfast.selector" (dict "component" "gitmirror") | nindent 4 }}
  ports:
    - {name: http-notices, port: 80, targetPort: http-notices}
{{- end }}
