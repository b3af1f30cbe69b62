# Apply this beside spoke.yaml if Flux or Argo CD runs in that cluster, and the hub holds its appliers.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: {name: holdfast-hub-appliers}
rules:
  - apiGroups: [kustomize.toolkit.fluxcd.io]
    resources: [kustomizations]
    verbs: [get, list, watch, patch]
  - apiGroups: [source.toolkit.fluxcd.io]
    resources: [gitrepositories]
    verbs: [get, list, watch, patch]
  - apiGroups: [source.toolkit.fluxcd.io]
    resources: [helmcharts]
    verbs: [list]
  # Without this right, an app may skip a push for which an Alert would set a commit status.
  - apiGroups: [notification.toolkit.fluxcd.io]
    resources: [alerts, providers]
    verbs: [list, watch]
  # The Lease says which kustomize-controller leads.
  - apiGroups: [coordination.k8s.io]
    resources: [leases]
    verbs: [get, list, watch]
  - apiGroups: [argoproj.io]
    resources: [applications]
    verbs: [get, list, watch, patch]
  - apiGroups: [argoproj.io]
    resources: [appprojects]
    verbs: [get]
  # Without this right, a rollback is committed although Argo CD Image Updater 1.x would undo it.
  - apiGroups: [argocd-image-updater.argoproj.io]
    resources: [imageupdaters]
    verbs: [list]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: {name: holdfast-hub-appliers}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: holdfast-hub-appliers}
subjects: [{kind: ServiceAccount, name: hub, namespace: holdfast-hub}]
