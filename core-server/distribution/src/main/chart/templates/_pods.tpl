{{/* The fields that all pods share. They meet the Pod Security level "restricted". */}}
{{- define "quorate.podFields" -}}
{{- $context := dict "runAsNonRoot" true "seccompProfile" (dict "type" "RuntimeDefault") }}
{{- if .Values.podSecurityContext.enabled }}
{{- $context = mergeOverwrite $context (omit .Values.podSecurityContext "enabled") }}
{{- end -}}
securityContext: {{- toYaml $context | nindent 2 }}
enableServiceLinks: false
{{- with concat (dig "imagePullSecrets" list (.Values.global | default dict)) .Values.image.pullSecrets }}
imagePullSecrets:
  {{- range . }}
  - name: {{ if kindIs "string" . }}{{ . }}{{ else }}{{ .name }}{{ end }}
  {{- end }}
{{- end }}
{{- range $field := list "nodeSelector" "tolerations" "priorityClassName" }}
{{- with get $.Values $field }}
{{ $field }}: {{ toJson . }}
{{- end }}
{{- end }}
{{- end }}

{{- define "quorate.containerFields" -}}
{{- $context := dict "readOnlyRootFilesystem" true "allowPrivilegeEscalation" false "capabilities" (dict "drop" (list "ALL")) }}
{{- if .Values.containerSecurityContext.enabled }}
{{- $context = mergeOverwrite $context (omit .Values.containerSecurityContext "enabled") }}
{{- end -}}
image: {{ include "quorate.image" . | quote }}
imagePullPolicy: {{ .Values.image.pullPolicy }}
securityContext: {{- toYaml $context | nindent 2 }}
terminationMessagePolicy: FallbackToLogsOnError
{{- end }}

{{/* The resources of a server. Beside its heap, it needs a quarter of that size and 160 MiB. */}}
{{- define "quorate.resources" -}}
{{- $memory := "1Gi" }}
{{- with .Values.heapSize }}{{ $memory = printf "%dMi" (add (div (mul (int .) 5) 4) 256) }}{{ end }}
{{- .Values.resources | default (dict "requests" (dict "cpu" "250m" "memory" $memory) "limits" (dict "memory" $memory)) | toJson }}
{{- end }}

{{/* A volume with files of the two Secrets. Takes (list ROOT CREDENTIAL_KEYS TLS_KEYS). */}}
{{- define "quorate.secretsVolume" -}}
{{- $root := first . -}}
name: secrets
projected:
  defaultMode: 0440
  sources:
    - secret:
        name: {{ include "quorate.credentialsSecret" $root }}
        items:
          {{- range index . 1 }}
          - { key: {{ . }}, path: {{ . }} }
          {{- end }}
    {{- $tlsKeys := index . 2 }}
    {{- with include "quorate.tlsSecret" $root }}
    - secret:
        name: {{ . }}
        items:
          {{- range $tlsKeys }}
          - { key: {{ . }}, path: {{ . }} }
          {{- end }}
    {{- end }}
{{- end }}

{{/* The spec of a claim. Takes (list ROOT VALUES). */}}
{{- define "quorate.claimSpec" -}}
{{- $global := (first .).Values.global | default dict }}
{{- $values := last . -}}
accessModes: {{ $values.accessModes | default (list "ReadWriteOnce") | toJson }}
resources: { requests: { storage: {{ $values.size | quote }} } }
{{- with $values.storageClass | default $global.storageClass | default $global.defaultStorageClass }}
storageClassName: {{ ternary "" . (eq . "-") | quote }}
{{- end }}
{{- end }}

{{/* Takes (list ROOT NAME PATH DEFAULTS). The default timeout of 1 s is too short for a busy node. */}}
{{- define "quorate.probe" -}}
{{- $root := first . }}
{{- $given := get $root.Values (index . 1) }}
{{- if dig "enabled" true $given }}
{{- $request := dict "path" (index . 2) "port" "http-admin" "scheme" (include "quorate.scheme" $root | upper) }}
{{- index . 1 }}: {{ merge (omit $given "enabled" "probeCommandTimeout") (last .) (dict "httpGet" $request "timeoutSeconds" 5) | toJson }}
{{- end }}
{{- end }}
