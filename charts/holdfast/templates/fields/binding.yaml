{{- if or (.Values.helm).handOverFields (has true (values ((.Values.helm).handOverIn | default dict))) }}
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  {{- include "holdfast.metadata" (dict "root" . "name" "holdfast-gitmirror-fields" "component" "gitmirror") | nindent 2 }}
spec:
  policyName: holdfast-gitmirror-fields
  validationActions: [Deny]
{{- end }}
