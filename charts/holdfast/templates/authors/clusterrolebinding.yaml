{{- if include "holdfast.admission" . }}
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  {{- include "holdfast.metadata" (dict "root" . "name" "holdfast-authors" "component" "gitmirror") | nindent 2 }}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: holdfast-authors}
subjects:
  - {kind: ServiceAccount, name: holdfast-gitmirror, namespace: {{ .Release.Namespace | quote }}}
{{- end }}
