{{/*
Replaces .Values with a copy in which each value of files/value-rules.yaml exists and has its type.
Every template calls this first. It also sets .Unused, the values without effect, and .Warnings.
A schema could only refuse "3" or null, and could not explain a refusal.
*/}}
{{- define "quorate.readValues" -}}
{{- if not (hasKey . "Unused") }}
  {{- $_ := set . "Unused" list }}
  {{- $_ = set . "Warnings" list }}
  {{- $file := .Files.Get "files/value-rules.yaml" | fromYaml }}
  {{- $given := toJson .Values | fromJson }}
  {{- $backup := dict }}
  {{- include "quorate.findValue" (list $given "backup.enabled" $backup) }}
  {{- $_ = set . "DecidesBackup" (not (include "quorate.isEmpty" (list $backup.value))) }}
  {{- $others := dict }}
  {{- range $path, $names := $file.otherNames }}
    {{- range $names }}
      {{- $found := dict }}
      {{- include "quorate.findValue" (list $given . $found) }}
      {{- if and $found.section (not (kindIs "map" $found.value)) }}
        {{- $_ := unset $found.section (splitList "." . | last) }}
        {{- if not (include "quorate.isEmpty" (list $found.value)) }}{{ $_ := set $others $path $found.value }}{{ end }}
      {{- end }}
    {{- end }}
  {{- end }}
  {{- $read := dict }}
  {{- include "quorate.readSection" (list (dict "root" . "others" $others) "" $file.rules $given $read) }}
  {{- $_ = set . "Values" $read }}
  {{- include "quorate.adaptValues" . }}
{{- end }}
{{- end }}

{{/* Takes (list VALUES PATH RESULT), and sets "value" and "section" of the result if the path exists. */}}
{{- define "quorate.findValue" -}}
{{- $at := dict "value" (first .) }}
{{- range splitList "." (index . 1) }}
  {{- if and (kindIs "map" $at.value) (hasKey $at.value .) }}
    {{- $at = dict "section" $at.value "value" (get $at.value .) }}
  {{- else }}
    {{- $at = dict }}
  {{- end }}
{{- end }}
{{- range $key, $value := $at }}{{ $_ := set (last $) $key $value }}{{ end }}
{{- end }}

{{/* Takes (list PATH EXPECTED VALUE). */}}
{{- define "quorate.wrongValue" -}}
{{- fail (printf "%s: expected %s, found %s." (first .) (index . 1) (toJson (last .) | abbrev 200)) }}
{{- end }}

{{/* Takes (list VALUE). Unlike in a condition of Helm, 0 and false are not empty. */}}
{{- define "quorate.isEmpty" -}}
{{- if has (toJson (first .)) (list "null" "\"\"" "{}" "[]") }}yes{{ end }}
{{- end }}

{{/* Not empty if a value asks for something. A section with "enabled" asks only if that is true. */}}
{{- define "quorate.isSet" -}}
{{- $value := first . }}
{{- if not (kindIs "map" $value) }}
  {{- if and $value (not (has (toString $value | lower) (list "false" "no" "off"))) }}yes{{ end }}
{{- else if hasKey $value "enabled" }}
  {{- include "quorate.isSet" (list $value.enabled) }}
{{- else }}
  {{- range $value }}{{ include "quorate.isSet" (list .) }}{{ end }}
{{- end }}
{{- end }}

{{/* Takes (list PATH). */}}
{{- define "quorate.unsafeValue" -}}
{{- fail (printf "%s: the chart has no such value, and it may be unsafe to ignore it. See docs/operations/kubernetes.md." (first .)) }}
{{- end }}

{{/* Refuses an unknown value, or a part of it, that may ask for protection by being false. Takes (list PATH VALUE). */}}
{{- define "quorate.refusePermissions" -}}
{{- $path := first . }}
{{- $value := last . }}
{{- if kindIs "map" $value }}
  {{- range $key, $each := $value }}{{ include "quorate.refusePermissions" (list (print $path "." $key) $each) }}{{ end }}
{{- else if and (regexMatch "(?i)allow|anonym|insecure|disable" $path) (not (include "quorate.isEmpty" (list $value))) }}
  {{- include "quorate.unsafeValue" (list $path) }}
{{- end }}
{{- end }}

{{/* Takes (list CONTEXT PREFIX RULES GIVEN RESULT). */}}
{{- define "quorate.readSection" -}}
{{- $context := first . }}
{{- $prefix := index . 1 }}
{{- $rules := index . 2 }}
{{- $given := index . 3 }}
{{- $result := last . }}
{{- range $key := concat (keys $rules) (keys $given) | uniq | sortAlpha }}
  {{- $path := print $prefix $key }}
  {{- $rule := index $rules $key | default (index $rules "*") }}
  {{- $value := index $given $key }}
  {{- if not (or (hasKey $rules $key) (deepEqual $rule (list "quiet"))) }}
    {{- include "quorate.refusePermissions" (list $path $value) }}
  {{- end }}
  {{- if kindIs "map" $rule }}
    {{- $section := dict }}
    {{- include "quorate.readValue" (list $context.root $path (list "section") $value $section) }}
    {{- $_ := set $result $key dict }}
    {{- include "quorate.readSection" (list $context (print $path ".") $rule $section.value (get $result $key)) }}
  {{- else if not $rule }}
    {{- if not (include "quorate.isSet" (list $value)) }}
    {{- else if regexMatch "(?i)^(auth|tls|ssl|sasl|jaas|kerberos|security|acl|persist|storage$|backup|network)" $key }}
      {{- include "quorate.unsafeValue" (list $path) }}
    {{- else }}
      {{- $_ := set $context.root "Unused" (append $context.root.Unused $path) }}
    {{- end }}
  {{- else if eq (first $rule) "refused" }}
    {{- if and (include "quorate.isSet" (list $value)) (not (has $value (slice $rule 2))) }}
      {{- fail (printf "%s is not supported. %s. See docs/operations/kubernetes.md." $path (index $rule 1)) }}
    {{- end }}
  {{- else if ne (first $rule) "quiet" }}
    {{- $read := dict }}
    {{- include "quorate.readValue" (list $context.root $path $rule $value $read) }}
    {{- if hasKey $context.others $path }}
      {{- $default := dict }}
      {{- include "quorate.readValue" (list $context.root $path $rule "" $default) }}
      {{- if deepEqual $read $default }}
        {{- include "quorate.readValue" (list $context.root $path $rule (get $context.others $path) $read) }}
      {{- end }}
    {{- end }}
    {{- if not (kindIs "invalid" $read.value) }}{{ $_ := set $result $key $read.value }}{{ end }}
  {{- end }}
{{- end }}
{{- end }}

{{/* Takes (list ROOT PATH RULE VALUE RESULT), and sets "value" of the result. */}}
{{- define "quorate.readValue" -}}
{{- $path := index . 1 }}
{{- $rule := index . 2 }}
{{- $type := first $rule }}
{{- $result := last . }}
{{- $_ := set $result "value" (index . 3) }}
{{- if and (ne $type "section") (ne $path "settings") (contains "{{" (toJson $result.value)) }}
  {{- include "quorate.expand" (list (first .) $path $result "value") }}
{{- end }}
{{- $value := $result.value }}
{{- $isList := has $type (list "list" "mappings") }}
{{- $isMapping := has $type (list "section" "mapping" "labels") }}
{{- /* Only JSON prints a large number without an exponent. */}}
{{- $text := ternary (toString $value) (toJson $value) (kindIs "string" $value) | trim }}

{{- if and (eq $type "choice") (kindIs "string" $value) (has $value (rest $rule)) }}
{{- else if has $text (list "" "null" "{}" "[]") }}
  {{- if gt (len $rule) 1 }}{{ $value = index $rule 1 }}{{ else }}{{ $value = ternary list dict $isList }}{{ end }}
  {{- if kindIs "map" $value }}{{ $value = deepCopy $value }}{{ else if kindIs "float64" $value }}{{ $value = int $value }}{{ end }}
{{- else if $isMapping }}
  {{- /* Bitnami's chart also takes YAML in a text. "fromYaml" would drop a second document. */}}
  {{- if and (kindIs "string" $value) (not (regexMatch "\\n---\\s" $text)) (not (hasKey (fromYaml $text) "Error")) }}{{ $value = fromYaml $text }}{{ end }}
  {{- if not (kindIs "map" $value) }}{{ include "quorate.wrongValue" (list $path "a mapping" $value) }}{{ end }}
  {{- if eq $type "labels" }}
    {{- range $key, $each := $value }}
      {{- if kindIs "invalid" $each }}
        {{- $_ := unset $value $key }}
      {{- else if has (kindOf $each) (list "map" "slice") }}
        {{- include "quorate.wrongValue" (list (print $path "." $key) "a text" $each) }}
      {{- else if not (kindIs "string" $each) }}
        {{- $_ := set $value $key (ternary (ternary "on" "off" (eq (toJson $each) "true")) (toJson $each) (and (eq $path "settings") (kindIs "bool" $each))) }}
      {{- end }}
    {{- end }}
  {{- end }}
{{- else if $isList }}
  {{- if and (kindIs "string" $value) (regexMatch "^[-\\[]" $text) }}{{ $value = (fromYaml (print "items:\n" (indent 1 $value))).items | default $value }}{{ end }}
  {{- if not (kindIs "slice" $value) }}{{ $value = list $value }}{{ end }}
  {{- $items := list }}
  {{- range without $value nil "" }}
    {{- if or (eq $type "list") (kindIs "map" .) }}
      {{- $items = append $items . }}
    {{- else }}
      {{- range regexSplit "(?m)^---(\\s|$)" (toString .) -1 }}
        {{- $document := fromYaml . }}
        {{- if hasKey $document "Error" }}{{ include "quorate.wrongValue" (list $path "a list of mappings" $result.value) }}{{ end }}
        {{- if $document }}{{ $items = append $items $document }}{{ end }}
      {{- end }}
    {{- end }}
  {{- end }}
  {{- $value = $items }}
{{- else if eq $type "switch" }}
  {{- if not (regexMatch "^(?i)(true|yes|on|1|false|no|off|0)$" $text) }}{{ include "quorate.wrongValue" (list $path "true or false" $value) }}{{ end }}
  {{- $value = regexMatch "^(?i)(true|yes|on|1)$" $text }}
{{- else if eq $type "number" }}
  {{- $min := index $rule 2 | int64 }}
  {{- $max := index $rule 3 | int64 }}
  {{- if not (and (regexMatch "^-?[0-9]{1,18}$" $text) (ge (atoi $text) $min) (le (atoi $text) $max)) }}
    {{- include "quorate.wrongValue" (list $path (printf "a whole number from %d to %d" $min $max) $value) }}
  {{- end }}
  {{- $value = atoi $text }}
{{- else if eq $type "choice" }}
  {{- $matches := list }}
  {{- range rest $rule }}{{ if eq (lower .) (lower $text) }}{{ $matches = list . }}{{ end }}{{ end }}
  {{- if not $matches }}{{ include "quorate.wrongValue" (list $path (print "one of " (rest $rule | compact | join ", ")) $value) }}{{ end }}
  {{- $value = first $matches }}
{{- else }}
  {{- if has (kindOf $value) (list "map" "slice") }}{{ include "quorate.wrongValue" (list $path "a text" $value) }}{{ end }}
  {{- if and (gt (len $rule) 2) (not (regexMatch (index $rule 2) $text)) }}{{ include "quorate.wrongValue" (list $path (last $rule) $value) }}{{ end }}
  {{- $value = regexReplaceAll "\\s+" $text " " }}
{{- end }}
{{- $_ = set $result "value" $value }}
{{- end }}

{{/*
Replaces the expressions in the texts of a value, as Bitnami's chart does. "tpl" would fail without
an explanation at the functions of that chart. Takes (list ROOT PATH SECTION KEY).
*/}}
{{- define "quorate.expand" -}}
{{- $root := first . }}
{{- $path := index . 1 }}
{{- $value := index (index . 2) (last .) }}
{{- if kindIs "map" $value }}
  {{- range keys $value }}{{ include "quorate.expand" (list $root $path $value .) }}{{ end }}
{{- else if kindIs "slice" $value }}
  {{- $items := list }}
  {{- range $value }}
    {{- $item := dict "value" . }}
    {{- include "quorate.expand" (list $root $path $item "value") }}
    {{- $items = append $items $item.value }}
  {{- end }}
  {{- $value = $items }}
{{- else if kindIs "string" $value }}
  {{- $pattern := "(?s)\\{\\{-?\\s*(`[^`]*`|\"[^\"]*\"|.*?)\\s*-?\\}\\}" }}
  {{- $parts := regexSplit $pattern $value -1 }}
  {{- $expressions := regexFindAll $pattern $value -1 }}
  {{- $value = first $parts }}
  {{- range $i, $whole := $expressions }}
    {{- $expression := regexReplaceAll $pattern $whole "${1}" | trimPrefix "$" }}
    {{- $found := dict }}
    {{- if regexMatch "^(`[^`]*`|\"[^\"]*\")$" $expression }}
      {{- $found = dict "value" (substr 1 (sub (len $expression) 1 | int) $expression) }}
    {{- else if regexMatch "^(include|template) \"(common.names|zookeeper).(fullname|namespace)\" [.$]$" $expression }}
      {{- $names := dict "Chart" $root.Chart "Release" $root.Release "Values" dict }}
      {{- range list "nameOverride" "fullnameOverride" "namespaceOverride" }}
        {{- $_ := set $names.Values . (index $root.Values . | default "" | toString) }}
      {{- end }}
      {{- $found = dict "value" (include (ternary "quorate.fullname" "quorate.namespace" (contains "fullname" $expression)) $names) }}
    {{- else if regexMatch "^(\\.\\w+)+$" $expression }}
      {{- include "quorate.findValue" (list (pick $root "Values" "Release" | toJson | fromJson) (trimPrefix "." $expression) $found) }}
    {{- end }}
    {{- if has (kindOf $found.value) (list "invalid" "map" "slice") }}
      {{- fail (printf "%s: the chart cannot evaluate %s. Write its result, or keep it as it is with {{`%s`}}." $path $whole $whole) }}
    {{- end }}
    {{- $value = print $value (ternary (toString $found.value) (toJson $found.value) (kindIs "string" $found.value)) (index $parts (add1 $i)) }}
  {{- end }}
{{- end }}
{{- $_ := set (index . 2) (last .) $value }}
{{- end }}

{{/* Takes (list ROOT TEXT). */}}
{{- define "quorate.warn" -}}
{{- $_ := set (first .) "Warnings" (append (first .).Warnings (last .)) }}
{{- end }}

{{/* Changes the values that are meant for ZooKeeper. */}}
{{- define "quorate.adaptValues" -}}
{{- $values := .Values }}
{{- $unused := .Unused }}

{{- $image := $values.image }}
{{- if and (regexMatch "(^|[/-])zookeeper$" $image.repository) (not (contains "quorate" $image.repository)) }}
  {{- include "quorate.warn" (list . (printf "%s is an image of ZooKeeper, so the pods use the image quorate instead. Set image.repository." $image.repository)) }}
  {{- $image = merge (dict "repository" "quorate") (pick $image "pullPolicy" "pullSecrets") }}
  {{- $_ := set $values "image" $image }}
{{- else if regexMatch "^3\\.[4-9]\\.[0-9]+($|-)" $image.tag }}
  {{- $unused = append $unused "image.tag" }}
  {{- $_ := set $image "tag" "" }}
{{- end }}
{{- if and (eq (toString $image.registry) "docker.io") (regexMatch "^(localhost|[^/]*[.:][^/]*)/" $image.repository) }}
  {{- $_ := set $image "registry" "" }}
{{- end }}

{{- $variables := list }}
{{- range $values.extraEnvVars }}
  {{- if not .name }}{{ include "quorate.wrongValue" (list "extraEnvVars" "a name in each entry" (keys . | sortAlpha)) }}{{ end }}
  {{- $name := toString .name }}
  {{- $isOn := include "quorate.isSet" (list (pick . "value" "valueFrom")) }}
  {{- if or (and $isOn (regexMatch "^ZOO_(SERVERS|ENABLE_(QUORUM_)?AUTH|TLS_.*ENABLE|CFG_.*)$" $name)) (and (eq $name "ALLOW_ANONYMOUS_LOGIN") (not $isOn)) }}
    {{- fail (printf "extraEnvVars: %s is not supported. Use settings, auth.required and tls.existingSecret." $name) }}
  {{- else if and (regexMatch "^ZOO(KEEPER)?_" $name) (not (regexMatch "^ZOO_DATA_(LOG_)?DIR$" $name)) }}
    {{- $unused = append $unused (print "extraEnvVars." $name) }}
  {{- else }}
    {{- /* Kubernetes takes only a text. */}}
    {{- if has (kindOf .value) (list "map" "slice") }}{{ include "quorate.wrongValue" (list (print "extraEnvVars." $name) "a text" .value) }}{{ end }}
    {{- if not (has (kindOf .value) (list "string" "invalid")) }}{{ $_ := set . "value" (toJson .value) }}{{ end }}
    {{- $variables = append $variables (set . "name" $name) }}
  {{- end }}
{{- end }}
{{- $_ := set $values "extraEnvVars" $variables }}

{{- /* Other properties may protect something, or change the answers to clients. */}}
{{- range regexFindAll "-Dzookeeper\\.[^= ]*" $values.jvmFlags -1 }}
  {{- if not (regexMatch "(?i)\\.(electionPortBindRetry|forceSync|snapshot\\.|fsync\\.|admin\\.enableServer|jmx\\.|log\\.|root\\.logger|preAllocSize|globalOutstandingLimit|commitProcessor\\.|nio\\.|serverCnxnFactory|cnxTimeout|leaderServes|extendedTypesEnabled)" .) }}
    {{- fail (printf "jvmFlags: %s has no effect here. Use settings instead." .) }}
  {{- end }}
  {{- $unused = append $unused . }}
{{- end }}

{{- /* Older versions of Bitnami's chart have one context. */}}
{{- range $key, $value := $values.securityContext }}
  {{- if include "quorate.isEmpty" (list $value) }}
  {{- else if regexMatch "^(enabled|runAs(User|Group)|fsGroup.*|supplementalGroups.*|sysctls|seLinuxChangePolicy)$" $key }}
    {{- $_ := set $values.podSecurityContext $key $value }}
  {{- else }}
    {{- $_ := merge $values.containerSecurityContext (dict $key $value) }}
  {{- end }}
{{- end }}
{{- $openShift := $values.global.compatibility.openshift.adaptSecurityContext }}
{{- $choosesIds := or (eq $openShift "force") (and (eq $openShift "auto") (.Capabilities.APIVersions.Has "security.openshift.io/v1")) }}
{{- range list "podSecurityContext" "containerSecurityContext" }}
  {{- $context := get $values . }}
  {{- $enabled := dict }}
  {{- include "quorate.readValue" (list $ (print . ".enabled") (list "switch" true) $context.enabled $enabled) }}
  {{- range $key, $value := $context }}
    {{- if or (include "quorate.isEmpty" (list $value)) (and $choosesIds (has $key (list "runAsUser" "runAsGroup" "fsGroup"))) }}
      {{- $_ := unset $context $key }}
    {{- else if regexMatch "^(runAs(User|Group)|fsGroup)$" $key }}
      {{- $_ := set $context $key (int64 $value) }}
      {{- if not (regexMatch "^\"?[0-9]+\"?$" (toJson $value)) }}{{ include "quorate.wrongValue" (list $key "a number" $value) }}{{ end }}
    {{- end }}
  {{- end }}
  {{- $_ := set $values . (ternary (omit $context "enabled") dict $enabled.value) }}
{{- end }}

{{- /* Without it, the liveness probe would end a server that reads its data or waits for the others. */}}
{{- $startup := $values.startupProbe }}
{{- if not $startup.enabled }}{{ $startup = dict "enabled" $values.livenessProbe.enabled }}{{ end }}
{{- $period := $startup.periodSeconds | default 2 | int }}
{{- $_ = set $startup "periodSeconds" $period }}
{{- $_ = set $startup "failureThreshold" (max $startup.failureThreshold (div 3600 $period) 1) }}
{{- $_ = set $values "startupProbe" $startup }}

{{- if not (and $values.automountServiceAccountToken $values.serviceAccount.automountServiceAccountToken) }}
  {{- include "quorate.warn" (list . "The servers mount the token of their service account, because they must read the number of replicas.") }}
{{- end }}
{{- $_ = set . "Unused" $unused }}
{{- end }}
