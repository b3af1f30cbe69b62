{{- if include "holdfast.secretWarning.enabled" . }}
{{- /* cli/why/secret.go finds the source of a Secret by the same rules. capture.IsPerson has the same rule for usernames. */}}
# Tells a person who changes a Secret what will reset it. The API server evaluates this, so no value leaves it.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  {{- include "holdfast.metadata" (dict "root" . "name" "holdfast-secrets" "component" "secret-warning") | nindent 2 }}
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
        authorizer.serviceAccount('{{ .Release.Namespace }}', 'holdfast-gitmirror')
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
{{- end }}
