{{- define "quorate.name" -}}
{{- default .Chart.Name .Values.nameOverride }}
{{- end }}

{{/* The rule of Bitnami's charts, because parent charts compute the same names. */}}
{{- define "quorate.fullname" -}}
{{- $name := include "quorate.name" . }}
{{- $release := .Release.Name | replace "." "-" }}
{{- .Values.fullnameOverride | default (ternary $release (printf "%s-%s" $release $name) (contains $name $release)) }}
{{- end }}

{{/* The beginning of the names of jobs, to which Kubernetes appends more. */}}
{{- define "quorate.shortname" -}}
{{- $name := include "quorate.fullname" . }}
{{- if le (len $name) 40 }}{{ $name }}{{ else }}{{ trunc 33 $name }}-{{ sha256sum $name | trunc 6 }}{{ end }}
{{- end }}

{{- define "quorate.namespace" -}}
{{- default .Release.Namespace .Values.namespaceOverride }}
{{- end }}

{{- define "quorate.headless" -}}
{{- .Values.service.headless.servicenameOverride | default (printf "%s-headless" (include "quorate.fullname" .)) }}
{{- end }}

{{/* Empty if the chart creates the account. It does so without a name too, so that "default" gets no role. */}}
{{- define "quorate.existingAccount" -}}
{{- $account := .Values.serviceAccount }}
{{- if or (not $account.create) (eq $account.name "default") }}{{ $account.name }}{{ end }}
{{- end }}

{{- define "quorate.account" -}}
{{- .Values.serviceAccount.name | default (include "quorate.fullname" .) }}
{{- end }}

{{/* The host name of a pod is its name followed by this domain. */}}
{{- define "quorate.domain" -}}
{{ include "quorate.headless" . }}.{{ include "quorate.namespace" . }}.svc.{{ .Values.clusterDomain }}
{{- end }}

{{- define "quorate.firstServer" -}}
{{ int .Values.minServerId }}@{{ include "quorate.fullname" . }}-0.{{ include "quorate.domain" . }}:{{ .Values.containerPorts.follower }}
{{- end }}

{{- define "quorate.secrets" -}}
{{ include "quorate.credentialsSecret" . }} and {{ include "quorate.tlsSecret" . | default "no certificate" }}
{{- end }}

{{- define "quorate.credentialsSecret" -}}
{{- .Values.auth.existingSecret | default (printf "%s-credentials" (include "quorate.fullname" .)) }}
{{- end }}

{{/* Empty without TLS. */}}
{{- define "quorate.tlsSecret" -}}
{{- if .Values.tls.certManager.issuerRef }}{{ include "quorate.fullname" . }}-tls{{ else }}{{ .Values.tls.existingSecret }}{{ end }}
{{- end }}

{{- define "quorate.scheme" -}}
{{- if include "quorate.tlsSecret" . }}https{{ else }}http{{ end }}
{{- end }}

{{- define "quorate.backupClaim" -}}
{{- .Values.backup.existingClaim | default (printf "%s-backups" (include "quorate.fullname" .)) }}
{{- end }}

{{- define "quorate.image" -}}
{{- $image := .Values.image }}
{{- with .Values.global.imageRegistry | default $image.registry }}{{ . }}/{{ end }}
{{- $image.repository }}
{{- if $image.digest }}@{{ $image.digest }}{{ else }}:{{ $image.tag | default .Chart.AppVersion }}{{ end }}
{{- end }}

{{/* Selectors cannot change, so they contain no version. Takes (list ROOT COMPONENT). */}}
{{- define "quorate.selector" -}}
app.kubernetes.io/name: {{ include "quorate.name" (first .) | quote }}
app.kubernetes.io/instance: {{ (first .).Release.Name | quote }}
app.kubernetes.io/component: {{ last . }}
{{- end }}

{{/* Takes a dict with root and name, and optionally namespace, component, labels and annotations. */}}
{{- define "quorate.metadata" -}}
{{- $root := .root }}
{{- $labels := include "quorate.selector" (list $root (.component | default "server")) | fromYaml }}
{{- $_ := set $labels "app.kubernetes.io/version" $root.Chart.AppVersion }}
{{- $_ := set $labels "app.kubernetes.io/managed-by" $root.Release.Service -}}
metadata:
  name: {{ quote .name }}
  namespace: {{ .namespace | default (include "quorate.namespace" $root) | quote }}
  labels: {{- merge $labels (.labels | default dict) $root.Values.commonLabels | toYaml | nindent 4 }}
  {{- with merge dict (.annotations | default dict) $root.Values.commonAnnotations }}
  annotations: {{- toYaml . | nindent 4 }}
  {{- end }}
{{- end }}

{{/* Not empty if a resource of the Prometheus operator is wanted. Takes (list ROOT VALUES). */}}
{{- define "quorate.hasOperator" -}}
{{- $root := first . }}
{{- if and $root.Values.metrics.enabled (dig "enabled" ($root.Capabilities.APIVersions.Has "monitoring.coreos.com/v1") (last .)) }}yes{{ end }}
{{- end }}
