{{- with .Values.monitoring.alerts }}
{{- if .enabled }}
{{- $group := first ($.Files.Get "files/monitoring/alerts.yaml" | fromYaml).groups }}
{{- $overrides := .overrides | default dict }}
{{- $names := list }}
{{- $rules := list }}
{{- range $rule := $group.rules }}
{{- $names = append $names $rule.alert }}
{{- $override := get $overrides $rule.alert | default dict }}
{{- if dig "enabled" true $override }}
{{- $rules = append $rules (mergeOverwrite $rule (omit $override "enabled")) }}
{{- end }}
{{- end }}
{{- range $name, $_ := $overrides }}
{{- if not (has $name $names) }}
{{- fail (printf "monitoring.alerts.overrides: there is no alert %s; use one of %s" $name (join ", " $names)) }}
{{- end }}
{{- end }}
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  {{- include "holdfast.metadata" (dict "root" $ "name" "holdfast" "namespace" $.Release.Namespace "labels" .labels) | nindent 2 }}
spec:
  groups:
    - name: {{ $group.name }}
      rules:
        {{- toYaml $rules | nindent 8 }}
{{- end }}
{{- end }}
