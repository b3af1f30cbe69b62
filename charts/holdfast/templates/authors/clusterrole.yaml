{{- if include "holdfast.admission" . }}
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  {{- include "holdfast.metadata" (dict "root" . "name" "holdfast-authors" "component" "gitmirror") | nindent 2 }}
rules:
  - apiGroups: [admissionregistration.k8s.io]
    resources: [validatingwebhookconfigurations]
    resourceNames: [holdfast-authors]
    verbs: [get, update]
{{- end }}
