{{- include "quorate.readValues" . }}
{{- $name := include "quorate.fullname" . }}
{{- $domain := include "quorate.domain" . }}
{{- $selector := include "quorate.selector" (list . "server") | fromYaml }}
{{- $ports := .Values.containerPorts }}
{{- $runs := not .Values.diagnosticMode.enabled }}
{{- $persistence := .Values.persistence }}
{{- /* The volumes by their names. Bitnami's and Pinot's charts can have a second one for ZooKeeper's log. */}}
{{- $volumes := dict "data" $persistence }}
{{- $shared := pick $persistence "storageClass" "accessModes" }}
{{- if not $persistence.enabled }}
{{- else if or .Values.dataLogDir $persistence.dataLogDir.existingClaim }}
  {{- $_ := set $volumes "data-log" (merge dict $persistence.dataLogDir $shared) }}
{{- else if $persistence.datalog.size }}
  {{- $_ := set $volumes "datalog" (merge dict $persistence.datalog $shared) }}
{{- end }}
{{- $mounts := list }}
{{- $claims := dict }}
{{- range $volume, $spec := $volumes }}
  {{- $mounts = append $mounts (dict "name" $volume "mountPath" (ternary "/data" "/datalog" (eq $volume "data"))) }}
  {{- if and $persistence.enabled (not $spec.existingClaim) }}{{ $_ := set $claims $volume $spec }}{{ end }}
{{- end }}
{{- /* Helm shows no notes of a dependency. */}}
{{- $remarks := dict }}
{{- with .Unused }}{{ $_ := set $remarks "quorate.io/values-without-effect" (join ", " .) }}{{ end }}
{{- with .Warnings }}{{ $_ := set $remarks "quorate.io/warnings" (join " " .) }}{{ end }}
apiVersion: v1
kind: ConfigMap
{{ include "quorate.metadata" (dict "root" . "name" $name "annotations" $remarks) }}
data:
  quorate.conf: | {{- include "quorate.config" . | trim | nindent 4 }}
---
apiVersion: apps/v1
kind: StatefulSet
{{ include "quorate.metadata" (dict "root" . "name" $name "annotations" (dict "quorate.io/first-server" (include "quorate.firstServer" .) "quorate.io/secrets" (include "quorate.secrets" .))) }}
spec:
  replicas: {{ if .Values.restore.from }}0{{ else }}{{ int .Values.replicaCount }}{{ end }}
  serviceName: {{ include "quorate.headless" . | quote }}
  revisionHistoryLimit: {{ .Values.revisionHistoryLimit }}
  updateStrategy:
    type: {{ .Values.updateStrategy.type }}
    {{- if eq .Values.updateStrategy.type "RollingUpdate" }}
    rollingUpdate: {{ toJson .Values.updateStrategy.rollingUpdate }}
    {{- end }}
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
      serviceAccountName: {{ include "quorate.account" . | quote }}
      automountServiceAccountToken: true
      # A restart takes seconds. When the StatefulSet shrinks, a pod waits up to four minutes for its removal.
      terminationGracePeriodSeconds: {{ ternary 300 1 $runs }}
      {{- include "quorate.podFields" . | nindent 6 }}
      affinity: {{ include "quorate.affinity" . }}
      {{- $zones := dict "topologyKey" "topology.kubernetes.io/zone" "maxSkew" 1 "whenUnsatisfiable" "ScheduleAnyway" "labelSelector" (dict "matchLabels" $selector) }}
      topologySpreadConstraints: {{ .Values.topologySpreadConstraints | default (list $zones) | toJson }}
      {{- if or .Values.volumePermissions.enabled .Values.initContainers }}
      initContainers:
        {{- if .Values.volumePermissions.enabled }}
        {{- $ids := merge dict .Values.containerSecurityContext .Values.podSecurityContext }}
        # For storage that ignores fsGroup.
        - name: volume-permissions
          image: {{ include "quorate.image" . | quote }}
          imagePullPolicy: {{ .Values.image.pullPolicy }}
          securityContext:
            runAsUser: 0
            runAsNonRoot: false
            readOnlyRootFilesystem: true
            allowPrivilegeEscalation: false
            capabilities: { drop: [ALL], add: [CHOWN, DAC_OVERRIDE] }
          resources: {{ include "quorate.resources" . }}
          args: [find, {{ range $mounts }}{{ .mountPath }}, {{ end }}-name, .snapshot, -prune, -o, -exec, chown, -h, "{{ dig "runAsUser" 1000 $ids }}:{{ dig "fsGroup" 0 $ids }}", "{}", +]
          volumeMounts: {{ toJson $mounts }}
        {{- end }}
        {{- with .Values.initContainers }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
      {{- end }}
      containers:
        - name: quorate
          {{- include "quorate.containerFields" . | nindent 10 }}
          resources: {{ include "quorate.resources" . }}
          {{- if $runs }}
          args: [quorate, server, --container, --stateful-set, {{ include "quorate.firstServer" . | quote }}]
          {{- /* The admin port answers only after the server has read its log, or has taken over from ZooKeeper. */}}
          {{- include "quorate.probe" (list . "startupProbe" "/live" dict) | nindent 10 }}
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
          {{- if or .Values.extraEnvVarsCM .Values.extraEnvVarsSecret }}
          envFrom:
            {{- with .Values.extraEnvVarsCM }}
            - configMapRef: { name: {{ quote . }} }
            {{- end }}
            {{- with .Values.extraEnvVarsSecret }}
            - secretRef: { name: {{ quote . }} }
            {{- end }}
          {{- end }}
          ports:
            - { name: client, containerPort: {{ $ports.client }} }
            - { name: follower, containerPort: {{ $ports.follower }} }
            - { name: http-admin, containerPort: {{ $ports.adminServer }} }
            {{- if .Values.metrics.enabled }}
            - { name: metrics, containerPort: {{ $ports.metrics }} }
            {{- end }}
          volumeMounts:
            {{- toYaml $mounts | nindent 12 }}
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
        - { name: config, configMap: { name: {{ quote $name }} } }
        - {{ include "quorate.secretsVolume" (list . (list "peer.secret" "users" "admin.token") (list "ca.crt" "tls.crt" "tls.key")) | indent 10 | trim }}
        - { name: tmp, emptyDir: {} }
        {{- range $volume, $spec := $volumes }}
        {{- if not $persistence.enabled }}
        - { name: {{ $volume }}, emptyDir: {} }
        {{- else if $spec.existingClaim }}
        - { name: {{ $volume }}, persistentVolumeClaim: { claimName: {{ quote $spec.existingClaim }} } }
        {{- end }}
        {{- end }}
        {{- with .Values.extraVolumes }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
  {{- if $claims }}
  # The claims stay when the StatefulSet shrinks. Deleting them would erase all data at zero replicas.
  volumeClaimTemplates:
    {{- range $volume, $spec := $claims }}
    - metadata:
        name: {{ $volume }}
        {{- range $field := list "annotations" "labels" }}
        {{- with get $persistence $field }}
        {{ $field }}: {{ toJson . }}
        {{- end }}
        {{- end }}
      spec: {{- include "quorate.claimSpec" (list $ $spec) | nindent 8 }}
    {{- end }}
  {{- end }}
{{- if .Values.pdb.create }}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
{{ include "quorate.metadata" (dict "root" . "name" $name) }}
spec:
  {{- /* A budget can forbid all evictions, but never allows two at a time. */}}
  {{- $pdb := .Values.pdb }}
  {{- $replicas := max 1 .Values.replicaCount }}
  {{- $needed := trimSuffix "%" $pdb.minAvailable | atoi }}
  {{- /* Kubernetes rounds a percentage up. */}}
  {{- if hasSuffix "%" $pdb.minAvailable }}{{ $needed = div (add (mul $needed $replicas) 99) 100 }}{{ end }}
  maxUnavailable: {{ ternary 0 1 (or (ge $needed $replicas) (regexMatch "^0+%?$" $pdb.maxUnavailable)) }}
  selector:
    matchLabels: {{- toYaml $selector | nindent 6 }}
{{- end }}
