# ==== NOTES.txt
Holdfast v0.8.0 is installed in namespace holdfast-system. Nothing is held yet.

What to do next:

1. Add a holder to Argo CD's application-controller, which restarts it:

     kubectl label namespace openshift-gitops holdfast.dev/inject=enabled --field-manager=holdfast-install
     kubectl -n openshift-gitops rollout restart statefulset,deployment -l app.kubernetes.io/component=application-controller --field-manager=holdfast-install
     kubectl -n openshift-gitops rollout status statefulset,deployment -l app.kubernetes.io/component=application-controller

2. Check the install with holdfast doctor, and hold an Application with holdfast adopt:
   https://github.com/holdfast-gitops/holdfast/blob/main/docs/start/argocd.md

The API fence is on (Warn), and refuses nothing: a user who resumes what is held is warned, unless it is the holder
(openshift-gitops/openshift-gitops-argocd-application-controller), and the audit log records it.

gitmirror has two pods. This names the one that writes to Git: kubectl -n holdfast-system get lease holdfast-gitmirror
https://github.com/holdfast-gitops/holdfast/blob/main/docs/operate/monitoring.md#restarts-and-two-replicas

To remove Holdfast, run helm uninstall holdfast -n holdfast-system. It first hands back everything that is held, and keeps the kinds.
https://github.com/holdfast-gitops/holdfast/blob/main/docs/operate/uninstall.md
# ==== authors/clusterrole.yaml
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: "holdfast-authors"
  labels:
    app.kubernetes.io/component: gitmirror
    app.kubernetes.io/instance: holdfast
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: holdfast
    app.kubernetes.io/part-of: holdfast
    app.kubernetes.io/version: v0.8.0
    helm.sh/chart: holdfast-0.8.0
rules:
  - apiGroups: [admissionregistration.k8s.io]
    resources: [validatingwebhookconfigurations]
    resourceNames: [holdfast-authors]
    verbs: [get, update]
# ==== authors/clusterrolebinding.yaml
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: "holdfast-authors"
  labels:
    app.kubernetes.io/component: gitmirror
    app.kubernetes.io/instance: holdfast
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: holdfast
    app.kubernetes.io/part-of: holdfast
    app.kubernetes.io/version: v0.8.0
    helm.sh/chart: holdfast-0.8.0
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: holdfast-authors}
subjects:
  - {kind: ServiceAccount, name: holdfast-gitmirror, namespace: "holdfast-system"}
# ==== authors/service.yaml
apiVersion: v1
kind: Service
metadata:
  name: "holdfast-authors"
  namespace: "holdfast-system"
  labels:
    app.kubernetes.io/component: gitmirror
    app.kubernetes.io/instance: holdfast
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: holdfast
    app.kubernetes.io/part-of: holdfast
    app.kubernetes.io/version: v0.8.0
    helm.sh/chart: holdfast-0.8.0
spec:
  selector:
    app.kubernetes.io/name: holdfast
    app.kubernetes.io/component: gitmirror
  ports:
    - {name: https-admission, port: 443, targetPort: https-admission}
# ==== authors/validatingwebhookconfiguration.yaml
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingWebhookConfiguration
metadata:
  name: "holdfast-authors"
  labels:
    app.kubernetes.io/component: gitmirror
    app.kubernetes.io/instance: holdfast
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: holdfast
    app.kubernetes.io/part-of: holdfast
    app.kubernetes.io/version: v0.8.0
    helm.sh/chart: holdfast-0.8.0
  annotations:
    admissions.enforcer/disabled: "true"
# ==== fence/binding-applications.yaml
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: "holdfast-applications"
  labels:
    app.kubernetes.io/component: fence
    app.kubernetes.io/instance: holdfast
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: holdfast
    app.kubernetes.io/part-of: holdfast
    app.kubernetes.io/version: v0.8.0
    helm.sh/chart: holdfast-0.8.0
spec:
  policyName: holdfast-applications
  validationActions: [Warn, Audit]
# ==== fence/binding-gated.yaml
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: "holdfast-gated"
  labels:
    app.kubernetes.io/component: fence
    app.kubernetes.io/instance: holdfast
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: holdfast
    app.kubernetes.io/part-of: holdfast
    app.kubernetes.io/version: v0.8.0
    helm.sh/chart: holdfast-0.8.0
spec:
  policyName: holdfast-gated
  validationActions: [Deny, Audit]
# ==== fence/policy-applications.yaml
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: "holdfast-applications"
  labels:
    app.kubernetes.io/component: fence
    app.kubernetes.io/instance: holdfast
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: holdfast
    app.kubernetes.io/part-of: holdfast
    app.kubernetes.io/version: v0.8.0
    helm.sh/chart: holdfast-0.8.0
spec:
  failurePolicy: Fail
  matchConstraints:
    resourceRules:
      - apiGroups: [argoproj.io]
        apiVersions: ["*"]
        operations: [UPDATE]
        resources: [applications]
  # The annotation itself is not protected, because an ApplicationSet removes the annotations that its template lacks.
  matchConditions:
    - name: held
      expression: >-
        has(oldObject.metadata.annotations) && 'holdfast.dev/trigger' in oldObject.metadata.annotations
  variables:
    - name: manager
      expression: "has(request.options.fieldManager) ? request.options.fieldManager : ''"
    - name: holder
      expression: >-
        variables.manager == 'holdfast' &&
        (request.userInfo.username in ['system:serviceaccount:openshift-gitops:openshift-gitops-argocd-application-controller', 'system:serviceaccount:holdfast-system:holdfast-uninstall']
        || (has(request.userInfo.groups) && request.userInfo.groups.exists(g, g in [])))
    - name: annotations
      expression: "has(object.metadata.annotations) ? object.metadata.annotations : {}"
    - name: breakGlass
      expression: "'holdfast.dev/break-glass' in variables.annotations && variables.annotations['holdfast.dev/break-glass'] != ''"
    # Automated sync is on if it is set, unless `enabled` is false. A missing `enabled`, or null, means on.
    - name: was
      expression: >-
        has(oldObject.spec.syncPolicy) && has(oldObject.spec.syncPolicy.automated) && oldObject.spec.syncPolicy.automated != null
        && !(has(oldObject.spec.syncPolicy.automated.enabled) && oldObject.spec.syncPolicy.automated.enabled == false)
    - name: is
      expression: >-
        has(object.spec.syncPolicy) && has(object.spec.syncPolicy.automated) && object.spec.syncPolicy.automated != null
        && !(has(object.spec.syncPolicy.automated.enabled) && object.spec.syncPolicy.automated.enabled == false)
    - name: automates
      expression: "!variables.was && variables.is"
  validations:
    - expression: "!variables.automates || variables.holder || variables.breakGlass"
      reason: Forbidden
      messageExpression: >-
        'Application ' + object.metadata.namespace + '/' + object.metadata.name + ' is held by Holdfast: only its holder may turn
        automated sync on.'
        + ' To hand it back for good, delete its trigger. In an emergency set the annotation holdfast.dev/break-glass to the reason'
        + ' first, or with the same write; the audit log keeps it. ('
        + (variables.manager == '' ? '' : 'field manager ' + variables.manager + ', ') + 'user ' + request.userInfo.username + ')'
  auditAnnotations:
    - key: break-glass
      valueExpression: >-
        variables.automates && !variables.holder && variables.breakGlass
        ? request.userInfo.username + ': ' + variables.annotations['holdfast.dev/break-glass'] : ''
# ==== fence/policy-gated.yaml
# A parent applies a commit as a service account, and that commit can also set holdfast.dev/break-glass.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: "holdfast-gated"
  labels:
    app.kubernetes.io/component: fence
    app.kubernetes.io/instance: holdfast
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: holdfast
    app.kubernetes.io/part-of: holdfast
    app.kubernetes.io/version: v0.8.0
    helm.sh/chart: holdfast-0.8.0
spec:
  failurePolicy: Fail
  matchConstraints:
    resourceRules:
      - apiGroups: [kustomize.toolkit.fluxcd.io]
        apiVersions: ["*"]
        operations: [UPDATE]
        resources: [kustomizations]
      - apiGroups: [argoproj.io]
        apiVersions: ["*"]
        operations: [UPDATE, DELETE]
        resources: [applications]
  matchConditions:
    - name: held
      expression: >-
        has(oldObject.metadata.annotations) && 'holdfast.dev/gated' in oldObject.metadata.annotations
  variables:
    - name: manager
      expression: "has(request.options.fieldManager) ? request.options.fieldManager : ''"
    - name: holder
      expression: >-
        variables.manager == 'holdfast' &&
        (request.userInfo.username in ['system:serviceaccount:flux-system:kustomize-controller', 'system:serviceaccount:holdfast-system:holdfast-uninstall']
        || (has(request.userInfo.groups) && request.userInfo.groups.exists(g, g in [])))
    - name: annotations
      expression: "has(object.metadata.annotations) ? object.metadata.annotations : {}"
    - name: breakGlass
      expression: "'holdfast.dev/break-glass' in variables.annotations && variables.annotations['holdfast.dev/break-glass'] != ''"
    - name: resumes
      expression: >-
        has(oldObject.spec.suspend) && oldObject.spec.suspend == true && !(has(object.spec.suspend) && object.spec.suspend == true)
    # Automated sync is on if it is set, unless `enabled` is false. A missing `enabled`, or null, means on.
    - name: was
      expression: >-
        has(oldObject.spec.syncPolicy) && has(oldObject.spec.syncPolicy.automated) && oldObject.spec.syncPolicy.automated != null
        && !(has(oldObject.spec.syncPolicy.automated.enabled) && oldObject.spec.syncPolicy.automated.enabled == false)
    - name: is
      expression: >-
        has(object.spec.syncPolicy) && has(object.spec.syncPolicy.automated) && object.spec.syncPolicy.automated != null
        && !(has(object.spec.syncPolicy.automated.enabled) && object.spec.syncPolicy.automated.enabled == false)
    - name: automates
      expression: "!variables.was && variables.is"
    - name: person
      expression: "!request.userInfo.username.startsWith('system:serviceaccount:')"
    # Each other holder has the name of a controller's account. A tenant can have that name too, but not this right in all namespaces.
    - name: exempt
      expression: >-
        request.operation == 'DELETE' || variables.person || variables.holder ||
        variables.manager == 'holdfast' && ["openshift-gitops-argocd-application-controller"].exists(name, request.userInfo.username.endsWith(':' + name)) &&
        authorizer.group('holdfast.dev').resource('argocdtriggers').subresource('status').check('patch').allowed()
    - name: cascades
      expression: >-
        request.operation == 'DELETE' && !has(oldObject.metadata.deletionTimestamp) && has(oldObject.metadata.finalizers) &&
        oldObject.metadata.finalizers.exists(f, f.startsWith('resources-finalizer.argocd.argoproj.io'))
    # Under a stored hold, a suspend changes nothing, and the injector makes a pause of it only for a person or a listed account. The
    # programs that migrate stored objects send the same write, from the namespaces of Kubernetes, OpenShift and Flux.
    - name: suspendsInVain
      expression: >-
        request.kind.kind == 'Kustomization' && !variables.person && variables.manager in ['', 'kubectl-patch', 'flux-operator-ctl'] &&
        !request.userInfo.username.matches('^system:serviceaccount:(kube-|openshift-|flux-system:)') &&
        object == oldObject && has(object.spec.suspend) && object.spec.suspend == true && !('holdfast.dev/paused-by' in variables.annotations)
    - name: applier
      expression: request.kind.kind + ' ' + oldObject.metadata.namespace + '/' + oldObject.metadata.name
  validations:
    - expression: "variables.exempt || !(request.kind.kind == 'Application' ? variables.automates : variables.resumes)"
      reason: Forbidden
      messageExpression: >-
        variables.applier + ' has a gate of Holdfast: a service account cannot let it apply on its own. Remove that setting from its
        manifest, or run: holdfast release ' + oldObject.metadata.annotations['holdfast.dev/gated']
    - expression: "variables.exempt || 'holdfast.dev/gated' in variables.annotations"
      reason: Forbidden
      messageExpression: >-
        variables.applier + ' has a gate of Holdfast: a service account cannot remove the annotation holdfast.dev/gated. In an
        ApplicationSet, list it in spec.preservedFields.annotations'
    - expression: "!variables.suspendsInVain"
      reason: Forbidden
      messageExpression: >-
        variables.applier + ' is not paused, because it has a gate of Holdfast and the value injector.pauseAccounts of the chart lacks '
        + request.userInfo.username + '. To pause it, run: holdfast suspend ' + oldObject.metadata.annotations['holdfast.dev/gated']
    - expression: >-
        !variables.cascades || variables.person && 'holdfast.dev/break-glass' in oldObject.metadata.annotations &&
        oldObject.metadata.annotations['holdfast.dev/break-glass'] != ''
      reason: Forbidden
      messageExpression: >-
        variables.applier + ' has a gate of Holdfast, and Argo CD would delete its objects with it. First run: holdfast release '
        + oldObject.metadata.annotations['holdfast.dev/gated'] + '. If that trigger or its gate is gone, remove the annotation holdfast.dev/gated'
# ==== gate/binding.yaml
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: "holdfast-approvals"
  labels:
    app.kubernetes.io/component: gate
    app.kubernetes.io/instance: holdfast
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: holdfast
    app.kubernetes.io/part-of: holdfast
    app.kubernetes.io/version: v0.8.0
    helm.sh/chart: holdfast-0.8.0
spec:
  policyName: holdfast-approvals
  validationActions:
  - Deny
# ==== gate/clusterrole.yaml
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: "holdfast-approve"
  labels:
    app.kubernetes.io/component: gate
    app.kubernetes.io/instance: holdfast
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: holdfast
    app.kubernetes.io/part-of: holdfast
    app.kubernetes.io/version: v0.8.0
    helm.sh/chart: holdfast-0.8.0
rules:
  - apiGroups:
    - holdfast.dev
    resources:
    - fluxtriggers
    - argocdtriggers
    - gitopssources
    verbs:
    - get
    - patch
    - approve
# ==== gate/policy.yaml
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: "holdfast-approvals"
  labels:
    app.kubernetes.io/component: gate
    app.kubernetes.io/instance: holdfast
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: holdfast
    app.kubernetes.io/part-of: holdfast
    app.kubernetes.io/version: v0.8.0
    helm.sh/chart: holdfast-0.8.0
spec:
  failurePolicy: Fail
  matchConditions:
  - expression: object.metadata.?annotations['holdfast.dev/approval'].hasValue() &&
      (oldObject == null || oldObject.metadata.?annotations['holdfast.dev/approval']
      != object.metadata.?annotations['holdfast.dev/approval'])
    name: approves
  matchConstraints:
    resourceRules:
    - apiGroups:
      - holdfast.dev
      apiVersions:
      - '*'
      operations:
      - CREATE
      - UPDATE
      resources:
      - fluxtriggers
      - argocdtriggers
      - gitopssources
  validations:
  - expression: authorizer.group('holdfast.dev').resource(request.resource.resource).namespace(request.namespace).name(request.name).check('approve').allowed()
    message: an approval needs the verb approve on this object, as in the ClusterRole
      holdfast-approve
    reason: Forbidden
  - expression: '!request.userInfo.username.startsWith(''system:serviceaccount:'')'
    message: a service account cannot set the annotation holdfast.dev/approval
    reason: Forbidden
  - expression: object.metadata.annotations['holdfast.dev/approval'] == object.metadata.annotations['holdfast.dev/approval'].split('
      ')[0] + ' ' + request.userInfo.username
    message: an approval must have the name of its own user; use holdfast approve
    reason: Forbidden
# ==== gitmirror/clusterrole-secrets.yaml
# A RoleBinding to this role lets gitmirror read the credentials and keys that Holdfast's objects name in one namespace.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: "holdfast-gitmirror-secrets"
  labels:
    app.kubernetes.io/component: gitmirror
    app.kubernetes.io/instance: holdfast
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: holdfast
    app.kubernetes.io/part-of: holdfast
    app.kubernetes.io/version: v0.8.0
    helm.sh/chart: holdfast-0.8.0
rules:
  - apiGroups: [""]
    resources: [secrets]
    verbs: [get]
# ==== gitmirror/clusterrole.yaml
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: "holdfast-gitmirror"
  labels:
    app.kubernetes.io/component: gitmirror
    app.kubernetes.io/instance: holdfast
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: holdfast
    app.kubernetes.io/part-of: holdfast
    app.kubernetes.io/version: v0.8.0
    helm.sh/chart: holdfast-0.8.0
rules:
  - apiGroups:
    - ""
    resources:
    - namespaces
    verbs:
    - get
    - list
    - watch
  - apiGroups:
    - ""
    - events.k8s.io
    resources:
    - events
    verbs:
    - create
    - patch
  - apiGroups:
    - argocd-image-updater.argoproj.io
    resources:
    - imageupdaters
    verbs:
    - list
  - apiGroups:
    - argoproj.io
    resources:
    - applications
    verbs:
    - get
    - list
    - watch
  - apiGroups:
    - argoproj.io
    resources:
    - appprojects
    verbs:
    - get
  - apiGroups:
    - authorization.k8s.io
    resources:
    - subjectaccessreviews
    verbs:
    - create
  - apiGroups:
    - coordination.k8s.io
    resources:
    - leases
    verbs:
    - get
    - list
    - watch
  - apiGroups:
    - helm.toolkit.fluxcd.io
    resources:
    - helmreleases
    verbs:
    - get
    - list
    - watch
  - apiGroups:
    - holdfast.dev
    resources:
    - argocdtriggers
    - fluxtriggers
    verbs:
    - get
    - list
    - patch
    - watch
  - apiGroups:
    - holdfast.dev
    resources:
    - argocdtriggers/status
    - commitrequests/status
    - fluxtriggers/status
    - gitproviders/status
    - gittargets/status
    - holdpolicies/status
    - kubeproviders/status
    - watchrules/status
    verbs:
    - get
    - patch
  - apiGroups:
    - holdfast.dev
    resources:
    - commitrequests
    verbs:
    - delete
    - get
    - list
    - patch
    - watch
  - apiGroups:
    - holdfast.dev
    resources:
    - gitopssources
    - gitproviders
    - gittargets
    - holdpolicies
    - kubeproviders
    - watchrules
    verbs:
    - get
    - list
    - watch
  - apiGroups:
    - holdfast.dev
    resources:
    - gitopssources/status
    verbs:
    - patch
  - apiGroups:
    - kustomize.toolkit.fluxcd.io
    resources:
    - kustomizations
    verbs:
    - get
  - apiGroups:
    - source.extensions.fluxcd.io
    resources:
    - artifactgenerators
    verbs:
    - get
  - apiGroups:
    - source.toolkit.fluxcd.io
    resources:
    - externalartifacts
    - helmcharts
    - ocirepositories
    verbs:
    - get
  - apiGroups:
    - source.toolkit.fluxcd.io
    resources:
    - gitrepositories
    verbs:
    - get
    - list
    - watch
# ==== gitmirror/clusterrolebinding-reads.yaml
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: "holdfast-gitmirror-reads"
  labels:
    app.kubernetes.io/component: gitmirror
    app.kubernetes.io/instance: holdfast
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: holdfast
    app.kubernetes.io/part-of: holdfast
    app.kubernetes.io/version: v0.8.0
    helm.sh/chart: holdfast-0.8.0
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: "view"
subjects:
  - kind: ServiceAccount
    namespace: "holdfast-system"
    name: holdfast-gitmirror
# ==== gitmirror/clusterrolebinding.yaml
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: "holdfast-gitmirror"
  labels:
    app.kubernetes.io/component: gitmirror
    app.kubernetes.io/instance: holdfast
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: holdfast
    app.kubernetes.io/part-of: holdfast
    app.kubernetes.io/version: v0.8.0
    helm.sh/chart: holdfast-0.8.0
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: holdfast-gitmirror
subjects:
  - kind: ServiceAccount
    namespace: "holdfast-system"
    name: holdfast-gitmirror
# ==== gitmirror/poddisruptionbudget.yaml
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: "holdfast-gitmirror"
  namespace: "holdfast-system"
  labels:
    app.kubernetes.io/component: gitmirror
    app.kubernetes.io/instance: holdfast
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: holdfast
    app.kubernetes.io/part-of: holdfast
    app.kubernetes.io/version: v0.8.0
    helm.sh/chart: holdfast-0.8.0
spec:
  minAvailable: 1
  unhealthyPodEvictionPolicy: AlwaysAllow
  selector:
    matchLabels:
      app.kubernetes.io/name: holdfast
      app.kubernetes.io/component: gitmirror
# ==== gitmirror/role.yaml
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: "holdfast-gitmirror"
  namespace: "holdfast-system"
  labels:
    app.kubernetes.io/component: gitmirror
    app.kubernetes.io/instance: holdfast
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: holdfast
    app.kubernetes.io/part-of: holdfast
    app.kubernetes.io/version: v0.8.0
    helm.sh/chart: holdfast-0.8.0
rules:
  - apiGroups: [coordination.k8s.io]
    resources: [leases]
    verbs: [get, create, update]
  - apiGroups: [""]
    resources: [secrets]
    resourceNames: [holdfast-injector-digests, holdfast-journal, holdfast-witnesses]
    verbs: [get, update]
# ==== gitmirror/rolebinding-secrets.yaml
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: "holdfast-gitmirror-secrets"
  namespace: "holdfast-system"
  labels:
    app.kubernetes.io/component: gitmirror
    app.kubernetes.io/instance: holdfast
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: holdfast
    app.kubernetes.io/part-of: holdfast
    app.kubernetes.io/version: v0.8.0
    helm.sh/chart: holdfast-0.8.0
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: holdfast-gitmirror-secrets
subjects:
  - kind: ServiceAccount
    namespace: "holdfast-system"
    name: holdfast-gitmirror
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: "holdfast-gitmirror-secrets"
  namespace: "openshift-gitops"
  labels:
    app.kubernetes.io/component: gitmirror
    app.kubernetes.io/instance: holdfast
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: holdfast
    app.kubernetes.io/part-of: holdfast
    app.kubernetes.io/version: v0.8.0
    helm.sh/chart: holdfast-0.8.0
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: holdfast-gitmirror-secrets
subjects:
  - kind: ServiceAccount
    namespace: "holdfast-system"
    name: holdfast-gitmirror
# ==== gitmirror/rolebinding.yaml
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: "holdfast-gitmirror"
  namespace: "holdfast-system"
  labels:
    app.kubernetes.io/component: gitmirror
    app.kubernetes.io/instance: holdfast
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: holdfast
    app.kubernetes.io/part-of: holdfast
    app.kubernetes.io/version: v0.8.0
    helm.sh/chart: holdfast-0.8.0
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: holdfast-gitmirror
subjects:
  - kind: ServiceAccount
    namespace: "holdfast-system"
    name: holdfast-gitmirror
# ==== gitmirror/secret-witnesses.yaml
apiVersion: v1
kind: Secret
metadata:
  name: "holdfast-witnesses"
  namespace: "holdfast-system"
  labels:
    app.kubernetes.io/component: gitmirror
    app.kubernetes.io/instance: holdfast
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: holdfast
    app.kubernetes.io/part-of: holdfast
    app.kubernetes.io/version: v0.8.0
    helm.sh/chart: holdfast-0.8.0
# ==== gitmirror/secret.yaml
apiVersion: v1
kind: Secret
metadata:
  name: "holdfast-journal"
  namespace: "holdfast-system"
  labels:
    app.kubernetes.io/component: gitmirror
    app.kubernetes.io/instance: holdfast
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: holdfast
    app.kubernetes.io/part-of: holdfast
    app.kubernetes.io/version: v0.8.0
    helm.sh/chart: holdfast-0.8.0
# ==== gitmirror/service-witnesses.yaml
---
apiVersion: v1
kind: Service
metadata:
  name: "holdfast-gitmirror-0"
  namespace: "holdfast-system"
  labels:
    app.kubernetes.io/component: gitmirror
    app.kubernetes.io/instance: holdfast
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: holdfast
    app.kubernetes.io/part-of: holdfast
    app.kubernetes.io/version: v0.8.0
    helm.sh/chart: holdfast-0.8.0
spec:
  # A pod is a witness before it is ready, and while it stops.
  publishNotReadyAddresses: true
  selector:
    app.kubernetes.io/name: holdfast
    app.kubernetes.io/component: gitmirror
    statefulset.kubernetes.io/pod-name: holdfast-gitmirror-0
  ports:
    - {name: https-admission, port: 443, targetPort: https-admission}
    - {name: https-peer, port: 9446, targetPort: https-peer}
---
apiVersion: v1
kind: Service
metadata:
  name: "holdfast-gitmirror-1"
  namespace: "holdfast-system"
  labels:
    app.kubernetes.io/component: gitmirror
    app.kubernetes.io/instance: holdfast
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: holdfast
    app.kubernetes.io/part-of: holdfast
    app.kubernetes.io/version: v0.8.0
    helm.sh/chart: holdfast-0.8.0
spec:
  # A pod is a witness before it is ready, and while it stops.
  publishNotReadyAddresses: true
  selector:
    app.kubernetes.io/name: holdfast
    app.kubernetes.io/component: gitmirror
    statefulset.kubernetes.io/pod-name: holdfast-gitmirror-1
  ports:
    - {name: https-admission, port: 443, targetPort: https-admission}
    - {name: https-peer, port: 9446, targetPort: https-peer}
# ==== gitmirror/serviceaccount.yaml
apiVersion: v1
kind: ServiceAccount
metadata:
  name: "holdfast-gitmirror"
  namespace: "holdfast-system"
  labels:
    app.kubernetes.io/component: gitmirror
    app.kubernetes.io/instance: holdfast
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: holdfast
    app.kubernetes.io/part-of: holdfast
    app.kubernetes.io/version: v0.8.0
    helm.sh/chart: holdfast-0.8.0
automountServiceAccountToken: false
# ==== gitmirror/statefulset.yaml
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: "holdfast-gitmirror"
  namespace: "holdfast-system"
  labels:
    app.kubernetes.io/component: gitmirror
    app.kubernetes.io/instance: holdfast
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: holdfast
    app.kubernetes.io/part-of: holdfast
    app.kubernetes.io/version: v0.8.0
    helm.sh/chart: holdfast-0.8.0
spec:
  replicas: 2
  serviceName: holdfast-gitmirror
  # A pod that is down does not block the start of the other. A rollout still replaces one at a time.
  podManagementPolicy: Parallel
  # The API server must reach a new pod before the other one stops.
  minReadySeconds: 5
  selector:
    matchLabels:
      app.kubernetes.io/name: holdfast
      app.kubernetes.io/component: gitmirror
  template:
    metadata:
      labels:
        app.kubernetes.io/component: gitmirror
        app.kubernetes.io/name: holdfast
        app.kubernetes.io/part-of: holdfast
    spec:
      serviceAccountName: holdfast-gitmirror
      automountServiceAccountToken: true
      # When it stops, it first pushes its edits, which takes up to half a minute.
      terminationGracePeriodSeconds: 43
      securityContext:
        runAsNonRoot: true
        seccompProfile: {type: RuntimeDefault}
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
          - podAffinityTerm:
              labelSelector:
                matchLabels:
                  app.kubernetes.io/component: gitmirror
                  app.kubernetes.io/name: holdfast
              topologyKey: kubernetes.io/hostname
            weight: 100
      containers:
        - name: gitmirror
          image: "ghcr.io/holdfast-gitops/holdfast:v0.8.0"
          imagePullPolicy: IfNotPresent
          command: [/gitmirror]
          args:
            - --data-dir=/var/lib/gitmirror
            - --journal-secret=holdfast-journal
            - --witness-secret=holdfast-witnesses
            - --peers=holdfast-gitmirror-0=holdfast-gitmirror-0.holdfast-system.svc:9446,holdfast-gitmirror-1=holdfast-gitmirror-1.holdfast-system.svc:9446
            - --peer-bind-address=:9446
            - --poll-interval=10s
            - --push-interval=10s
            - --data-size=2Gi
            - --memory-limit=$(MEMORY_LIMIT)
            - --metrics-bind-address=:8080
            - --health-probe-bind-address=:8081
            - --audit-bind-address=0
            - --admission-bind-address=:10250
            - --admission-url=https://holdfast-gitmirror-0.holdfast-system.svc,https://holdfast-gitmirror-1.holdfast-system.svc
            - --argocd-server-account=openshift-gitops/openshift-gitops-argocd-server
            - --local-hold
            - --log-level=INFO
          env:
            - name: MEMORY_LIMIT
              valueFrom: {resourceFieldRef: {resource: limits.memory, divisor: "1"}}
          ports:
            - {name: https-admission, containerPort: 10250}
            - {name: https-peer, containerPort: 9446}
            - {name: http-metrics, containerPort: 8080}
            - {name: http-health, containerPort: 8081}
          # The Services that select both pods must drop this one before it stops.
          lifecycle:
            preStop: {sleep: {seconds: 3}}
          livenessProbe:
            httpGet: {path: /healthz, port: http-health}
          readinessProbe:
            httpGet: {path: /readyz, port: http-health}
            # Several successes delay a rollout too, because older versions of Kubernetes ignore minReadySeconds for parallel pods.
            periodSeconds: 2
            successThreshold: 3
            failureThreshold: 10
          resources:
            limits:
              cpu: "2"
              memory: 1536Mi
            requests:
              cpu: 50m
              ephemeral-storage: 2Gi
              memory: 128Mi
          securityContext:
            allowPrivilegeEscalation: false
            capabilities: {drop: [ALL]}
            readOnlyRootFilesystem: true
          volumeMounts:
            - {name: data, mountPath: /var/lib/gitmirror}
            - {name: tmp, mountPath: /tmp}
      volumes:
        - name: data
          emptyDir:
            sizeLimit: 2Gi
        - name: tmp
          emptyDir: {}
# ==== holder/clusterrole.yaml
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: "holdfast-holder"
  labels:
    app.kubernetes.io/component: holder
    app.kubernetes.io/instance: holdfast
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: holdfast
    app.kubernetes.io/part-of: holdfast
    app.kubernetes.io/version: v0.8.0
    helm.sh/chart: holdfast-0.8.0
rules:
  - apiGroups:
    - ""
    resources:
    - configmaps
    verbs:
    - get
  - apiGroups:
    - ""
    resources:
    - namespaces
    verbs:
    - get
    - list
    - watch
  - apiGroups:
    - admissionregistration.k8s.io
    resourceNames:
    - holdfast-approvals
    resources:
    - validatingadmissionpolicies
    - validatingadmissionpolicybindings
    verbs:
    - get
  - apiGroups:
    - admissionregistration.k8s.io
    resourceNames:
    - holdfast-gated
    resources:
    - validatingadmissionpolicybindings
    verbs:
    - get
  - apiGroups:
    - argoproj.io
    resources:
    - applications
    verbs:
    - get
    - list
    - patch
    - watch
  - apiGroups:
    - argoproj.io
    resources:
    - appprojects
    verbs:
    - get
  - apiGroups:
    - coordination.k8s.io
    resourceNames:
    - holdfast-gitmirror
    resources:
    - leases
    verbs:
    - get
  - apiGroups:
    - events.k8s.io
    resources:
    - events
    verbs:
    - create
  - apiGroups:
    - holdfast.dev
    resources:
    - argocdtriggers
    - fluxtriggers
    verbs:
    - get
    - list
    - patch
    - watch
  - apiGroups:
    - holdfast.dev
    resources:
    - argocdtriggers/status
    - fluxtriggers/status
    verbs:
    - patch
  - apiGroups:
    - holdfast.dev
    resources:
    - gitopssources
    - gitproviders
    - gittargets
    - holdpolicies
    - kubeproviders
    verbs:
    - get
    - list
    - watch
  - apiGroups:
    - holdfast.dev
    resourceNames:
    - default
    resources:
    - kubeproviders/status
    verbs:
    - patch
  - apiGroups:
    - kustomize.toolkit.fluxcd.io
    resources:
    - kustomizations
    verbs:
    - get
    - list
    - patch
    - watch
  - apiGroups:
    - notification.toolkit.fluxcd.io
    resources:
    - alerts
    - providers
    verbs:
    - list
    - watch
  - apiGroups:
    - source.extensions.fluxcd.io
    resources:
    - artifactgenerators
    verbs:
    - get
  - apiGroups:
    - source.toolkit.fluxcd.io
    resources:
    - externalartifacts
    verbs:
    - get
  - apiGroups:
    - source.toolkit.fluxcd.io
    resources:
    - gitrepositories
    verbs:
    - get
    - list
    - patch
    - watch
  - apiGroups:
    - source.toolkit.fluxcd.io
    resources:
    - helmcharts
    verbs:
    - list
# ==== holder/clusterrolebinding.yaml
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: "holdfast-holder"
  labels:
    app.kubernetes.io/component: holder
    app.kubernetes.io/instance: holdfast
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: holdfast
    app.kubernetes.io/part-of: holdfast
    app.kubernetes.io/version: v0.8.0
    helm.sh/chart: holdfast-0.8.0
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: holdfast-holder
subjects:
  - kind: ServiceAccount
    namespace: "openshift-gitops"
    name: "openshift-gitops-argocd-application-controller"
# ==== holder/role.yaml
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: "holdfast-holder"
  namespace: "openshift-gitops"
  labels:
    app.kubernetes.io/component: holder
    app.kubernetes.io/instance: holdfast
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: holdfast
    app.kubernetes.io/part-of: holdfast
    app.kubernetes.io/version: v0.8.0
    helm.sh/chart: holdfast-0.8.0
rules:
  - apiGroups:
    - coordination.k8s.io
    resources:
    - leases
    verbs:
    - create
    - delete
    - get
    - list
    - patch
    - update
    - watch
# ==== holder/rolebinding.yaml
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: "holdfast-holder"
  namespace: "openshift-gitops"
  labels:
    app.kubernetes.io/component: holder
    app.kubernetes.io/instance: holdfast
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: holdfast
    app.kubernetes.io/part-of: holdfast
    app.kubernetes.io/version: v0.8.0
    helm.sh/chart: holdfast-0.8.0
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: holdfast-holder
subjects:
  - kind: ServiceAccount
    namespace: "openshift-gitops"
    name: "openshift-gitops-argocd-application-controller"
# ==== holdpolicy/brakes.yaml
# Kubernetes deletes a trigger together with its HoldPolicy, which would end the trigger's pause or gate. gitmirror gives such a
# trigger a second owner. This policy covers the time until gitmirror has done that.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: "holdfast-brakes"
  labels:
    app.kubernetes.io/component: gitmirror
    app.kubernetes.io/instance: holdfast
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: holdfast
    app.kubernetes.io/part-of: holdfast
    app.kubernetes.io/version: v0.8.0
    helm.sh/chart: holdfast-0.8.0
spec:
  failurePolicy: Fail
  matchConstraints:
    resourceRules:
      - apiGroups: [holdfast.dev]
        apiVersions: ["*"]
        operations: [DELETE]
        resources: [fluxtriggers, argocdtriggers]
  matchConditions:
    - name: by-the-garbage-collector
      expression: >-
        request.userInfo.username in ['system:serviceaccount:kube-system:generic-garbage-collector', 'system:kube-controller-manager']
  variables:
    - {name: trigger, expression: dyn(oldObject)}
    - name: isOfPolicy
      expression: variables.trigger.metadata.?ownerReferences.orValue([]).exists(owner, owner.kind == 'HoldPolicy')
    - name: hasBrake
      expression: variables.trigger.spec.?suspend.orValue(false) || variables.trigger.?status.?gate.hasValue()
  validations:
    - expression: "!variables.isOfPolicy || !variables.hasBrake"
      reason: Forbidden
      message: a trigger with a pause or a gate outlives its HoldPolicy; holdfast release hands its app back
# ==== holdpolicy/brakesbinding.yaml
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: "holdfast-brakes"
  labels:
    app.kubernetes.io/component: gitmirror
    app.kubernetes.io/instance: holdfast
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: holdfast
    app.kubernetes.io/part-of: holdfast
    app.kubernetes.io/version: v0.8.0
    helm.sh/chart: holdfast-0.8.0
spec:
  policyName: holdfast-brakes
  validationActions: [Deny]
# ==== holdpolicy/clusterrolebinding.yaml
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: "holdfast-gitmirror-editors"
  labels:
    app.kubernetes.io/component: gitmirror
    app.kubernetes.io/instance: holdfast
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: holdfast
    app.kubernetes.io/part-of: holdfast
    app.kubernetes.io/version: v0.8.0
    helm.sh/chart: holdfast-0.8.0
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: holdfast-gitmirror-editors
subjects:
  - kind: ServiceAccount
    namespace: "holdfast-system"
    name: holdfast-gitmirror
# ==== holdpolicy/clusterroles.yaml
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: "holdfast-gitmirror-policy"
  labels:
    app.kubernetes.io/component: gitmirror
    app.kubernetes.io/instance: holdfast
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: holdfast
    app.kubernetes.io/part-of: holdfast
    app.kubernetes.io/version: v0.8.0
    helm.sh/chart: holdfast-0.8.0
rules:
  - apiGroups:
    - holdfast.dev
    resources:
    - argocdtriggers
    - fluxtriggers
    - gitopssources
    - gitproviders
    - gittargets
    - watchrules
    verbs:
    - create
    - patch
    - delete
  - apiGroups:
    - rbac.authorization.k8s.io
    resources:
    - roles
    - rolebindings
    verbs:
    - get
    - create
    - patch
    - delete
  - apiGroups:
    - kustomize.toolkit.fluxcd.io
    resources:
    - kustomizations
    verbs:
    - list
    - watch
  - apiGroups:
    - argoproj.io
    resources:
    - applicationsets
    verbs:
    - get
    - list
    - watch
  - apiGroups:
    - argoproj.io
    resources:
    - appprojects
    verbs:
    - list
    - watch
  - apiGroups:
    - ""
    resourceNames:
    - argocd-cm
    resources:
    - configmaps
    verbs:
    - get
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: "holdfast-gitmirror-editors"
  labels:
    app.kubernetes.io/component: gitmirror
    app.kubernetes.io/instance: holdfast
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: holdfast
    app.kubernetes.io/part-of: holdfast
    app.kubernetes.io/version: v0.8.0
    helm.sh/chart: holdfast-0.8.0
rules:
  - apiGroups:
    - rbac.authorization.k8s.io
    resources:
    - clusterroles
    - clusterrolebindings
    - roles
    - rolebindings
    verbs:
    - list
    - watch
  - apiGroups:
    - kustomize.toolkit.fluxcd.io
    resources:
    - kustomizations
    verbs:
    - list
    - watch
  - apiGroups:
    - argoproj.io
    resources:
    - applicationsets
    verbs:
    - get
# ==== holdpolicy/policy.yaml
# gitmirror writes a Role and a RoleBinding for the editors of each app. RBAC cannot limit a right to the beginning of a name, so
# without this policy gitmirror could delete the roles of Argo CD, or pass its own rights on.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: "holdfast-gitmirror-roles"
  labels:
    app.kubernetes.io/component: gitmirror
    app.kubernetes.io/instance: holdfast
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: holdfast
    app.kubernetes.io/part-of: holdfast
    app.kubernetes.io/version: v0.8.0
    helm.sh/chart: holdfast-0.8.0
spec:
  failurePolicy: Fail
  matchConstraints:
    resourceRules:
      - apiGroups: [rbac.authorization.k8s.io]
        apiVersions: ["*"]
        operations: [CREATE, UPDATE, DELETE]
        resources: [roles, rolebindings]
  matchConditions:
    - name: by-gitmirror
      expression: request.userInfo.username == 'system:serviceaccount:holdfast-system:holdfast-gitmirror'
  variables:
    - {name: written, expression: dyn(object)}
    - {name: isDeletion, expression: request.operation == 'DELETE'}
    - {name: name, expression: "variables.isDeletion ? oldObject.metadata.name : object.metadata.name"}
  validations:
    - expression: variables.name.startsWith('holdfast-editors.')
      reason: Forbidden
      message: gitmirror may write only the Roles and RoleBindings whose names begin with "holdfast-editors."
    - expression: >-
        variables.isDeletion || (request.resource.resource == 'rolebindings'
          ? variables.written.roleRef.kind == 'Role' && variables.written.roleRef.name == variables.name
          : variables.written.rules.all(rule, rule.apiGroups == ['holdfast.dev'] && rule.verbs == ['get']))
      reason: Forbidden
      message: gitmirror may grant only the right to get Holdfast's own objects
# ==== holdpolicy/policybinding.yaml
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: "holdfast-gitmirror-roles"
  labels:
    app.kubernetes.io/component: gitmirror
    app.kubernetes.io/instance: holdfast
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: holdfast
    app.kubernetes.io/part-of: holdfast
    app.kubernetes.io/version: v0.8.0
    helm.sh/chart: holdfast-0.8.0
spec:
  policyName: holdfast-gitmirror-roles
  validationActions: [Deny]
# ==== holdpolicy/rolebindings.yaml
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: "holdfast-gitmirror-policy"
  namespace: "openshift-gitops"
  labels:
    app.kubernetes.io/component: gitmirror
    app.kubernetes.io/instance: holdfast
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: holdfast
    app.kubernetes.io/part-of: holdfast
    app.kubernetes.io/version: v0.8.0
    helm.sh/chart: holdfast-0.8.0
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: holdfast-gitmirror-policy
subjects:
  - kind: ServiceAccount
    namespace: "holdfast-system"
    name: holdfast-gitmirror
# ==== injector/clusterrole.yaml
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: "holdfast-injector"
  labels:
    app.kubernetes.io/component: injector
    app.kubernetes.io/instance: holdfast
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: holdfast
    app.kubernetes.io/part-of: holdfast
    app.kubernetes.io/version: v0.8.0
    helm.sh/chart: holdfast-0.8.0
rules:
  - apiGroups:
    - ""
    resources:
    - configmaps
    - limitranges
    - persistentvolumeclaims
    - resourcequotas
    - serviceaccounts
    - services
    verbs:
    - patch
  - apiGroups:
    - ""
    resources:
    - namespaces
    verbs:
    - list
    - patch
    - watch
  - apiGroups:
    - ""
    resources:
    - pods
    verbs:
    - list
    - patch
  - apiGroups:
    - admissionregistration.k8s.io
    resourceNames:
    - holdfast-injector
    resources:
    - mutatingwebhookconfigurations
    verbs:
    - list
    - update
    - watch
  - apiGroups:
    - apiextensions.k8s.io
    resources:
    - customresourcedefinitions
    verbs:
    - patch
  - apiGroups:
    - apps
    resources:
    - daemonsets
    - deployments
    - replicasets
    - statefulsets
    verbs:
    - patch
  - apiGroups:
    - argoproj.io
    resources:
    - applications
    verbs:
    - get
    - patch
  - apiGroups:
    - argoproj.io
    resources:
    - applicationsets
    - appprojects
    - rollouts
    verbs:
    - patch
  - apiGroups:
    - autoscaling
    resources:
    - horizontalpodautoscalers
    verbs:
    - patch
  - apiGroups:
    - batch
    resources:
    - cronjobs
    - jobs
    verbs:
    - patch
  - apiGroups:
    - cert-manager.io
    resources:
    - certificates
    - clusterissuers
    - issuers
    verbs:
    - patch
  - apiGroups:
    - coordination.k8s.io
    resourceNames:
    - holdfast-holder-argocd
    resources:
    - leases
    verbs:
    - get
  - apiGroups:
    - events.k8s.io
    resources:
    - events
    verbs:
    - create
    - list
  - apiGroups:
    - gateway.networking.k8s.io
    resources:
    - grpcroutes
    - httproutes
    verbs:
    - patch
  - apiGroups:
    - helm.toolkit.fluxcd.io
    resources:
    - helmreleases
    verbs:
    - get
    - patch
  - apiGroups:
    - holdfast.dev
    resources:
    - argocdtriggers
    verbs:
    - get
    - list
    - watch
  - apiGroups:
    - holdfast.dev
    resources:
    - fluxtriggers
    verbs:
    - get
    - list
  - apiGroups:
    - kustomize.toolkit.fluxcd.io
    resources:
    - kustomizations
    verbs:
    - patch
  - apiGroups:
    - monitoring.coreos.com
    resources:
    - podmonitors
    - prometheusrules
    - servicemonitors
    verbs:
    - patch
  - apiGroups:
    - networking.k8s.io
    resources:
    - ingressclasses
    - ingresses
    - networkpolicies
    verbs:
    - patch
  - apiGroups:
    - policy
    resources:
    - poddisruptionbudgets
    verbs:
    - patch
  - apiGroups:
    - route.openshift.io
    resources:
    - routes
    verbs:
    - patch
  - apiGroups:
    - scheduling.k8s.io
    resources:
    - priorityclasses
    verbs:
    - patch
  - apiGroups:
    - source.toolkit.fluxcd.io
    resources:
    - buckets
    - gitrepositories
    - helmrepositories
    - ocirepositories
    verbs:
    - patch
  - apiGroups:
    - storage.k8s.io
    resources:
    - storageclasses
    verbs:
    - patch
  # The admission policy holdfast-injector limits both rights to labelled namespaces, and the second one to dry runs.
  - apiGroups: [""]
    resources: [pods/eviction]
    verbs: [create]
  - apiGroups: [""]
    resources: [pods]
    verbs: [create]
# ==== injector/clusterrolebinding.yaml
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: "holdfast-injector"
  labels:
    app.kubernetes.io/component: injector
    app.kubernetes.io/instance: holdfast
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: holdfast
    app.kubernetes.io/part-of: holdfast
    app.kubernetes.io/version: v0.8.0
    helm.sh/chart: holdfast-0.8.0
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: holdfast-injector
subjects:
  - kind: ServiceAccount
    namespace: "holdfast-system"
    name: holdfast-injector
# ==== injector/configmap.yaml
apiVersion: v1
kind: ConfigMap
metadata:
  name: "holdfast-injector"
  namespace: "holdfast-system"
  labels:
    app.kubernetes.io/component: injector
    app.kubernetes.io/instance: holdfast
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: holdfast
    app.kubernetes.io/part-of: holdfast
    app.kubernetes.io/version: v0.8.0
    helm.sh/chart: holdfast-0.8.0
data:
  policy.yaml: |
    image: "ghcr.io/holdfast-gitops/holdfast:v0.8.0"
    imagePullPolicy: IfNotPresent
    resources:
      limits:
        cpu: "1"
        memory: 768Mi
      requests:
        cpu: 10m
        memory: 64Mi
    runAsUser: null
    args:
      - --log-level=INFO
    flux:
      enabled: false
      serviceAccounts: ["kustomize-controller"]
    argocd:
      enabled: true
      serviceAccounts: ["openshift-gitops-argocd-application-controller"]
    directSourceFetch: true
# ==== injector/deployment.yaml
apiVersion: apps/v1
kind: Deployment
metadata:
  name: "holdfast-injector"
  namespace: "holdfast-system"
  labels:
    app.kubernetes.io/component: injector
    app.kubernetes.io/instance: holdfast
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: holdfast
    app.kubernetes.io/part-of: holdfast
    app.kubernetes.io/version: v0.8.0
    helm.sh/chart: holdfast-0.8.0
spec:
  replicas: 2
  selector:
    matchLabels:
      app.kubernetes.io/name: holdfast
      app.kubernetes.io/component: injector
  template:
    metadata:
      labels:
        app.kubernetes.io/component: injector
        app.kubernetes.io/name: holdfast
        app.kubernetes.io/part-of: holdfast
      annotations:
        checksum/policy: 85cc878c53c5dfe2427079d65f5ff79aefcb08b2edd1fb4c2f5efdf5bdcbd185
    spec:
      serviceAccountName: holdfast-injector
      automountServiceAccountToken: true
      securityContext:
        runAsNonRoot: true
        seccompProfile: {type: RuntimeDefault}
      topologySpreadConstraints:
        - labelSelector:
            matchLabels:
              app.kubernetes.io/component: injector
              app.kubernetes.io/name: holdfast
          maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: ScheduleAnyway
      containers:
        - name: injector
          image: "ghcr.io/holdfast-gitops/holdfast:v0.8.0"
          imagePullPolicy: IfNotPresent
          command: [/injector]
          args:
            - --namespace=$(NAMESPACE)
            - --log-level=INFO
            - --restart-missing
            - --local-hold
            - --secret=holdfast-injector-certificates
            - --webhook-port=10250
          env:
            - name: NAMESPACE
              valueFrom: {fieldRef: {fieldPath: metadata.namespace}}
          ports:
            - {name: https-webhook, containerPort: 10250}
            - {name: http-metrics, containerPort: 8080}
            - {name: http-health, containerPort: 8081}
          # Without it, the API server would still call a replica that has stopped.
          lifecycle:
            preStop: {sleep: {seconds: 5}}
          livenessProbe:
            httpGet: {path: /healthz, port: http-health}
          readinessProbe:
            httpGet: {path: /readyz, port: http-health}
          resources:
            limits:
              cpu: "1"
              memory: 256Mi
            requests:
              cpu: 20m
              memory: 64Mi
          securityContext:
            allowPrivilegeEscalation: false
            capabilities: {drop: [ALL]}
            readOnlyRootFilesystem: true
          volumeMounts:
            - {name: policy, mountPath: /etc/holdfast/policy, readOnly: true}
            - {name: certificates, mountPath: /etc/holdfast/certificates, readOnly: true}
      volumes:
        - name: policy
          configMap:
            name: holdfast-injector
        - name: certificates
          secret:
            secretName: holdfast-injector-certificates
# ==== injector/dryrunpolicy.yaml
# The injector asks in a dry run whether the API server accepts an object with its kept fields. RBAC has no verb for that, so this
# policy refuses all its other updates of these kinds.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: "holdfast-injector-dry-runs"
  labels:
    app.kubernetes.io/component: injector
    app.kubernetes.io/instance: holdfast
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: holdfast
    app.kubernetes.io/part-of: holdfast
    app.kubernetes.io/version: v0.8.0
    helm.sh/chart: holdfast-0.8.0
spec:
  failurePolicy: Fail
  matchConstraints:
    resourceRules:
      - {operations: [UPDATE], apiVersions: ["*"], apiGroups: [""], resources: [configmaps, limitranges, namespaces, persistentvolumeclaims, pods, resourcequotas, serviceaccounts, services]}
      - {operations: [UPDATE], apiVersions: ["*"], apiGroups: [apps], resources: [daemonsets, deployments, replicasets, statefulsets]}
      - {operations: [UPDATE], apiVersions: ["*"], apiGroups: [autoscaling], resources: [horizontalpodautoscalers]}
      - {operations: [UPDATE], apiVersions: ["*"], apiGroups: [batch], resources: [cronjobs, jobs]}
      - {operations: [UPDATE], apiVersions: ["*"], apiGroups: [policy], resources: [poddisruptionbudgets]}
      - {operations: [UPDATE], apiVersions: ["*"], apiGroups: [apiextensions.k8s.io], resources: [customresourcedefinitions]}
      - {operations: [UPDATE], apiVersions: ["*"], apiGroups: [networking.k8s.io], resources: [ingressclasses, ingresses, networkpolicies]}
      - {operations: [UPDATE], apiVersions: ["*"], apiGroups: [rbac.authorization.k8s.io], resources: [clusterrolebindings, clusterroles, rolebindings, roles]}
      - {operations: [UPDATE], apiVersions: ["*"], apiGroups: [scheduling.k8s.io], resources: [priorityclasses]}
      - {operations: [UPDATE], apiVersions: ["*"], apiGroups: [storage.k8s.io], resources: [storageclasses]}
      - {operations: [UPDATE], apiVersions: ["*"], apiGroups: [helm.toolkit.fluxcd.io], resources: [helmreleases]}
      - {operations: [UPDATE], apiVersions: ["*"], apiGroups: [kustomize.toolkit.fluxcd.io], resources: [kustomizations]}
      - {operations: [UPDATE], apiVersions: ["*"], apiGroups: [source.toolkit.fluxcd.io], resources: [buckets, gitrepositories, helmrepositories, ocirepositories]}
      - {operations: [UPDATE], apiVersions: ["*"], apiGroups: [argoproj.io], resources: [applications, applicationsets, appprojects, rollouts]}
      - {operations: [UPDATE], apiVersions: ["*"], apiGroups: [cert-manager.io], resources: [certificates, clusterissuers, issuers]}
      - {operations: [UPDATE], apiVersions: ["*"], apiGroups: [gateway.networking.k8s.io], resources: [grpcroutes, httproutes]}
      - {operations: [UPDATE], apiVersions: ["*"], apiGroups: [monitoring.coreos.com], resources: [podmonitors, prometheusrules, servicemonitors]}
      - {operations: [UPDATE], apiVersions: ["*"], apiGroups: [route.openshift.io], resources: [routes]}
  matchConditions:
    - name: by-the-injector
      expression: request.userInfo.username == 'system:serviceaccount:holdfast-system:holdfast-injector'
  variables:
    - name: hasKeptFields
      expression: has(oldObject.metadata.labels) && 'holdfast.dev/kept' in oldObject.metadata.labels
  validations:
    - expression: request.dryRun && variables.hasKeptFields
      reason: Forbidden
      messageExpression: "'the injector of Holdfast may patch only objects with kept fields, and only in a dry run'"
# ==== injector/dryrunpolicybinding.yaml
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: "holdfast-injector-dry-runs"
  labels:
    app.kubernetes.io/component: injector
    app.kubernetes.io/instance: holdfast
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: holdfast
    app.kubernetes.io/part-of: holdfast
    app.kubernetes.io/version: v0.8.0
    helm.sh/chart: holdfast-0.8.0
spec:
  policyName: holdfast-injector-dry-runs
  validationActions: [Deny]
# ==== injector/mutatingwebhookconfiguration.yaml
apiVersion: admissionregistration.k8s.io/v1
kind: MutatingWebhookConfiguration
metadata:
  name: "holdfast-injector"
  labels:
    app.kubernetes.io/component: injector
    app.kubernetes.io/instance: holdfast
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: holdfast
    app.kubernetes.io/part-of: holdfast
    app.kubernetes.io/version: v0.8.0
    helm.sh/chart: holdfast-0.8.0
  annotations:
    admissions.enforcer/disabled: "true"
webhooks:
  - name: inject.holdfast.dev
    admissionReviewVersions: [v1]
    clientConfig:
      service:
        namespace: "holdfast-system"
        name: holdfast-injector
        path: /mutate-pod
        port: 443
    # If the injector does not answer, the pod starts without a holder. A stored hold stays, and a local hold lets Flux deploy alone.
    failurePolicy: Ignore
    # Asked again if a later injector, such as Istio's, changes the pod. A pod that has its holder is left as it is.
    reinvocationPolicy: IfNeeded
    matchPolicy: Equivalent
    sideEffects: None
    timeoutSeconds: 5
    namespaceSelector:
      matchLabels:
        holdfast.dev/inject: enabled
    rules:
      - apiGroups: [""]
        apiVersions: [v1]
        operations: [CREATE]
        resources: [pods]
        scope: Namespaced
    # The API server only calls the injector for pods that may belong to a controller. The injector then checks them in detail.
    matchConditions:
      - name: may-be-a-controller
        expression: >-
          has(object.metadata.labels) && (
          object.metadata.labels.exists(k, k == 'app' && (object.metadata.labels[k] == 'kustomize-controller' ||
          object.metadata.labels[k].startsWith('kustomize-controller-'))) ||
          object.metadata.labels.exists(k, k == 'app.kubernetes.io/name' &&
          object.metadata.labels[k].endsWith('-application-controller')))
  - name: keep.holdfast.dev
    # If the injector does not answer, the applier's write of a labelled object fails, and the edit stays.
    failurePolicy: Fail
    admissionReviewVersions: [v1]
    clientConfig:
      service:
        namespace: "holdfast-system"
        name: holdfast-injector
        path: /keep-fields
        port: 443
    # A second call would undo what a later webhook, such as a policy, has changed.
    reinvocationPolicy: Never
    matchPolicy: Equivalent
    sideEffects: None
    timeoutSeconds: 5
    namespaceSelector:
      matchExpressions:
        - key: kubernetes.io/metadata.name
          operator: NotIn
          values: [kube-system, kube-node-lease, "holdfast-system"]
    objectSelector:
      matchExpressions:
        - {key: holdfast.dev/kept, operator: Exists}
        - {key: app.kubernetes.io/part-of, operator: NotIn, values: [holdfast, flux, argocd]}
    # These kinds are safe to label, because no controller copies their labels into a pod template. Strimzi does so for a Kafka, and
    # restarts its brokers. The holder labels no other kind, because its probe gets no answer.
    # GKE Autopilot refuses a rule with a wildcard as its group and resource.
    rules:
      - {operations: [UPDATE], apiVersions: ["*"], apiGroups: [""], resources: [configmaps, limitranges, namespaces, persistentvolumeclaims, pods, resourcequotas, serviceaccounts, services]}
      - {operations: [UPDATE], apiVersions: ["*"], apiGroups: [apps], resources: [daemonsets, deployments, replicasets, statefulsets]}
      - {operations: [UPDATE], apiVersions: ["*"], apiGroups: [autoscaling], resources: [horizontalpodautoscalers]}
      - {operations: [UPDATE], apiVersions: ["*"], apiGroups: [batch], resources: [cronjobs, jobs]}
      - {operations: [UPDATE], apiVersions: ["*"], apiGroups: [policy], resources: [poddisruptionbudgets]}
      - {operations: [UPDATE], apiVersions: ["*"], apiGroups: [apiextensions.k8s.io], resources: [customresourcedefinitions]}
      - {operations: [UPDATE], apiVersions: ["*"], apiGroups: [networking.k8s.io], resources: [ingressclasses, ingresses, networkpolicies]}
      - {operations: [UPDATE], apiVersions: ["*"], apiGroups: [rbac.authorization.k8s.io], resources: [clusterrolebindings, clusterroles, rolebindings, roles]}
      - {operations: [UPDATE], apiVersions: ["*"], apiGroups: [scheduling.k8s.io], resources: [priorityclasses]}
      - {operations: [UPDATE], apiVersions: ["*"], apiGroups: [storage.k8s.io], resources: [storageclasses]}
      - {operations: [UPDATE], apiVersions: ["*"], apiGroups: [helm.toolkit.fluxcd.io], resources: [helmreleases]}
      - {operations: [UPDATE], apiVersions: ["*"], apiGroups: [kustomize.toolkit.fluxcd.io], resources: [kustomizations]}
      - {operations: [UPDATE], apiVersions: ["*"], apiGroups: [source.toolkit.fluxcd.io], resources: [buckets, gitrepositories, helmrepositories, ocirepositories]}
      - {operations: [UPDATE], apiVersions: ["*"], apiGroups: [argoproj.io], resources: [applications, applicationsets, appprojects, rollouts]}
      - {operations: [UPDATE], apiVersions: ["*"], apiGroups: [cert-manager.io], resources: [certificates, clusterissuers, issuers]}
      - {operations: [UPDATE], apiVersions: ["*"], apiGroups: [gateway.networking.k8s.io], resources: [grpcroutes, httproutes]}
      - {operations: [UPDATE], apiVersions: ["*"], apiGroups: [monitoring.coreos.com], resources: [podmonitors, prometheusrules, servicemonitors]}
      - {operations: [UPDATE], apiVersions: ["*"], apiGroups: [route.openshift.io], resources: [routes]}
    matchConditions:
      - name: not-a-secret
        expression: request.kind.kind != 'Secret'
      - name: not-a-workload-of-an-applier
        expression: >-
          !(request.kind.kind in ['Deployment', 'StatefulSet'] && request.?namespace.orValue('') in
          ["flux-system", "openshift-gitops"])
      - name: by-an-account-or-helm
        expression: request.userInfo.username.startsWith('system:serviceaccount:') || (has(request.options.fieldManager) && string(request.options.fieldManager).matches('^helm[0-9]*([.]exe)?$'))
      # With Replace=true, Argo CD is known only by its account, which the holder shares.
      - name: by-an-applier-a-probe-or-helm
        expression: >-
          (has(request.options.fieldManager) && string(request.options.fieldManager).matches('^helm[0-9]*([.]exe)?$')) ||
          [has(request.options.fieldManager) ? string(request.options.fieldManager) : ''].exists(manager,
          manager in ['kustomize-controller', 'helm-controller', 'argocd-controller'] ||
          (request.userInfo.username.endsWith('-application-controller') && !manager.startsWith('holdfast')) ||
          (manager.startsWith('holdfast-keeping-probe') && request.dryRun))
      - name: not-by-helm
        expression: "!(has(request.options.fieldManager) && string(request.options.fieldManager).matches('^helm[0-9]*([.]exe)?$'))"
      - name: has-an-edit-on-its-way
        expression: "!oldObject.metadata.?labels[?'holdfast.dev/kept'].orValue('').contains('_')"
  - name: stay.holdfast.dev
    # These objects have only refused edits. If the injector does not answer, the write undoes those, and the deploy goes on.
    # The command helm comes here for each labelled object, so that no rollback waits for the injector.
    failurePolicy: Ignore
    admissionReviewVersions: [v1]
    clientConfig:
      service:
        namespace: "holdfast-system"
        name: holdfast-injector
        path: /keep-fields
        port: 443
    # A second call would undo what a later webhook, such as a policy, has changed.
    reinvocationPolicy: Never
    matchPolicy: Equivalent
    sideEffects: None
    timeoutSeconds: 5
    namespaceSelector:
      matchExpressions:
        - key: kubernetes.io/metadata.name
          operator: NotIn
          values: [kube-system, kube-node-lease, "holdfast-system"]
    objectSelector:
      matchExpressions:
        - {key: holdfast.dev/kept, operator: Exists}
        - {key: app.kubernetes.io/part-of, operator: NotIn, values: [holdfast, flux, argocd]}
    # These kinds are safe to label, because no controller copies their labels into a pod template. Strimzi does so for a Kafka, and
    # restarts its brokers. The holder labels no other kind, because its probe gets no answer.
    # GKE Autopilot refuses a rule with a wildcard as its group and resource.
    rules:
      - {operations: [UPDATE], apiVersions: ["*"], apiGroups: [""], resources: [configmaps, limitranges, namespaces, persistentvolumeclaims, pods, resourcequotas, serviceaccounts, services]}
      - {operations: [UPDATE], apiVersions: ["*"], apiGroups: [apps], resources: [daemonsets, deployments, replicasets, statefulsets]}
      - {operations: [UPDATE], apiVersions: ["*"], apiGroups: [autoscaling], resources: [horizontalpodautoscalers]}
      - {operations: [UPDATE], apiVersions: ["*"], apiGroups: [batch], resources: [cronjobs, jobs]}
      - {operations: [UPDATE], apiVersions: ["*"], apiGroups: [policy], resources: [poddisruptionbudgets]}
      - {operations: [UPDATE], apiVersions: ["*"], apiGroups: [apiextensions.k8s.io], resources: [customresourcedefinitions]}
      - {operations: [UPDATE], apiVersions: ["*"], apiGroups: [networking.k8s.io], resources: [ingressclasses, ingresses, networkpolicies]}
      - {operations: [UPDATE], apiVersions: ["*"], apiGroups: [rbac.authorization.k8s.io], resources: [clusterrolebindings, clusterroles, rolebindings, roles]}
      - {operations: [UPDATE], apiVersions: ["*"], apiGroups: [scheduling.k8s.io], resources: [priorityclasses]}
      - {operations: [UPDATE], apiVersions: ["*"], apiGroups: [storage.k8s.io], resources: [storageclasses]}
      - {operations: [UPDATE], apiVersions: ["*"], apiGroups: [helm.toolkit.fluxcd.io], resources: [helmreleases]}
      - {operations: [UPDATE], apiVersions: ["*"], apiGroups: [kustomize.toolkit.fluxcd.io], resources: [kustomizations]}
      - {operations: [UPDATE], apiVersions: ["*"], apiGroups: [source.toolkit.fluxcd.io], resources: [buckets, gitrepositories, helmrepositories, ocirepositories]}
      - {operations: [UPDATE], apiVersions: ["*"], apiGroups: [argoproj.io], resources: [applications, applicationsets, appprojects, rollouts]}
      - {operations: [UPDATE], apiVersions: ["*"], apiGroups: [cert-manager.io], resources: [certificates, clusterissuers, issuers]}
      - {operations: [UPDATE], apiVersions: ["*"], apiGroups: [gateway.networking.k8s.io], resources: [grpcroutes, httproutes]}
      - {operations: [UPDATE], apiVersions: ["*"], apiGroups: [monitoring.coreos.com], resources: [podmonitors, prometheusrules, servicemonitors]}
      - {operations: [UPDATE], apiVersions: ["*"], apiGroups: [route.openshift.io], resources: [routes]}
    matchConditions:
      - name: not-a-secret
        expression: request.kind.kind != 'Secret'
      - name: not-a-workload-of-an-applier
        expression: >-
          !(request.kind.kind in ['Deployment', 'StatefulSet'] && request.?namespace.orValue('') in
          ["flux-system", "openshift-gitops"])
      - name: by-an-account-or-helm
        expression: request.userInfo.username.startsWith('system:serviceaccount:') || (has(request.options.fieldManager) && string(request.options.fieldManager).matches('^helm[0-9]*([.]exe)?$'))
      # With Replace=true, Argo CD is known only by its account, which the holder shares.
      - name: by-an-applier-a-probe-or-helm
        expression: >-
          (has(request.options.fieldManager) && string(request.options.fieldManager).matches('^helm[0-9]*([.]exe)?$')) ||
          [has(request.options.fieldManager) ? string(request.options.fieldManager) : ''].exists(manager,
          manager in ['kustomize-controller', 'helm-controller', 'argocd-controller'] ||
          (request.userInfo.username.endsWith('-application-controller') && !manager.startsWith('holdfast')) ||
          (manager.startsWith('holdfast-keeping-probe') && request.dryRun))
      - name: has-only-refused-edits-or-by-helm
        expression: "oldObject.metadata.?labels[?'holdfast.dev/kept'].orValue('').contains('_') || (has(request.options.fieldManager) && string(request.options.fieldManager).matches('^helm[0-9]*([.]exe)?$'))"
  # A copy of an object, or a manifest that a user has saved, brings the label of kept fields along. This webhook removes it.
  - name: copy.holdfast.dev
    admissionReviewVersions: [v1]
    clientConfig:
      service:
        namespace: "holdfast-system"
        name: holdfast-injector
        path: /copied-label
        port: 443
    # If the injector does not answer, the object has a label that the other two webhooks ignore.
    failurePolicy: Ignore
    reinvocationPolicy: Never
    matchPolicy: Equivalent
    sideEffects: None
    timeoutSeconds: 5
    namespaceSelector:
      matchExpressions:
        - key: kubernetes.io/metadata.name
          operator: NotIn
          values: [kube-system, kube-node-lease, "holdfast-system"]
    objectSelector:
      matchExpressions:
        - {key: holdfast.dev/kept, operator: Exists}
        - {key: app.kubernetes.io/part-of, operator: NotIn, values: [holdfast, flux, argocd]}
    rules:
      - {operations: [CREATE, UPDATE], apiVersions: ["*"], apiGroups: [""], resources: [configmaps, limitranges, namespaces, persistentvolumeclaims, pods, resourcequotas, serviceaccounts, services]}
      - {operations: [CREATE, UPDATE], apiVersions: ["*"], apiGroups: [apps], resources: [daemonsets, deployments, replicasets, statefulsets]}
      - {operations: [CREATE, UPDATE], apiVersions: ["*"], apiGroups: [autoscaling], resources: [horizontalpodautoscalers]}
      - {operations: [CREATE, UPDATE], apiVersions: ["*"], apiGroups: [batch], resources: [cronjobs, jobs]}
      - {operations: [CREATE, UPDATE], apiVersions: ["*"], apiGroups: [policy], resources: [poddisruptionbudgets]}
      - {operations: [CREATE, UPDATE], apiVersions: ["*"], apiGroups: [apiextensions.k8s.io], resources: [customresourcedefinitions]}
      - {operations: [CREATE, UPDATE], apiVersions: ["*"], apiGroups: [networking.k8s.io], resources: [ingressclasses, ingresses, networkpolicies]}
      - {operations: [CREATE, UPDATE], apiVersions: ["*"], apiGroups: [rbac.authorization.k8s.io], resources: [clusterrolebindings, clusterroles, rolebindings, roles]}
      - {operations: [CREATE, UPDATE], apiVersions: ["*"], apiGroups: [scheduling.k8s.io], resources: [priorityclasses]}
      - {operations: [CREATE, UPDATE], apiVersions: ["*"], apiGroups: [storage.k8s.io], resources: [storageclasses]}
      - {operations: [CREATE, UPDATE], apiVersions: ["*"], apiGroups: [helm.toolkit.fluxcd.io], resources: [helmreleases]}
      - {operations: [CREATE, UPDATE], apiVersions: ["*"], apiGroups: [kustomize.toolkit.fluxcd.io], resources: [kustomizations]}
      - {operations: [CREATE, UPDATE], apiVersions: ["*"], apiGroups: [source.toolkit.fluxcd.io], resources: [buckets, gitrepositories, helmrepositories, ocirepositories]}
      - {operations: [CREATE, UPDATE], apiVersions: ["*"], apiGroups: [argoproj.io], resources: [applications, applicationsets, appprojects, rollouts]}
      - {operations: [CREATE, UPDATE], apiVersions: ["*"], apiGroups: [cert-manager.io], resources: [certificates, clusterissuers, issuers]}
      - {operations: [CREATE, UPDATE], apiVersions: ["*"], apiGroups: [gateway.networking.k8s.io], resources: [grpcroutes, httproutes]}
      - {operations: [CREATE, UPDATE], apiVersions: ["*"], apiGroups: [monitoring.coreos.com], resources: [podmonitors, prometheusrules, servicemonitors]}
      - {operations: [CREATE, UPDATE], apiVersions: ["*"], apiGroups: [route.openshift.io], resources: [routes]}
    matchConditions:
      - name: not-a-secret
        expression: request.kind.kind != 'Secret'
      - name: brings-the-label
        expression: "request.operation == 'CREATE' || !('holdfast.dev/kept' in oldObject.metadata.?labels.orValue({}))"
      - name: not-by-the-holder
        expression: "!has(request.options.fieldManager) || !string(request.options.fieldManager).startsWith('holdfast-keeping')"
  - name: pause.holdfast.dev
    admissionReviewVersions: [v1]
    clientConfig:
      service:
        namespace: "holdfast-system"
        name: holdfast-injector
        path: /pause
        port: 443
    # If the injector does not answer, the suspend is refused. Its user would otherwise trust a pause that is none.
    failurePolicy: Fail
    reinvocationPolicy: Never
    matchPolicy: Equivalent
    sideEffects: NoneOnDryRun
    timeoutSeconds: 5
    rules:
      - {operations: [UPDATE], apiVersions: ["*"], apiGroups: [kustomize.toolkit.fluxcd.io], resources: [kustomizations]}
    # Only a write that begins a pause gets here. A resume, a parent's apply and the holder's writes never need the injector.
    matchConditions:
      - name: the-trigger-allows-pauses
        expression: >-
          has(oldObject.metadata.annotations) &&
          ['holdfast.dev/held-by', 'holdfast.dev/on-suspend'].all(key, key in oldObject.metadata.annotations)
      # A backup tool or the control plane can send the same write as flux suspend.
      - name: by-a-person-or-a-listed-account
        expression: >-
          request.userInfo.username == 'system:admin' ||
          !request.userInfo.username.matches('^(system:|eks:|aksService$|hcpService$)')
      - name: leaves-it-suspended
        expression: object.?spec.?suspend.orValue(false) == true
      # Between runs, a suspend changes nothing. flux sends it without a field manager, and kubectl replace has another one.
      # During a run it changes spec.suspend, as the command holdfast does when it hands back.
      - name: is-a-suspend
        expression: >-
          [has(request.options.fieldManager) ? string(request.options.fieldManager) : ''].exists(manager,
          oldObject.?spec.?suspend.orValue(false) == true
          ? manager in ['', 'kubectl-patch', 'flux-operator-ctl', 'flux-operator-mcp'] &&
          object == oldObject && !('holdfast.dev/paused-by' in oldObject.metadata.annotations)
          : !manager.startsWith('holdfast'))
  # For an apply, the holder can suspend a source, and resumes a Kustomization with a stored hold. A flux suspend would be lost then.
  # This webhook makes it last for a source, and refuses it for a Kustomization.
  - name: empty-patch.holdfast.dev
    admissionReviewVersions: [v1]
    clientConfig:
      service:
        namespace: "holdfast-system"
        name: holdfast-injector
        path: /empty-patch
        port: 443
    # If the injector does not answer, the write is refused too.
    failurePolicy: Fail
    reinvocationPolicy: Never
    matchPolicy: Equivalent
    sideEffects: NoneOnDryRun
    timeoutSeconds: 5
    rules:
      - {operations: [UPDATE], apiVersions: ["*"], apiGroups: [kustomize.toolkit.fluxcd.io], resources: [kustomizations]}
      - {operations: [UPDATE], apiVersions: ["*"], apiGroups: [source.toolkit.fluxcd.io], resources: [gitrepositories]}
    matchConditions:
      - name: by-a-person-or-a-listed-account
        expression: >-
          request.userInfo.username == 'system:admin' ||
          !request.userInfo.username.matches('^(system:|eks:|aksService$|hcpService$)')
      - name: an-empty-patch-of-the-command-flux
        expression: "!has(request.options.fieldManager) && object == oldObject"
      - name: a-suspended-source-or-a-resumed-kustomization
        expression: "oldObject.?spec.?suspend.orValue(false) == (request.kind.kind == 'GitRepository')"
      - name: the-holder-has-set-that
        expression: >-
          oldObject.metadata.?managedFields.orValue([]).exists(entry,
          entry.?manager.orValue('') == 'holdfast' && entry.operation == 'Apply' &&
          'f:spec' in entry.fieldsV1 && 'f:suspend' in entry.fieldsV1['f:spec'])
  # The holder can resume a source between the read of flux suspend and its patch. This webhook notes that, and changes nothing.
  - name: thaw.holdfast.dev
    admissionReviewVersions: [v1]
    clientConfig:
      service:
        namespace: "holdfast-system"
        name: holdfast-injector
        path: /thaw
        port: 443
    failurePolicy: Ignore
    reinvocationPolicy: Never
    matchPolicy: Equivalent
    sideEffects: NoneOnDryRun
    timeoutSeconds: 1
    rules:
      - {operations: [UPDATE], apiVersions: ["*"], apiGroups: [source.toolkit.fluxcd.io], resources: [gitrepositories]}
    matchConditions:
      - name: by-the-holder
        expression: has(request.options.fieldManager) && request.options.fieldManager == 'holdfast' && !request.dryRun
      - name: resumes-it
        expression: oldObject.?spec.?suspend.orValue(false) == true && object.?spec.?suspend.orValue(false) == false
  # flux migrate sends the same empty patch as flux suspend, but to all objects of Flux. This webhook notes that. It changes only a
  # source that the holder has just resumed.
  - name: migration.holdfast.dev
    admissionReviewVersions: [v1]
    clientConfig:
      service:
        namespace: "holdfast-system"
        name: holdfast-injector
        path: /migration
        port: 443
    failurePolicy: Ignore
    reinvocationPolicy: Never
    matchPolicy: Equivalent
    sideEffects: NoneOnDryRun
    timeoutSeconds: 5
    rules:
      - {operations: [UPDATE], apiVersions: ["*"], apiGroups: [source.toolkit.fluxcd.io], resources: [gitrepositories, helmcharts, helmrepositories]}
      - {operations: [UPDATE], apiVersions: ["*"], apiGroups: [helm.toolkit.fluxcd.io], resources: [helmreleases]}
      - {operations: [UPDATE], apiVersions: ["*"], apiGroups: [image.toolkit.fluxcd.io], resources: [imagepolicies, imagerepositories, imageupdateautomations]}
      - {operations: [UPDATE], apiVersions: ["*"], apiGroups: [kustomize.toolkit.fluxcd.io], resources: [kustomizations]}
    matchConditions:
      - name: by-a-person-or-a-listed-account
        expression: >-
          request.userInfo.username == 'system:admin' ||
          !request.userInfo.username.matches('^(system:|eks:|aksService$|hcpService$)')
      - name: by-the-command-flux
        expression: "!has(request.options.fieldManager) && !request.dryRun"
      # A migration may change the managed fields. flux reconcile changes an annotation.
      - name: changes-nothing
        expression: >-
          object.spec == oldObject.spec &&
          object.metadata.?labels.orValue({}) == oldObject.metadata.?labels.orValue({}) &&
          object.metadata.?annotations.orValue({}) == oldObject.metadata.?annotations.orValue({})
      # A second flux suspend of an object must not look like a migration.
      - name: is-not-suspended-by-a-user
        expression: >-
          object.?spec.?suspend.orValue(false) == false || 'holdfast.dev/on-suspend' in object.metadata.?annotations.orValue({})
  # A commit that adds or removes `suspend: true` changes no value of a held Kustomization, so its parent would skip it.
  # This webhook changes only the result of the parent's dry run.
  - name: git-suspend.holdfast.dev
    admissionReviewVersions: [v1]
    clientConfig:
      service:
        namespace: "holdfast-system"
        name: holdfast-injector
        path: /git-suspend
        port: 443
    # If the injector does not answer, the parent's next run brings the change.
    failurePolicy: Ignore
    reinvocationPolicy: Never
    matchPolicy: Equivalent
    sideEffects: None
    timeoutSeconds: 5
    rules:
      - {operations: [UPDATE], apiVersions: ["*"], apiGroups: [kustomize.toolkit.fluxcd.io], resources: [kustomizations]}
    matchConditions:
      - name: a-dry-run-of-a-parent
        expression: request.dryRun && has(request.options.fieldManager) && request.options.fieldManager == 'kustomize-controller'
      - name: has-a-stored-hold
        expression: >-
          has(oldObject.metadata.annotations) && 'holdfast.dev/held-by' in oldObject.metadata.annotations &&
          !('holdfast.dev/view' in oldObject.metadata.annotations)
      - name: the-parent-sets-suspend-in-only-one-of-both
        expression: >-
          [object, oldObject].exists_one(version, version.metadata.managedFields.exists(entry,
          entry.manager == 'kustomize-controller' && entry.operation == 'Apply' &&
          'f:spec' in entry.fieldsV1 && 'f:suspend' in entry.fieldsV1['f:spec']))
  # The local hold of Applications: this webhook drops the automated sync that the application-controller wants to start.
  - name: hold.holdfast.dev
    admissionReviewVersions: [v1]
    clientConfig:
      service:
        namespace: "holdfast-system"
        name: holdfast-injector
        path: /local-hold
        port: 443
    # If the injector does not answer, Argo CD syncs as it does without Holdfast.
    failurePolicy: Ignore
    reinvocationPolicy: Never
    matchPolicy: Equivalent
    sideEffects: None
    timeoutSeconds: 5
    rules:
      - {operations: [UPDATE], apiVersions: ["*"], apiGroups: [argoproj.io], resources: [applications]}
    matchConditions:
      # A second Argo CD has an account of the same name in another namespace.
      - name: by-an-application-controller
        expression: >-
          request.userInfo.username.startsWith('system:serviceaccount:') &&
          request.userInfo.username.endsWith(':' + "openshift-gitops-argocd-application-controller")
      # The holder has the same account, but its syncs have a username.
      - name: starts-an-automated-sync-or-is-a-probe
        expression: >-
          request.dryRun
          ? 'holdfast.dev/hold-probe' in object.metadata.?annotations.orValue({})
          : !has(oldObject.operation) && object.?operation.?initiatedBy.?automated.orValue(false) == true &&
          object.?operation.?initiatedBy.?username.orValue('') == ''
  # In another cluster, Argo CD keeps edited fields only with a sync option. This webhook adds it to the sync of a person or a pipeline.
  - name: claims.holdfast.dev
    admissionReviewVersions: [v1]
    clientConfig:
      service:
        namespace: "holdfast-system"
        name: holdfast-injector
        path: /respect-claims
        port: 443
    # If the injector does not answer, the sync goes on, and undoes those edits.
    failurePolicy: Ignore
    reinvocationPolicy: Never
    matchPolicy: Equivalent
    sideEffects: None
    timeoutSeconds: 5
    rules:
      - {operations: [UPDATE], apiVersions: ["*"], apiGroups: [argoproj.io], resources: [applications]}
    matchConditions:
      - name: starts-a-sync
        expression: "!has(oldObject.operation) && object.?operation.?sync.hasValue()"
      # The holder adds the option itself. If Argo CD syncs alone, no gitmirror has checked that the kept fields hide no push.
      - name: not-by-an-application-controller
        expression: >-
          !request.userInfo.username.endsWith(':' + "openshift-gitops-argocd-application-controller")
      - name: in-another-cluster
        expression: >-
          object.?spec.?destination.?server.orValue('') != 'https://kubernetes.default.svc' &&
          object.?spec.?destination.?name.orValue('') != 'in-cluster'
# ==== injector/poddisruptionbudget.yaml
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: "holdfast-injector"
  namespace: "holdfast-system"
  labels:
    app.kubernetes.io/component: injector
    app.kubernetes.io/instance: holdfast
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: holdfast
    app.kubernetes.io/part-of: holdfast
    app.kubernetes.io/version: v0.8.0
    helm.sh/chart: holdfast-0.8.0
spec:
  # With one replica, minAvailable would block the drain of a node forever. The cluster can do without the webhook for a moment.
  minAvailable: 1
  unhealthyPodEvictionPolicy: AlwaysAllow
  selector:
    matchLabels:
      app.kubernetes.io/name: holdfast
      app.kubernetes.io/component: injector
# ==== injector/policy.yaml
# Before an eviction, the injector tries the next pod in a dry run. RBAC has no verb for that, so this policy refuses all other creations.
# It also limits evictions to the namespaces in which pods get a holder.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: "holdfast-injector"
  labels:
    app.kubernetes.io/component: injector
    app.kubernetes.io/instance: holdfast
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: holdfast
    app.kubernetes.io/part-of: holdfast
    app.kubernetes.io/version: v0.8.0
    helm.sh/chart: holdfast-0.8.0
spec:
  failurePolicy: Fail
  matchConstraints:
    resourceRules:
      - apiGroups: [""]
        apiVersions: ["*"]
        operations: [CREATE]
        resources: [pods, pods/eviction]
  matchConditions:
    - name: by-the-injector
      expression: request.userInfo.username == 'system:serviceaccount:holdfast-system:holdfast-injector'
  validations:
    - expression: request.?subResource.orValue('') == 'eviction' || request.dryRun
      reason: Forbidden
      message: the injector of Holdfast may create pods only in a dry run
    - expression: >-
        has(namespaceObject.metadata.labels) && 'holdfast.dev/inject' in namespaceObject.metadata.labels &&
        namespaceObject.metadata.labels['holdfast.dev/inject'] == 'enabled'
      reason: Forbidden
      message: the injector of Holdfast may replace pods only in a namespace with the label holdfast.dev/inject=enabled
# ==== injector/policybinding.yaml
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: "holdfast-injector"
  labels:
    app.kubernetes.io/component: injector
    app.kubernetes.io/instance: holdfast
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: holdfast
    app.kubernetes.io/part-of: holdfast
    app.kubernetes.io/version: v0.8.0
    helm.sh/chart: holdfast-0.8.0
spec:
  policyName: holdfast-injector
  validationActions: [Deny]
# ==== injector/role.yaml
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: "holdfast-injector"
  namespace: "holdfast-system"
  labels:
    app.kubernetes.io/component: injector
    app.kubernetes.io/instance: holdfast
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: holdfast
    app.kubernetes.io/part-of: holdfast
    app.kubernetes.io/version: v0.8.0
    helm.sh/chart: holdfast-0.8.0
rules:
  - apiGroups:
    - ""
    resourceNames:
    - holdfast-injector
    - holdfast-injector-certificates
    resources:
    - secrets
    verbs:
    - list
    - update
    - watch
  - apiGroups:
    - ""
    resourceNames:
    - holdfast-injector-digests
    resources:
    - secrets
    verbs:
    - get
# ==== injector/rolebinding.yaml
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: "holdfast-injector"
  namespace: "holdfast-system"
  labels:
    app.kubernetes.io/component: injector
    app.kubernetes.io/instance: holdfast
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: holdfast
    app.kubernetes.io/part-of: holdfast
    app.kubernetes.io/version: v0.8.0
    helm.sh/chart: holdfast-0.8.0
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: holdfast-injector
subjects:
  - kind: ServiceAccount
    namespace: "holdfast-system"
    name: holdfast-injector
# ==== injector/secret-digests.yaml
apiVersion: v1
kind: Secret
metadata:
  name: "holdfast-injector-digests"
  namespace: "holdfast-system"
  labels:
    app.kubernetes.io/component: injector
    app.kubernetes.io/instance: holdfast
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: holdfast
    app.kubernetes.io/part-of: holdfast
    app.kubernetes.io/version: v0.8.0
    helm.sh/chart: holdfast-0.8.0
# ==== injector/secret.yaml
apiVersion: v1
kind: Secret
metadata:
  name: "holdfast-injector-certificates"
  namespace: "holdfast-system"
  labels:
    app.kubernetes.io/component: injector
    app.kubernetes.io/instance: holdfast
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: holdfast
    app.kubernetes.io/part-of: holdfast
    app.kubernetes.io/version: v0.8.0
    helm.sh/chart: holdfast-0.8.0
# ==== injector/service.yaml
apiVersion: v1
kind: Service
metadata:
  name: "holdfast-injector"
  namespace: "holdfast-system"
  labels:
    app.kubernetes.io/component: injector
    app.kubernetes.io/instance: holdfast
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: holdfast
    app.kubernetes.io/part-of: holdfast
    app.kubernetes.io/version: v0.8.0
    helm.sh/chart: holdfast-0.8.0
spec:
  selector:
    app.kubernetes.io/name: holdfast
    app.kubernetes.io/component: injector
  ports:
    - name: https-webhook
      port: 443
      targetPort: https-webhook
# ==== injector/serviceaccount.yaml
apiVersion: v1
kind: ServiceAccount
metadata:
  name: "holdfast-injector"
  namespace: "holdfast-system"
  labels:
    app.kubernetes.io/component: injector
    app.kubernetes.io/instance: holdfast
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: holdfast
    app.kubernetes.io/part-of: holdfast
    app.kubernetes.io/version: v0.8.0
    helm.sh/chart: holdfast-0.8.0
automountServiceAccountToken: false
# ==== kubeprovider.yaml
apiVersion: holdfast.dev/v1alpha1
kind: KubeProvider
metadata:
  name: "default"
  labels:
    app.kubernetes.io/instance: holdfast
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: holdfast
    app.kubernetes.io/part-of: holdfast
    app.kubernetes.io/version: v0.8.0
    helm.sh/chart: holdfast-0.8.0
  annotations:
    helm.sh/hook: post-install
    helm.sh/hook-delete-policy: before-hook-creation
    helm.sh/resource-policy: keep
    meta.helm.sh/release-name: holdfast
    meta.helm.sh/release-namespace: holdfast-system
spec:
  inCluster: true
  allowedGitTargets:
    - namespace: openshift-gitops
      sourceNamespaces:
      - '*'
  allowCrossNamespace:
    appliers: false
    sources: false
# ==== save.yaml
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: "holdfast-save"
  labels:
    app.kubernetes.io/instance: holdfast
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: holdfast
    app.kubernetes.io/part-of: holdfast
    app.kubernetes.io/version: v0.8.0
    helm.sh/chart: holdfast-0.8.0
    rbac.authorization.k8s.io/aggregate-to-edit: "true"
rules:
  - apiGroups: [holdfast.dev]
    resources: [commitrequests]
    verbs: [get, list, watch, create]
# ==== secrets/binding.yaml
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: "holdfast-secrets"
  labels:
    app.kubernetes.io/component: secret-warning
    app.kubernetes.io/instance: holdfast
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: holdfast
    app.kubernetes.io/part-of: holdfast
    app.kubernetes.io/version: v0.8.0
    helm.sh/chart: holdfast-0.8.0
spec:
  policyName: holdfast-secrets
  validationActions: [Warn]
# ==== secrets/policy.yaml
# Tells a person who changes a Secret what will reset it. The API server evaluates this, so no value leaves it.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: "holdfast-secrets"
  labels:
    app.kubernetes.io/component: secret-warning
    app.kubernetes.io/instance: holdfast
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: holdfast
    app.kubernetes.io/part-of: holdfast
    app.kubernetes.io/version: v0.8.0
    helm.sh/chart: holdfast-0.8.0
spec:
  failurePolicy: Ignore
  matchConstraints:
    resourceRules:
      - apiGroups: [""]
        apiVersions: [v1]
        operations: [UPDATE, DELETE]
        resources: [secrets]
  matchConditions:
    - name: by-a-person
      expression: >-
        request.userInfo.username == 'system:admin' ||
        !request.userInfo.username.matches('^(system:|eks:|aksService$|hcpService$)')
    # helm, flux diff and holdfast gitops run under the name of a person, and write what a chart or Git says. A deletion names
    # no field manager, so that of a Secret of these commands gets no warning.
    - name: not-a-deploy
      expression: >-
        !(request.?options.?fieldManager.orValue('') in ['helm', 'kustomize-controller', 'argocd-controller', 'holdfast-gitops'])
    - name: changes-a-value
      expression: request.operation == 'DELETE' || object.?data.orValue({}) != oldObject.?data.orValue({})
  variables:
    - {name: labels, expression: "oldObject.metadata.?labels.orValue({})"}
    - {name: annotations, expression: "oldObject.metadata.?annotations.orValue({})"}
    # A copy of a Secret has its labels too, so a label counts only if that controller has written the Secret.
    - name: managers
      expression: dyn(oldObject.metadata).?managedFields.orValue([]).map(entry, entry.manager)
    - name: owners
      expression: dyn(oldObject.metadata).?ownerReferences.orValue([]).filter(owner, owner.kind in ['ExternalSecret', 'SealedSecret'])
    # With the creationPolicy Merge or Orphan, an ExternalSecret does not own the Secret. Its field manager has its name.
    - name: externalSecrets
      expression: variables.managers.filter(manager, manager.startsWith('externalsecrets.external-secrets.io/'))
    - name: fluxSkips
      expression: >-
        [variables.labels, variables.annotations].exists(marks,
          marks[?'kustomize.toolkit.fluxcd.io/reconcile'].orValue('').lowerAscii() == 'disabled' ||
          marks[?'kustomize.toolkit.fluxcd.io/ssa'].orValue('').lowerAscii() == 'ignore' ||
          marks[?'kustomize.toolkit.fluxcd.io/ssa'].orValue('').lowerAscii() == 'ifnotpresent' && request.operation == 'UPDATE')
    - name: applier
      expression: >-
        'kustomize-controller' in variables.managers && 'kustomize.toolkit.fluxcd.io/name' in variables.labels && !variables.fluxSkips
        ? 'Kustomization ' + variables.labels[?'kustomize.toolkit.fluxcd.io/namespace'].orValue('') + '/' + variables.labels['kustomize.toolkit.fluxcd.io/name']
        : variables.managers.exists(manager, manager in ['argocd-controller', 'argocd-application-controller'])
        ? ('argocd.argoproj.io/tracking-id' in variables.annotations
          ? 'Application ' + variables.annotations['argocd.argoproj.io/tracking-id'].split(':')[0].replace('_', '/') : 'Argo CD')
        : request.operation == 'UPDATE' && 'holdfast-gitops' in variables.managers ? 'holdfast gitops'
        : ''
    - name: release
      expression: >-
        'helm-controller' in variables.managers && 'helm.toolkit.fluxcd.io/name' in variables.labels
        ? 'HelmRelease ' + variables.labels[?'helm.toolkit.fluxcd.io/namespace'].orValue('') + '/' + variables.labels['helm.toolkit.fluxcd.io/name']
        : request.operation == 'UPDATE' && 'helm' in variables.managers && 'meta.helm.sh/release-name' in variables.annotations
        ? 'the Helm release ' + variables.annotations['meta.helm.sh/release-name']
        : ''
    # gitmirror has this right only where it mirrors Secrets. There it knows more than this policy, and gives its own warnings.
    - name: mayBeMirrored
      expression: >-
        authorizer.serviceAccount('holdfast-system', 'holdfast-gitmirror')
        .group('').resource('secrets').namespace(request.namespace).check('watch').allowed()
  validations:
    - expression: size(variables.owners) == 0
      messageExpression: >-
        'your change is live, but ' + string(variables.owners[0].kind) + ' ' + string(variables.owners[0].name) + ' will reset it; ' +
        (variables.owners[0].kind == 'ExternalSecret' ? 'change the value in its secret store' : 'seal the new value with kubeseal, and commit it')
    - expression: size(variables.owners) > 0 || size(variables.externalSecrets) == 0
      messageExpression: >-
        'your change is live, but ExternalSecret ' + string(variables.externalSecrets[0]).split('/')[1] +
        ' will reset the keys that it sets; change their values in its secret store'
    - expression: size(variables.owners) > 0 || variables.applier == '' || variables.mayBeMirrored
      messageExpression: >-
        'your change is live, but Git does not get it, and the next apply of ' + string(variables.applier) +
        ' restores the values from Git; change the Secret in Git too'
    - expression: size(variables.owners) > 0 || variables.applier != '' || variables.release == ''
      messageExpression: >-
        'your change is live, but the next upgrade of ' + string(variables.release) + ' can reset it; change the values of the release too'
# ==== status/binding.yaml
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: "holdfast-status"
  labels:
    app.kubernetes.io/component: status-policy
    app.kubernetes.io/instance: holdfast
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: holdfast
    app.kubernetes.io/part-of: holdfast
    app.kubernetes.io/version: v0.8.0
    helm.sh/chart: holdfast-0.8.0
spec:
  policyName: holdfast-status
  validationActions: [Deny]
# ==== status/policy.yaml
# The holders act on statuses, and an administrator of a namespace has the right to write those of that namespace.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: "holdfast-status"
  labels:
    app.kubernetes.io/component: status-policy
    app.kubernetes.io/instance: holdfast
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: holdfast
    app.kubernetes.io/part-of: holdfast
    app.kubernetes.io/version: v0.8.0
    helm.sh/chart: holdfast-0.8.0
spec:
  failurePolicy: Fail
  matchConstraints:
    resourceRules:
      - apiGroups: [holdfast.dev]
        apiVersions: ["*"]
        operations: [UPDATE]
        resources: ["*/status"]
  matchConditions:
    # holdfast gitops writes these under any account. No holder reads them, and the kind lets no source gain a trigger.
    - name: not-a-source-without-a-trigger
      expression: request.resource.resource != 'gitopssources' || has(oldObject.spec.applyTriggerRef)
  variables:
    - name: listed
      expression: >-
        request.userInfo.username in ["system:serviceaccount:holdfast-system:holdfast-gitmirror","system:serviceaccount:openshift-gitops:openshift-gitops-argocd-application-controller"] ||
        request.userInfo.?groups.orValue([]).exists(g, g in [])
    # The holder of a second Flux or Argo CD, or a hub that serves this cluster's CommitRequests. A tenant can have an account
    # of the same name, so these also need the right in all namespaces.
    - name: ofAnotherInstall
      expression: >-
        request.resource.resource == 'commitrequests' ||
        request.userInfo.username.startsWith('system:serviceaccount:') &&
        ["openshift-gitops-argocd-application-controller"].exists(name, request.userInfo.username.endsWith(':' + name))
  validations:
    - expression: >-
        variables.listed || variables.ofAnotherInstall &&
        authorizer.group('holdfast.dev').resource(request.resource.resource).subresource('status').check('patch').allowed()
      reason: Forbidden
      message: >-
        only gitmirror and the holders may write this status; an administrator can name another writer, such as a tool that
        restores backups, in statusPolicy.users of Holdfast's chart
# ==== uninstall/clusterrole.yaml
# Exactly the rights that `holdfast release --all --delete-policies` needs.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: "holdfast-uninstall"
  labels:
    app.kubernetes.io/component: uninstall
    app.kubernetes.io/instance: holdfast
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: holdfast
    app.kubernetes.io/part-of: holdfast
    app.kubernetes.io/version: v0.8.0
    helm.sh/chart: holdfast-0.8.0
  annotations:
    helm.sh/hook: pre-delete
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded,hook-failed
    helm.sh/hook-weight: "-10"
rules:
  - apiGroups: [holdfast.dev]
    resources: [fluxtriggers, argocdtriggers]
    verbs: [get, list, delete, patch]
  - apiGroups: [holdfast.dev]
    resources: [holdpolicies]
    verbs: [list, delete]
  - apiGroups: [kustomize.toolkit.fluxcd.io]
    resources: [kustomizations]
    verbs: [get, list, patch]
  - apiGroups: [source.toolkit.fluxcd.io]
    resources: [gitrepositories]
    verbs: [get, list, patch]
  - apiGroups: [source.toolkit.fluxcd.io]
    resources: [externalartifacts]
    verbs: [get]
  - apiGroups: [source.extensions.fluxcd.io]
    resources: [artifactgenerators]
    verbs: [get]
  - apiGroups: [argoproj.io]
    resources: [applications]
    verbs: [get, list, patch]
  # The uid of kube-system identifies the cluster in the mark of a hold.
  - apiGroups: [""]
    resources: [namespaces]
    resourceNames: [kube-system]
    verbs: [get]
# ==== uninstall/clusterrolebinding.yaml
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: "holdfast-uninstall"
  labels:
    app.kubernetes.io/component: uninstall
    app.kubernetes.io/instance: holdfast
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: holdfast
    app.kubernetes.io/part-of: holdfast
    app.kubernetes.io/version: v0.8.0
    helm.sh/chart: holdfast-0.8.0
  annotations:
    helm.sh/hook: pre-delete
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded,hook-failed
    helm.sh/hook-weight: "-10"
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: holdfast-uninstall
subjects:
  - kind: ServiceAccount
    namespace: "holdfast-system"
    name: holdfast-uninstall
# ==== uninstall/job.yaml
apiVersion: batch/v1
kind: Job
metadata:
  name: "holdfast-uninstall"
  namespace: "holdfast-system"
  labels:
    app.kubernetes.io/component: uninstall
    app.kubernetes.io/instance: holdfast
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: holdfast
    app.kubernetes.io/part-of: holdfast
    app.kubernetes.io/version: v0.8.0
    helm.sh/chart: holdfast-0.8.0
  annotations:
    helm.sh/hook: pre-delete
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
    helm.sh/hook-output-log-policy: hook-failed
    helm.sh/hook-weight: "0"
spec:
  # The command ends by itself. This deadline is for a pod that never starts.
  activeDeadlineSeconds: 300
  backoffLimit: 0
  ttlSecondsAfterFinished: 3600
  template:
    metadata:
      labels:
        app.kubernetes.io/component: uninstall
        app.kubernetes.io/name: holdfast
        app.kubernetes.io/part-of: holdfast
    spec:
      serviceAccountName: holdfast-uninstall
      automountServiceAccountToken: true
      restartPolicy: Never
      securityContext:
        runAsNonRoot: true
        seccompProfile: {type: RuntimeDefault}
      containers:
        - name: release
          image: "ghcr.io/holdfast-gitops/holdfast:v0.8.0"
          imagePullPolicy: IfNotPresent
          command: [/holdfast]
          args: [release, --all, --yes, --delete-policies, --timeout=1m, --within=4m]
          resources:
            limits:
              cpu: "1"
              memory: 512Mi
            requests:
              cpu: 10m
              memory: 64Mi
          securityContext:
            allowPrivilegeEscalation: false
            capabilities: {drop: [ALL]}
            readOnlyRootFilesystem: true
# ==== uninstall/serviceaccount.yaml
apiVersion: v1
kind: ServiceAccount
metadata:
  name: "holdfast-uninstall"
  namespace: "holdfast-system"
  labels:
    app.kubernetes.io/component: uninstall
    app.kubernetes.io/instance: holdfast
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: holdfast
    app.kubernetes.io/part-of: holdfast
    app.kubernetes.io/version: v0.8.0
    helm.sh/chart: holdfast-0.8.0
  annotations:
    helm.sh/hook: pre-delete
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded,hook-failed
    helm.sh/hook-weight: "-10"
automountServiceAccountToken: false
