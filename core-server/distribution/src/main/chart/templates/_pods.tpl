{{/* The fields that all pods share. They meet the Pod Security level "restricted". */}}
{{- define "quorate.podFields" -}}
{{- $user := dig "runAsUser" (dig "runAsUser" 1000 .Values.podSecurityContext) .Values.containerSecurityContext }}
{{- $context := dict "runAsNonRoot" (ne (int $user) 0) "seccompProfile" (dict "type" "RuntimeDefault") }}
{{- $context = mergeOverwrite $context .Values.podSecurityContext -}}
securityContext: {{- toYaml $context | nindent 2 }}
enableServiceLinks: false
{{- with concat .Values.global.imagePullSecrets .Values.image.pullSecrets }}
imagePullSecrets:
  {{- range . }}
  - name: {{ if kindIs "map" . }}{{ quote .name }}{{ else }}{{ quote . }}{{ end }}
  {{- end }}
{{- end }}
{{- range $field := list "nodeSelector" "tolerations" "priorityClassName" "schedulerName" "hostAliases" "dnsPolicy" "dnsConfig" }}
{{- with get $.Values $field }}
{{ $field }}: {{ toJson . }}
{{- end }}
{{- end }}
{{- end }}

{{- define "quorate.containerFields" -}}
{{- $context := dict "readOnlyRootFilesystem" true "allowPrivilegeEscalation" false "capabilities" (dict "drop" (list "ALL")) }}
{{- $context = mergeOverwrite $context .Values.containerSecurityContext -}}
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

{{/* The affinity of the servers, as JSON. */}}
{{- define "quorate.affinity" -}}
{{- $hard := "requiredDuringSchedulingIgnoredDuringExecution" }}
{{- $soft := "preferredDuringSchedulingIgnoredDuringExecution" }}
{{- $all := dict }}
{{- $selector := include "quorate.selector" (list . "server") | fromYaml }}
{{- $term := dict "topologyKey" "kubernetes.io/hostname" "labelSelector" (dict "matchLabels" $selector) }}
{{- range $field := list "podAffinity" "podAntiAffinity" }}
  {{- with get $.Values (print $field "Preset") }}
    {{- $_ := set $all $field (ternary (dict $hard (list $term)) (dict $soft (list (dict "weight" 100 "podAffinityTerm" $term))) (eq . "hard")) }}
  {{- end }}
{{- end }}
{{- $node := .Values.nodeAffinityPreset }}
{{- with $node.type }}
  {{- $term = dict "matchExpressions" (list (dict "key" $node.key "operator" "In" "values" (toStrings $node.values))) }}
  {{- $_ := set $all "nodeAffinity" (ternary (dict $hard (dict "nodeSelectorTerms" (list $term))) (dict $soft (list (dict "weight" 1 "preference" $term))) (eq . "hard")) }}
{{- end }}
{{- .Values.affinity | default $all | toJson }}
{{- end }}

{{/* A volume with files of the two Secrets. Takes (list ROOT CREDENTIAL_KEYS TLS_KEYS). */}}
{{- define "quorate.secretsVolume" -}}
{{- $root := first . -}}
name: secrets
projected:
  defaultMode: 0440
  sources:
    - secret:
        name: {{ include "quorate.credentialsSecret" $root | quote }}
        items:
          {{- range index . 1 }}
          - { key: {{ . }}, path: {{ . }} }
          {{- end }}
    {{- $tlsKeys := index . 2 }}
    {{- with include "quorate.tlsSecret" $root }}
    - secret:
        name: {{ quote . }}
        items:
          {{- range $tlsKeys }}
          - { key: {{ . }}, path: {{ . }} }
          {{- end }}
    {{- end }}
{{- end }}

{{/* The spec of a claim. Takes (list ROOT VALUES). */}}
{{- define "quorate.claimSpec" -}}
{{- $global := (first .).Values.global }}
{{- $values := last . -}}
accessModes: {{ $values.accessModes | default (list "ReadWriteOnce") | toJson }}
resources: { requests: { storage: {{ $values.size | quote }} } }
{{- with $values.storageClass | default $global.storageClass | default $global.defaultStorageClass }}
storageClassName: {{ ternary "" . (eq . "-") | quote }}
{{- end }}
{{- with $values.selector }}
selector: {{ toJson . }}
{{- end }}
{{- end }}

{{/* Takes (list ROOT NAME PATH DEFAULTS). The default timeout of 1 s is too short for a busy node. */}}
{{- define "quorate.probe" -}}
{{- $root := first . }}
{{- $given := get $root.Values (index . 1) }}
{{- if $given.enabled }}
{{- $request := dict "path" (index . 2) "port" "http-admin" "scheme" (include "quorate.scheme" $root | upper) }}
{{- index . 1 }}: {{ merge (omit $given "enabled") (last .) (dict "httpGet" $request "timeoutSeconds" 5) | toJson }}
{{- end }}
{{- end }}
