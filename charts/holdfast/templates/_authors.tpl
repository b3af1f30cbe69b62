{{/*
Each is "true" if gitmirror gets authors that way, and else empty. The values of chart 0.1.0 lack gitmirror.authors.
*/}}
{{- define "holdfast.audit" -}}
{{- if and .Values.gitmirror.audit.enabled (ne (.Values.gitmirror.authors | default "audit") "admission") }}true{{ end -}}
{{- end -}}

{{- define "holdfast.admission" -}}
{{- if ne (.Values.gitmirror.authors | default "audit") "audit" }}true{{ end -}}
{{- end -}}

{{/* The ServiceAccount of argocd-server as NAMESPACE/NAME, if its Events name authors, and else empty. */}}
{{- define "holdfast.argocd.serverAccount" -}}
{{- if and .Values.argocd.enabled .Values.argocd.authors -}}
{{- $byFlavour := dict "operator" "argocd-argocd-server" "openshift" "openshift-gitops-argocd-server" -}}
{{- $account := .Values.argocd.serverServiceAccount | default (get $byFlavour .Values.argocd.flavour | default "argocd-server") -}}
{{- printf "%s/%s" (include "holdfast.argocd.namespace" .) $account -}}
{{- end -}}
{{- end -}}
