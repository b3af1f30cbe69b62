{{/*
The values for other clusters, as YAML. The values of earlier charts lack them.
*/}}
{{- define "holdfast.clusters" -}}
{{- $clusters := .Values.clusters | default dict -}}
{{- if and $clusters.admissionURL (not (include "holdfast.admission" .)) -}}
{{- fail "clusters.admissionURL needs the admission webhook: set gitmirror.authors to admission or both." -}}
{{- end -}}
{{- if and $clusters.audit (not (include "holdfast.audit" .)) -}}
{{- fail "clusters.audit needs the certificate of the audit receiver: set gitmirror.authors to audit or both, and gitmirror.audit.enabled to true." -}}
{{- end -}}
{{- toYaml $clusters -}}
{{- end -}}
