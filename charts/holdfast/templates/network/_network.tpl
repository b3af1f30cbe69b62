{{/* The peers of a rule, if there are any: (dict "field" "from" or "to" "peers" …). */}}
{{- define "holdfast.peers" -}}
{{- with .peers }}
{{ $.field }}:
  {{- toYaml . | nindent 2 }}
{{- end }}
{{- end -}}

{{/* Ports by number or name: (list …). */}}
{{- define "holdfast.ports" -}}
ports:
  {{- range . }}
  - {protocol: TCP, port: {{ . }}}
  {{- end }}
{{- end -}}

{{/* Connections that every program needs: to DNS and to the API server. */}}
{{- define "holdfast.egress" -}}
- ports:
    - {protocol: UDP, port: 53}
    - {protocol: TCP, port: 53}
    {{- /* The pods of OpenShift's DNS listen here. */}}
    - {protocol: UDP, port: 5353}
    - {protocol: TCP, port: 5353}
- {{ include "holdfast.ports" .apiServer.ports | nindent 2 | trim }}
  {{- with include "holdfast.peers" (dict "field" "to" "peers" .apiServer.peers) | trim }}
  {{- . | nindent 2 }}
  {{- end }}
{{- end -}}
