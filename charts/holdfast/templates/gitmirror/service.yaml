{{- if include "holdfast.audit" . }}
{{- with .Values.gitmirror.audit.service }}
# The API server sends its audit events to this Service.
apiVersion: v1
kind: Service
metadata:
  {{- include "holdfast.metadata" (dict "root" $ "name" "holdfast-gitmirror" "namespace" $.Release.Namespace "component" "gitmirror" "annotations" .annotations) | nindent 2 }}
spec:
  type: {{ .type }}
  {{- with .clusterIP }}
  clusterIP: {{ . | quote }}
  {{- end }}
  selector:
    {{- include "holdfast.selector" (dict "component" "gitmirror") | nindent 4 }}
  ports:
    - name: https-audit
      port: {{ .port }}
      targetPort: https-audit
      {{- with .nodePort }}
      nodePort: {{ . }}
      {{- end }}
{{- end }}
{{- end }}
