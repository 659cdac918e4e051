{{- $name := include "quorate.fullname" . }}
{{- $domain := include "quorate.domain" . }}
{{- $selector := include "quorate.selector" (list . "server") | fromYaml }}
{{- $ports := .Values.containerPorts }}
{{- $runs := not .Values.diagnosticMode.enabled -}}
apiVersion: v1
kind: ConfigMap
{{ include "quorate.metadata" (dict "root" . "name" $name) }}
data:
  quorate.conf: | {{- include "quorate.config" . | trim | nindent 4 }}
---
apiVersion: apps/v1
kind: StatefulSet
{{ include "quorate.metadata" (dict "root" . "name" $name "annotations" (dict "quorate.io/first-server" (include "quorate.firstServer" .) "quorate.io/secrets" (include "quorate.secrets" .))) }}
spec:
  replicas: {{ if .Values.restore.from }}0{{ else }}{{ int .Values.replicaCount }}{{ end }}
  serviceName: {{ $name }}-headless
  # A new ensemble needs all its servers before one of them is ready.
  podManagementPolicy: Parallel
  # A server that has lost its volume serves a moment before it votes again.
  minReadySeconds: 5
  selector:
    matchLabels: {{- toYaml $selector | nindent 6 }}
  template:
    metadata:
      labels: {{- merge dict $selector .Values.podLabels .Values.commonLabels | toYaml | nindent 8 }}
      annotations:
        {{- $annotations := dict "checksum/config" (include "quorate.config" . | sha256sum) "kubectl.kubernetes.io/default-container" "quorate" }}
        {{- merge $annotations .Values.podAnnotations | toYaml | nindent 8 }}
    spec:
      serviceAccountName: {{ $name }}
      # A restart takes seconds. When the StatefulSet shrinks, a pod waits up to four minutes for its removal.
      terminationGracePeriodSeconds: {{ ternary 300 1 $runs }}
      {{- include "quorate.podFields" . | nindent 6 }}
      {{- $term := dict "topologyKey" "kubernetes.io/hostname" "labelSelector" (dict "matchLabels" $selector) }}
      {{- if .Values.affinity }}
      affinity: {{ toJson .Values.affinity }}
      {{- else if eq .Values.podAntiAffinityPreset "hard" }}
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution: [{{ toJson $term }}]
      {{- else if .Values.podAntiAffinityPreset }}
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution: [{ weight: 100, podAffinityTerm: {{ toJson $term }} }]
      {{- end }}
      {{- $zones := dict "topologyKey" "topology.kubernetes.io/zone" "maxSkew" 1 "whenUnsatisfiable" "ScheduleAnyway" "labelSelector" $term.labelSelector }}
      topologySpreadConstraints: {{ .Values.topologySpreadConstraints | default (list $zones) | toJson }}
      {{- with .Values.initContainers }}
      initContainers: {{- toYaml . | nindent 8 }}
      {{- end }}
      containers:
        - name: quorate
          {{- include "quorate.containerFields" . | nindent 10 }}
          resources: {{ include "quorate.resources" . }}
          {{- if $runs }}
          args: [quorate, server, --container, --stateful-set, {{ include "quorate.firstServer" . | quote }}]
          {{- /* The admin port answers only after the server has read its log, which can take minutes. */}}
          {{- include "quorate.probe" (list . "startupProbe" "/live" (dict "periodSeconds" 2 "failureThreshold" 300)) | nindent 10 }}
          {{- include "quorate.probe" (list . "livenessProbe" "/live" (dict "periodSeconds" 10 "failureThreshold" 6)) | nindent 10 }}
          {{- include "quorate.probe" (list . "readinessProbe" "/ready" (dict "periodSeconds" 2 "failureThreshold" 3)) | nindent 10 }}
          lifecycle:
            # The services stop sending new clients in this time.
            preStop: { exec: { command: [sleep, "3"] } }
          {{- else }}
          args: [sleep, infinity]
          {{- end }}
          env:
            - name: POD
              valueFrom: { fieldRef: { fieldPath: metadata.name } }
            # For commands in "kubectl exec".
            - { name: QUORATE_CONNECT, value: "$(POD).{{ $domain }}:{{ $ports.client }}" }
            - { name: QUORATE_TOKEN_FILE, value: /secrets/admin.token }
            {{- if include "quorate.tlsSecret" . }}
            - { name: QUORATE_TLS, value: /secrets }
            {{- end }}
            - name: QUORATE_SERVER_OPTS
              value: {{ printf "%s %s" (ternary (printf "-Xmx%dm" (int .Values.heapSize)) "" (not (empty .Values.heapSize))) (.Values.jvmFlags | default "") | trim | quote }}
            - { name: QUORATE_LOG_FORMAT, value: {{ .Values.logFormat }} }
            {{- if ne .Values.logLevel "INFO" }}
            - { name: QUORATE_LOG, value: {{ .Values.logLevel }} }
            {{- end }}
            {{- with .Values.extraEnvVars }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
          ports:
            - { name: client, containerPort: {{ $ports.client }} }
            - { name: follower, containerPort: {{ $ports.follower }} }
            - { name: http-admin, containerPort: {{ $ports.adminServer }} }
            {{- if .Values.metrics.enabled }}
            - { name: metrics, containerPort: {{ $ports.metrics }} }
            {{- end }}
          volumeMounts:
            - { name: data, mountPath: /data }
            - { name: config, mountPath: /conf }
            - { name: secrets, mountPath: /secrets }
            - { name: tmp, mountPath: /tmp }
            {{- with .Values.extraVolumeMounts }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
        {{- with .Values.sidecars }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
      volumes:
        - { name: config, configMap: { name: {{ $name }} } }
        - {{ include "quorate.secretsVolume" (list . (list "peer.secret" "users" "admin.token") (list "ca.crt" "tls.crt" "tls.key")) | indent 10 | trim }}
        - { name: tmp, emptyDir: {} }
        {{- if not .Values.persistence.enabled }}
        - { name: data, emptyDir: {} }
        {{- end }}
        {{- with .Values.extraVolumes }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
  {{- if .Values.persistence.enabled }}
  # The claims stay when the StatefulSet shrinks. Deleting them would erase all data at zero replicas.
  volumeClaimTemplates:
    - metadata:
        name: data
        {{- with .Values.persistence.annotations }}
        annotations: {{- toYaml . | nindent 10 }}
        {{- end }}
      spec: {{- include "quorate.claimSpec" (list . .Values.persistence) | nindent 8 }}
  {{- end }}
{{- if .Values.pdb.create }}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
{{ include "quorate.metadata" (dict "root" . "name" $name) }}
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {{- toYaml $selector | nindent 6 }}
{{- end }}
