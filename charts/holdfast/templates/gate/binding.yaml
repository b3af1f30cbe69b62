{{- if (.Values.gate).approvals }}
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  {{- include "holdfast.metadata" (dict "root" . "name" "holdfast-approvals" "component" "gate") | nindent 2 }}
spec:
  policyName: holdfast-approvals
  validationActions: [Deny]
{{- end }}
