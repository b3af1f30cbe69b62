{{- with .Values.monitoring.dashboard }}
{{- if .enabled }}
{{- $labels := merge (dict) (.labels | default dict) (dict "grafana_dashboard" "1") }}
apiVersion: v1
kind: ConfigMap
metadata:
  {{- include "holdfast.metadata" (dict "root" $ "name" "holdfast-dashboard" "namespace" (.namespace | default $.Release.Namespace) "labels" $labels "annotations" .annotations) | nindent 2 }}
data:
  holdfast.json: |
    {{- $.Files.Get "files/monitoring/dashboard.json" | trim | nindent 4 }}
{{- end }}
{{- end }}
