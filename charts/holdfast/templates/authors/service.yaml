{{- if include "holdfast.admission" . }}
apiVersion: v1
kind: Service
metadata:
  {{- include "holdfast.metadata" (dict "root" . "name" "holdfast-authors" "namespace" .Release.Namespace "component" "gitmirror") | nindent 2 }}
spec:
  selector:
    {{- include "holdfast.selector" (dict "component" "gitmirror") | nindent 4 }}
  ports:
    - {name: https-admission, port: 443, targetPort: https-admission}
{{- end }}
