apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: holdfast-approve
rules:
  - apiGroups: [holdfast.dev]
    resources: [fluxtriggers, argocdtriggers, gitopssources]
    verbs: [get, patch, approve]
