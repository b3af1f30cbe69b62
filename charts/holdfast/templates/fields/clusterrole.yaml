{{- if or (.Values.helm).handOverFields (has true (values ((.Values.helm).handOverIn | default dict))) }}
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  {{- include "holdfast.metadata" (dict "root" . "name" "holdfast-gitmirror-fields" "component" "gitmirror") | nindent 2 }}
rules:
  - {apiGroups: [""], resources: [configmaps, serviceaccounts, services], verbs: [patch]}
  - {apiGroups: [apps], resources: [daemonsets, deployments, statefulsets], verbs: [patch]}
  - {apiGroups: [autoscaling], resources: [horizontalpodautoscalers], verbs: [patch]}
  - {apiGroups: [batch], resources: [cronjobs], verbs: [patch]}
  - {apiGroups: [networking.k8s.io], resources: [ingresses, networkpolicies], verbs: [patch]}
  - {apiGroups: [policy], resources: [poddisruptionbudgets], verbs: [patch]}
{{- end }}
