{{- range $namespace, $granted := (.Values.helm).handOverIn }}
{{- if $granted }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  {{- include "holdfast.metadata" (dict "root" $ "name" "holdfast-gitmirror-fields" "namespace" $namespace "component" "gitmirror") | nindent 2 }}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: holdfast-gitmirror-fields
subjects:
  - kind: ServiceAccount
    namespace: {{ $.Release.Namespace | quote }}
    name: holdfast-gitmirror
{{- end }}
{{- end }}
