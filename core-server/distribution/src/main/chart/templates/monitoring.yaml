{{- include "quorate.readValues" . }}
{{- if .Values.metrics.enabled }}
{{- $name := include "quorate.fullname" . }}
{{- $namespace := include "quorate.namespace" . }}
{{- $metrics := .Values.metrics }}
{{- $series := $metrics.selector | default (printf "job=\"quorate\",namespace=%q,service=\"%s-metrics\"" $namespace $name) }}
{{- $rules := .Files.Get "files/alerts.yaml" | replace "job=\"quorate\"" $series }}
{{- $annotations := deepCopy $metrics.service.annotations }}
{{- if not (include "quorate.tlsSecret" .) }}
  {{- $annotations = merge $annotations (dict "prometheus.io/scrape" "true" "prometheus.io/port" (toString $.Values.containerPorts.metrics)) }}
{{- end }}
{{- $monitor := $metrics.serviceMonitor }}
{{- $hasMonitor := include "quorate.hasOperator" (list . $monitor) }}
{{- if or $metrics.service.enabled $hasMonitor }}
apiVersion: v1
kind: Service
{{ include "quorate.metadata" (dict "root" . "name" (printf "%s-metrics" $name) "component" "metrics" "annotations" $annotations) }}
spec:
  # A server without a quorum has the most interesting metrics.
  publishNotReadyAddresses: true
  selector: {{- include "quorate.selector" (list . "server") | nindent 4 }}
  ports:
    - { name: http-metrics, port: {{ $metrics.service.port }}, targetPort: metrics }
    - { name: tcp-admin, port: {{ .Values.containerPorts.adminServer }} }
{{- end }}
---
apiVersion: v1
kind: ConfigMap
{{ include "quorate.metadata" (dict "root" . "name" (printf "%s-dashboard" $name) "component" "metrics" "labels" $metrics.dashboardLabels) }}
data:
  quorate.json: {{ .Files.Get "files/dashboard.json" | quote }}
{{- if $hasMonitor }}
---
# It stays in this namespace, because the operator reads the token from there.
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
{{ include "quorate.metadata" (dict "root" . "name" $name "component" "metrics" "labels" (merge dict $monitor.additionalLabels $monitor.selector)) }}
spec:
  selector:
    matchLabels: {{- include "quorate.selector" (list . "metrics") | nindent 6 }}
  endpoints:
    - port: tcp-admin
      interval: {{ quote $monitor.interval }}
      {{- range $field := list "scrapeTimeout" "metricRelabelings" }}
      {{- with get $monitor $field }}
      {{ $field }}: {{ toJson . }}
      {{- end }}
      {{- end }}
      scheme: {{ include "quorate.scheme" . }}
      authorization:
        credentials: { name: {{ include "quorate.credentialsSecret" . | quote }}, key: monitoring.token }
      {{- with include "quorate.tlsSecret" . }}
      tlsConfig:
        serverName: {{ $name }}.{{ $namespace }}.svc
        ca: { secret: { name: {{ quote . }}, key: ca.crt } }
      {{- end }}
      relabelings:
        - { action: replace, targetLabel: job, replacement: quorate }
        # The address of a pod changes with each restart.
        - { action: replace, targetLabel: instance, sourceLabels: [__meta_kubernetes_pod_name] }
        {{- range $monitor.relabelings }}
        - {{ toJson . }}
        {{- end }}
{{- end }}
{{- if include "quorate.hasOperator" (list . $metrics.prometheusRule) }}
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
{{ include "quorate.metadata" (dict "root" . "name" $name "component" "metrics" "namespace" $metrics.prometheusRule.namespace "labels" (merge dict $metrics.prometheusRule.additionalLabels $metrics.prometheusRule.selector)) }}
spec: {{- $rules | nindent 2 }}
{{- end }}
{{- end }}
