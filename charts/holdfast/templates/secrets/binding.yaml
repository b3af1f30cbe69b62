{{- if include "holdfast.secretWarning.enabled" . }}
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  {{- include "holdfast.metadata" (dict "root" . "name" "holdfast-secrets" "component" "secret-warning") | nindent 2 }}
spec:
  policyName: holdfast-secrets
  validationActions: [Warn]
{{- end }}
