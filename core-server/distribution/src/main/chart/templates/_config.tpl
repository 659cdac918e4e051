{{/* The configuration file. It does not depend on the number of replicas, so scaling restarts no pod. */}}
{{- define "quorate.config" -}}
{{- $values := .Values }}
{{- $all := dict
  "client.port" $values.containerPorts.client
  "admin.port" $values.containerPorts.adminServer
  "peer.secret.file" "/secrets/peer.secret"
  "auth.required" $values.auth.required
  "auth.users.file" "/secrets/users"
  "auth.admins" "user:admin"
  "auth.operators" "user:backup"
  "zookeeper.words" $values.fourlwCommandsWhitelist }}
{{- if include "quorate.tlsSecret" . }}
  {{- $all = merge $all (dict "tls.certificate" "/secrets/tls.crt" "tls.key" "/secrets/tls.key" "tls.trust" "/secrets/ca.crt") }}
{{- end }}
{{- if not (and (include "quorate.tlsSecret" .) $values.auth.required) }}
  {{- $_ := set $all "insecure" true }}
{{- end }}
{{- /* Without viewers, a server with plain text shows its metrics to everybody. */}}
{{- if or $values.auth.required (include "quorate.tlsSecret" .) $values.ingress.enabled (hasKey $values.settings "auth.viewers") }}
  {{- $_ := set $all "auth.viewers" "user:monitoring" }}
{{- end }}
{{- if $values.metrics.enabled }}
  {{- $all = merge $all (dict "zookeeper.metrics.bind" "0.0.0.0" "zookeeper.metrics.port" $values.containerPorts.metrics) }}
{{- end }}
{{- if include "quorate.dnsPort" . }}{{ $_ := set $all "dns.bind" "0.0.0.0" }}{{ end }}

{{- /* Values of Bitnami's chart. */}}
{{- with int $values.tickTime }}
  {{- $_ := set $all "session.timeout.min" (printf "%dms" (max 3000 (mul . 2))) }}
  {{- $_ := set $all "session.timeout.max" (printf "%dms" (max 3000 (mul . 20))) }}
{{- end }}
{{- with max 0 $values.maxSessionTimeout }}{{ $_ := set $all "session.timeout.max" (printf "%dms" .) }}{{ end }}
{{- with $values.snapCount }}{{ $_ := set $all "snapshot.every.commands" . }}{{ end }}
{{- with $values.autopurge.snapRetainCount }}{{ $_ := set $all "snapshots.kept" (min 100 .) }}{{ end }}
{{- if hasKey $values "maxClientCnxns" }}
  {{- $_ := set $all "client.connections.per.address.max" ($values.maxClientCnxns | default 1000000 | min 1000000) }}
{{- end }}

{{- /* The chart needs its own users, so further identities are added to them. */}}
{{- range $name, $value := $values.settings }}
  {{- $isRole := has $name (list "auth.admins" "auth.operators" "auth.viewers") }}
  {{- $_ := set $all $name (ternary (printf "%v; %v" (get $all $name) $value) $value $isRole) }}
{{- end }}
{{- /* NAME.NAMESPACE is left out, because namespaces such as shop or cloud are public domains too. */}}
{{- $hosts := printf "*.%s, *.svc.%s" (include "quorate.headless" .) $values.clusterDomain }}
{{- $_ := set $all "http.hosts" (join ", " (compact (list $hosts (ternary $values.ingress.hostname "" $values.ingress.enabled) (get $all "http.hosts")))) }}
{{- range $name, $value := $all }}
{{ $name }} = {{ if kindIs "bool" $value }}{{ ternary "on" "off" $value }}{{ else }}{{ $value }}{{ end }}
{{- end }}
{{- end }}

{{/* Empty if DNS is off. */}}
{{- define "quorate.dnsPort" -}}
{{- with get .Values.settings "dns.port" | int }}{{ . }}{{ end }}
{{- end }}
