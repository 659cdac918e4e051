{{- $name := include "quorate.fullname" . }}
{{- $selector := include "quorate.selector" (list . "server") | fromYaml }}
{{- $dns := include "quorate.dnsPort" . }}
{{- $ports := .Values.containerPorts -}}
apiVersion: v1
kind: Service
{{ include "quorate.metadata" (dict "root" . "name" $name "annotations" .Values.service.annotations) }}
spec:
  type: {{ .Values.service.type }}
  selector: {{- toYaml $selector | nindent 4 }}
  ports:
    - { name: tcp-client, port: {{ .Values.service.ports.client }}, targetPort: client }
---
apiVersion: v1
kind: Service
{{ include "quorate.metadata" (dict "root" . "name" (printf "%s-headless" $name)) }}
spec:
  clusterIP: None
  # The servers must find each other before they can be ready.
  publishNotReadyAddresses: true
  selector: {{- toYaml $selector | nindent 4 }}
  ports:
    - { name: tcp-client, port: {{ $ports.client }} }
    - { name: tcp-follower, port: {{ $ports.follower }} }
    - { name: tcp-admin, port: {{ $ports.adminServer }} }
{{- if $dns }}
---
apiVersion: v1
kind: Service
{{ include "quorate.metadata" (dict "root" . "name" (printf "%s-dns" $name)) }}
spec:
  selector: {{- toYaml $selector | nindent 4 }}
  ports:
    - { name: udp-dns, protocol: UDP, port: 53, targetPort: {{ $dns }} }
    - { name: tcp-dns, protocol: TCP, port: 53, targetPort: {{ $dns }} }
{{- end }}
{{- if .Values.networkPolicy.enabled }}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
{{ include "quorate.metadata" (dict "root" . "name" $name) }}
spec:
  podSelector:
    matchLabels: {{- toYaml $selector | nindent 6 }}
  policyTypes: [Ingress]
  ingress:
    - from:
        - podSelector: { matchLabels: {{ toJson $selector }} }
        - podSelector: { matchLabels: {{ include "quorate.selector" (list . "backup") | fromYaml | toJson }} }
      ports: [{ port: {{ $ports.client }} }, { port: {{ $ports.adminServer }} }]
    - from:
        - podSelector: { matchLabels: {{ toJson $selector }} }
      ports: [{ port: {{ $ports.follower }} }]
    - ports:
        - { port: {{ $ports.client }} }
        - { port: {{ $ports.adminServer }} }
        - { port: {{ $ports.metrics }} }
        {{- if $dns }}
        - { port: {{ $dns }}, protocol: UDP }
        - { port: {{ $dns }}, protocol: TCP }
        {{- end }}
      {{- if not .Values.networkPolicy.allowExternal }}
      from:
        - podSelector: { matchLabels: { {{ $name }}-client: "true" } }
      {{- end }}
    {{- with .Values.networkPolicy.extraIngress }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
{{- end }}
