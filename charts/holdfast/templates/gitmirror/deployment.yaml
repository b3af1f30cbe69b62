{{- $v := .Values.gitmirror }}
{{- range $field := list "existingClaim" "storageClassName" }}
{{- if and (get $v.data $field) (not $v.data.persistent) }}
{{- fail (printf "gitmirror.data.%s has no effect without a persistent volume: set gitmirror.data.persistent=true too, or remove it." $field) }}
{{- end }}
{{- end }}
apiVersion: apps/v1
kind: Deployment
metadata:
  {{- include "holdfast.metadata" (dict "root" . "name" "holdfast-gitmirror" "namespace" .Release.Namespace "component" "gitmirror" "annotations" $v.annotations) | nindent 2 }}
spec:
  # At most one may run, because two would write to the same branches.
  replicas: 1
  strategy:
    type: Recreate
  selector:
    matchLabels:
      {{- include "holdfast.selector" (dict "component" "gitmirror") | nindent 6 }}
  template:
    metadata:
      {{- include "holdfast.podMetadata" (dict "root" . "component" "gitmirror" "values" $v) | nindent 6 }}
    spec:
      serviceAccountName: holdfast-gitmirror
      automountServiceAccountToken: true
      # When it stops, it first pushes its edits, which takes up to half a minute.
      terminationGracePeriodSeconds: 40
      securityContext:
        {{- include "holdfast.podSecurity" (dict "root" . "fsGroup" true) | nindent 8 }}
      {{- with include "holdfast.placement" (dict "root" . "values" $v) | trim }}
      {{- . | nindent 6 }}
      {{- end }}
      containers:
        - name: gitmirror
          image: {{ include "holdfast.image" . | quote }}
          imagePullPolicy: {{ .Values.image.pullPolicy }}
          command: [/gitmirror]
          args:
            - --data-dir=/var/lib/gitmirror
            - --journal-secret=holdfast-journal
            - --poll-interval={{ $v.pollInterval }}
            {{- with $v.pushInterval }}
            - --push-interval={{ . }}
            {{- end }}
            {{- if not (and $v.data.persistent $v.data.existingClaim) }}
            - --data-size={{ $v.data.size }}
            {{- end }}
            - --memory-limit=$(MEMORY_LIMIT)
            {{- with $v.allowedHosts }}
            - {{ printf "--allowed-hosts=%s" (join "," .) | quote }}
            {{- end }}
            {{- with (.Values.helm).chartHosts }}
            - {{ printf "--chart-hosts=%s" (join "," .) | quote }}
            {{- end }}
            {{- with (.Values.helm).artifactHosts }}
            - {{ printf "--artifact-hosts=%s" (join "," .) | quote }}
            {{- end }}
            {{- if $v.notices }}
            - --notice-bind-address=:9292
            {{- end }}
            - --metrics-bind-address=:8080
            - --health-probe-bind-address=:8081
            {{- if include "holdfast.audit" . }}
            - --audit-bind-address=:9443
            - --audit-tls-cert-file=/etc/holdfast/audit/tls.crt
            - --audit-tls-key-file=/etc/holdfast/audit/tls.key
            - --audit-client-ca-file=/etc/holdfast/audit/ca.crt
            {{- if (.Values.clusters).audit }}
            - --audit-remote-bind-address=:9444
            {{- end }}
            {{- if $v.audit.tokenSecretName }}
            - --audit-token-file=/etc/holdfast/audit-token/token
            {{- end }}
            {{- else }}
            - --audit-bind-address=0
            {{- end }}
            {{- if include "holdfast.admission" . }}
            - --admission-bind-address=:10250
            - --admission-url=https://holdfast-authors.{{ .Release.Namespace }}.svc
            {{- with (.Values.clusters).admissionURL }}
            - {{ printf "--admission-remote-url=%s" . | quote }}
            {{- end }}
            {{- with ($v.admission).namespaces }}
            - --admission-namespaces={{ join "," . }}
            {{- end }}
            {{- with ($v.admission).resources }}
            - --admission-resources={{ join "," . }}
            {{- end }}
            {{- end }}
            - --log-level={{ $v.logLevel }}
            {{- range $v.extraArgs }}
            - {{ quote . }}
            {{- end }}
          env:
            - name: MEMORY_LIMIT
              valueFrom: {resourceFieldRef: {resource: limits.memory, divisor: "1"}}
            {{- with $v.extraEnv }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
          ports:
            {{- if $v.notices }}
            - {name: http-notices, containerPort: 9292}
            {{- end }}
            {{- if include "holdfast.audit" . }}
            - {name: https-audit, containerPort: 9443}
            {{- end }}
            {{- if include "holdfast.admission" . }}
            {{- /* Firewalls of managed clusters let the API server reach this port, because it is kubelet's. */}}
            - {name: https-admission, containerPort: 10250}
            {{- end }}
            {{- if (.Values.clusters).audit }}
            - {name: https-clusters, containerPort: 9444}
            {{- end }}
            - {name: http-metrics, containerPort: 8080}
            - {name: http-health, containerPort: 8081}
          livenessProbe:
            httpGet: {path: /healthz, port: http-health}
          readinessProbe:
            httpGet: {path: /readyz, port: http-health}
          resources:
            {{- toYaml $v.resources | nindent 12 }}
          securityContext:
            {{- include "holdfast.containerSecurity" . | nindent 12 }}
          volumeMounts:
            - {name: data, mountPath: /var/lib/gitmirror}
            - {name: tmp, mountPath: /tmp}
            {{- if include "holdfast.audit" . }}
            - {name: audit, mountPath: /etc/holdfast/audit, readOnly: true}
            {{- if $v.audit.tokenSecretName }}
            - {name: audit-token, mountPath: /etc/holdfast/audit-token, readOnly: true}
            {{- end }}
            {{- end }}
            {{- with $v.extraVolumeMounts }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
      volumes:
        - name: data
          {{- if $v.data.persistent }}
          persistentVolumeClaim:
            claimName: {{ $v.data.existingClaim | default "holdfast-gitmirror" | quote }}
          {{- else }}
          emptyDir:
            sizeLimit: {{ $v.data.size }}
          {{- end }}
        - name: tmp
          emptyDir: {}
        {{- if include "holdfast.audit" . }}
        - name: audit
          secret:
            secretName: {{ $v.audit.secretName | quote }}
        {{- with $v.audit.tokenSecretName }}
        - name: audit-token
          secret:
            secretName: {{ . | quote }}
        {{- end }}
        {{- end }}
        {{- with $v.extraVolumes }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
