# What the audit webhook is told. Only an event at level RequestResponse carries the resulting resourceVersion, which
# ties it to what a watch shows; so everything is logged so, apart from what could carry a secret and from noise.
apiVersion: audit.k8s.io/v1
kind: Policy
omitStages: [RequestReceived]
rules:
- level: None
  verbs: [get, list, watch]
# The Events of argocd-server name the users of Argo CD. If its account has another name, put that here.
- level: RequestResponse
  users:
  - system:serviceaccount:argocd:argocd-server
  - system:serviceaccount:argocd:argocd-argocd-server
  - system:serviceaccount:openshift-gitops:openshift-gitops-argocd-server
  verbs: [create]
  resources:
  - group: ""
    resources: [events]
- level: None
  resources:
  - group: coordination.k8s.io
    resources: [leases]
  - group: ""
    resources: [events]
  - group: events.k8s.io
    resources: [events]
- level: Metadata
  resources:
  - group: ""
    resources: [secrets, serviceaccounts/token]
  - group: authentication.k8s.io
    resources: ["*"]
  - group: authorization.k8s.io
    resources: ["*"]
# A write of a status is no edit, and these are frequent.
- level: Metadata
  resources:
  - {group: "", resources: ["*/status"]}
  - {group: apps, resources: ["*/status"]}
  - {group: holdfast.dev, resources: ["*/status"]}
  - {group: helm.toolkit.fluxcd.io, resources: ["*/status"]}
  - {group: kustomize.toolkit.fluxcd.io, resources: ["*/status"]}
  - {group: source.toolkit.fluxcd.io, resources: ["*/status"]}
- level: RequestResponse
  verbs: [create, update, patch, delete, deletecollection]
