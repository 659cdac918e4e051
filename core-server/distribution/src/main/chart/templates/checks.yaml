{{- include "quorate.readValues" . }}
{{- /* Refuses values that would fail later, or silently. */}}
{{- $name := include "quorate.fullname" . }}
{{- $namespace := include "quorate.namespace" . }}
{{- $see := "See docs/operations/kubernetes.md." }}

{{- if gt (len $name) 52 }}
  {{- fail (printf "The name %s has more than 52 characters, so Kubernetes could not create its pods. Set fullnameOverride." $name) }}
{{- end }}
{{- if not (or .Values.allowAnonymousLogin .Values.auth.required) }}
  {{- fail (printf "allowAnonymousLogin=false needs auth.required. %s" $see) }}
{{- end }}
{{- $persistence := .Values.persistence }}
{{- if and $persistence.enabled (or $persistence.existingClaim $persistence.dataLogDir.existingClaim) (gt .Values.replicaCount 1) }}
  {{- fail (printf "An existingClaim in persistence needs replicaCount=1, found %d. Servers cannot share a volume." .Values.replicaCount) }}
{{- end }}
{{- if and .Values.networkPolicy.enabled (not .Values.networkPolicy.allowExternalEgress) (not .Values.networkPolicy.extraEgress) }}
  {{- fail "networkPolicy.allowExternalEgress=false needs a rule for the Kubernetes API in networkPolicy.extraEgress. The servers read the number of replicas there." }}
{{- end }}
{{- if and .Values.ingress.enabled (not .Values.ingress.hostname) }}
  {{- fail "ingress.enabled needs ingress.hostname." }}
{{- end }}
{{- $ports := values .Values.containerPorts }}
{{- if ne (len $ports) (len (uniq $ports)) }}
  {{- include "quorate.wrongValue" (list "containerPorts" "different ports" .Values.containerPorts) }}
{{- end }}
{{- if and .Values.metrics.enabled (eq .Values.metrics.service.port .Values.containerPorts.adminServer) }}
  {{- include "quorate.wrongValue" (list "metrics.service.port" "another port than containerPorts.adminServer" .Values.metrics.service.port) }}
{{- end }}
{{- $node := .Values.nodeAffinityPreset }}
{{- if and $node.type (not .Values.affinity) (not (and $node.key $node.values)) }}
  {{- fail "nodeAffinityPreset.type needs nodeAffinityPreset.key and nodeAffinityPreset.values." }}
{{- end }}
{{- range $setting, $value := .Values.settings }}
  {{- if regexMatch "[\r\n]" (print $setting $value) }}{{ include "quorate.wrongValue" (list (print "settings." $setting) "one line" $value) }}{{ end }}
{{- end }}
{{- if and .Values.tls.existingSecret .Values.tls.certManager.issuerRef }}
  {{- fail "Expected either tls.existingSecret or tls.certManager.issuerRef, found both." }}
{{- end }}
{{- range list "server.id" "ensemble.servers" "data.dir" "client.port" "peer.port" "admin.port" "admin.tls" "zookeeper.client.addresses" }}
  {{- if hasKey $.Values.settings . }}
    {{- fail (printf "settings: the chart needs its own value of %s." .) }}
  {{- end }}
{{- end }}

{{- /* An upgrade from another chart would change the services first, and then fail at the StatefulSet. */}}
{{- $existing := lookup "apps/v1" "StatefulSet" $namespace $name }}
{{- if and $existing (ne (dig "spec" "selector" "matchLabels" "app.kubernetes.io/component" "" $existing) "server") }}
  {{- fail (printf "The StatefulSet %s comes from another chart. Delete it first; its volumes stay. %s" $name $see) }}
{{- end }}

{{- /* A restarted pod could not join the others, and the rollout would stop there. */}}
{{- with dig "metadata" "annotations" "quorate.io/first-server" "" $existing }}
  {{- if ne . (include "quorate.firstServer" $) }}
    {{- fail (printf "Ids and addresses cannot change: the first server is %s, not %s." . (include "quorate.firstServer" $)) }}
  {{- end }}
{{- end }}
{{- with dig "metadata" "annotations" "quorate.io/secrets" "" $existing }}
  {{- if and (ne . (include "quorate.secrets" $)) (or $existing.spec.replicas $existing.status.replicas) }}
    {{- fail (printf "The running servers use %s, and could not connect to one with %s. First upgrade with only replicaCount=0, and wait until the pods are gone. %s" . (include "quorate.secrets" $) $see) }}
  {{- end }}
{{- end }}

{{- /* The servers would not see the newest writes of ZooKeeper. */}}
{{- if and $persistence.enabled (not $existing) (not .Values.restore.from) }}
  {{- range $claim, $value := dict "data-log" (.Values.dataLogDir | default $persistence.dataLogDir.existingClaim) "datalog" $persistence.datalog.size }}
    {{- if and (not $value) (lookup "v1" "PersistentVolumeClaim" $namespace (printf "%s-%s-0" $claim $name)) }}
      {{- fail (printf "The claim %s-%s-0 may contain the log of ZooKeeper. Set %s as before, or delete the claim." $claim $name (ternary "dataLogDir" "persistence.datalog.size" (eq $claim "data-log"))) }}
    {{- end }}
  {{- end }}
{{- end }}

{{- /* The servers would found an empty ensemble. */}}
{{- $restore := lookup "batch/v1" "Job" $namespace (printf "%s-restore" (include "quorate.shortname" .)) }}
{{- if and $restore (le .Release.Revision 2) (not (dig "status" "succeeded" 0 $restore)) }}
  {{- fail (printf "The job %s has not completed. Wait for it, or read its log and uninstall." $restore.metadata.name) }}
{{- end }}

{{- if .Values.restore.from }}
  {{- if .Release.IsUpgrade }}
    {{- fail (printf "restore.from works only with helm install. To start the restored servers, set it to an empty text. %s" $see) }}
  {{- end }}
  {{- if or (not $persistence.enabled) $persistence.existingClaim }}
    {{- fail "restore.from needs persistence.enabled, and no persistence.existingClaim." }}
  {{- end }}
  {{- range until 9 }}
    {{- if lookup "v1" "PersistentVolumeClaim" $namespace (printf "data-%s-%d" $name .) }}
      {{- fail (printf "The claim data-%s-%d belongs to the old ensemble. Delete the claims of all its servers before you restore." $name .) }}
    {{- end }}
  {{- end }}
{{- end }}

{{- $lacking := list }}
{{- if not (include "quorate.tlsSecret" .) }}{{ $lacking = append $lacking "TLS (tls.existingSecret)" }}{{ end }}
{{- if not .Values.auth.required }}{{ $lacking = append $lacking "logins (auth.required)" }}{{ end }}
{{- if not .DecidesBackup }}{{ $lacking = append $lacking "a decision about backups (backup.enabled)" }}{{ end }}
{{- if and $lacking (not .Values.insecure) }}
  {{- fail (printf "The values lack %s. Use the values of 'quorate init --kubernetes', or set insecure=true to go without. %s" (join ", " $lacking) $see) }}
{{- end }}
