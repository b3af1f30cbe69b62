apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: holdfast-approvals
spec:
  policyName: holdfast-approvals
  validationActions: [Deny]
