{{- include "quorate.readValues" . }}
{{- $name := include "quorate.fullname" . }}
{{- $selector := include "quorate.selector" (list . "server") | fromYaml }}
{{- $dns := include "quorate.dnsPort" . }}
{{- $service := .Values.service }}
{{- $policy := .Values.networkPolicy }}
{{- $ports := .Values.containerPorts }}
apiVersion: v1
kind: Service
{{ include "quorate.metadata" (dict "root" . "name" $name "annotations" .Values.service.annotations) }}
spec:
  type: {{ $service.type }}
  {{- $fields := list "sessionAffinity" "sessionAffinityConfig" }}
  {{- if eq $service.type "ClusterIP" }}{{ $fields = append $fields "clusterIP" }}{{ else }}{{ $fields = append $fields "externalTrafficPolicy" }}{{ end }}
  {{- if eq $service.type "LoadBalancer" }}{{ $fields = concat $fields (list "loadBalancerIP" "loadBalancerSourceRanges") }}{{ end }}
  {{- range $field := $fields }}
  {{- with get $service $field }}
  {{ $field }}: {{ toJson . }}
  {{- end }}
  {{- end }}
  selector: {{- toYaml $selector | nindent 4 }}
  ports:
    - name: tcp-client
      port: {{ $service.ports.client }}
      targetPort: client
      {{- if and $service.nodePorts.client (ne $service.type "ClusterIP") }}
      nodePort: {{ $service.nodePorts.client }}
      {{- end }}
    {{- range $service.extraPorts }}
    - {{ toJson . }}
    {{- end }}
---
apiVersion: v1
kind: Service
{{ include "quorate.metadata" (dict "root" . "name" (include "quorate.headless" .) "annotations" $service.headless.annotations) }}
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
{{- if $policy.enabled }}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
{{ include "quorate.metadata" (dict "root" . "name" $name) }}
spec:
  podSelector:
    matchLabels: {{- toYaml $selector | nindent 6 }}
  {{- if $policy.allowExternalEgress }}
  policyTypes: [Ingress]
  {{- else }}
  policyTypes: [Ingress, Egress]
  egress:
    - ports: [{ port: 53, protocol: UDP }, { port: 53, protocol: TCP }]
    - to: [{ podSelector: { matchLabels: {{ toJson $selector }} } }]
    {{- toYaml $policy.extraEgress | nindent 4 }}
  {{- end }}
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
      {{- if not $policy.allowExternal }}
      from:
        - podSelector: { matchLabels: { {{ $name }}-client: "true" } }
        {{- with $policy.ingressNSMatchLabels }}
        - namespaceSelector: { matchLabels: {{ toJson . }} }
          podSelector: { matchLabels: {{ toJson $policy.ingressNSPodMatchLabels }} }
        {{- end }}
      {{- end }}
    {{- with $policy.extraIngress }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
{{- end }}
