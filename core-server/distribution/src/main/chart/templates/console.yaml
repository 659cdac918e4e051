{{- include "quorate.readValues" . }}
{{- $ingress := .Values.ingress }}
{{- if $ingress.enabled }}
{{- $fullname := include "quorate.fullname" . }}
{{- $name := printf "%s-console" $fullname }}
{{- $scheme := include "quorate.scheme" . }}
apiVersion: v1
kind: Service
{{ include "quorate.metadata" (dict "root" . "name" $name "component" "console") }}
spec:
  # The console matters most without a quorum.
  publishNotReadyAddresses: true
  # A sign-in is valid at one server, and controllers have no common setting that keeps a browser there.
  selector:
    {{- include "quorate.selector" (list . "server") | nindent 4 }}
    statefulset.kubernetes.io/pod-name: {{ $fullname }}-0
  ports:
    - { name: {{ $scheme }}, appProtocol: {{ $scheme }}, port: {{ .Values.containerPorts.adminServer }} }
---
apiVersion: networking.k8s.io/v1
kind: Ingress
{{ include "quorate.metadata" (dict "root" . "name" $name "component" "console" "annotations" (merge dict $ingress.annotations (dict "nginx.ingress.kubernetes.io/backend-protocol" (upper $scheme)))) }}
spec:
  {{- with $ingress.ingressClassName }}
  ingressClassName: {{ quote . }}
  {{- end }}
  {{- if $ingress.tls }}
  tls:
    - hosts: [{{ quote $ingress.hostname }}]
      secretName: {{ $ingress.existingSecret | default (printf "%s-tls" $name) | quote }}
  {{- end }}
  rules:
    - host: {{ quote $ingress.hostname }}
      http:
        # The other paths of the admin port stay inside the cluster.
        paths:
          {{- range $path, $type := dict "/" "Exact" "/console" "Prefix" }}
          - path: {{ $path }}
            pathType: {{ $type }}
            backend: { service: { name: {{ $name }}, port: { name: {{ $scheme }} } } }
          {{- end }}
{{- end }}
