apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ .Release.Name }}
data:
  shop.ini: |
    [log]
    level = {{ .Values.logLevel }}
