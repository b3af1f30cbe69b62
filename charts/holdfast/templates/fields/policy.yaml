{{- if or (.Values.helm).handOverFields (has true (values ((.Values.helm).handOverIn | default dict))) }}
# RBAC cannot limit a patch to one field.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  {{- include "holdfast.metadata" (dict "root" . "name" "holdfast-gitmirror-fields" "component" "gitmirror") | nindent 2 }}
spec:
  failurePolicy: Fail
  matchConstraints:
    resourceRules:
      - apiGroups: ["", apps, autoscaling, batch, networking.k8s.io, policy]
        apiVersions: ["*"]
        operations: [UPDATE]
        resources:
          - configmaps
          - cronjobs
          - daemonsets
          - deployments
          - horizontalpodautoscalers
          - ingresses
          - networkpolicies
          - poddisruptionbudgets
          - serviceaccounts
          - services
          - statefulsets
  matchConditions:
    - name: by-gitmirror
      expression: request.userInfo.username == 'system:serviceaccount:{{ .Release.Namespace }}:holdfast-gitmirror'
  variables:
    - {name: before, expression: dyn(oldObject)}
    - {name: after, expression: dyn(object)}
  validations:
    - expression: >-
        has(variables.before.metadata.labels) && 'helm.toolkit.fluxcd.io/name' in variables.before.metadata.labels &&
        size(variables.after) == size(variables.before) &&
        variables.after.all(key, key == 'metadata' || key in variables.before && variables.after[key] == variables.before[key]) &&
        size(variables.after.metadata) == size(variables.before.metadata) &&
        variables.after.metadata.all(key, key == 'managedFields' ||
          key in variables.before.metadata && variables.after.metadata[key] == variables.before.metadata[key])
      reason: Forbidden
      message: gitmirror may change only metadata.managedFields, and only in an object of a HelmRelease
{{- end }}
