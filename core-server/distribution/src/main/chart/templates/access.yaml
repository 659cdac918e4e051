{{- include "quorate.readValues" . }}
{{- $name := include "quorate.fullname" . }}
{{- $namespace := include "quorate.namespace" . }}
{{- $account := include "quorate.account" . }}
{{- if not (include "quorate.existingAccount" .) }}
apiVersion: v1
kind: ServiceAccount
{{ include "quorate.metadata" (dict "root" . "name" $account "annotations" .Values.serviceAccount.annotations) }}
{{- end }}
---
# The servers read the number of replicas. An empty one also asks whether a stopped pod has a volume.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
{{ include "quorate.metadata" (dict "root" . "name" $name) }}
rules:
  - { apiGroups: [apps], resources: [statefulsets/scale], resourceNames: [{{ quote $name }}], verbs: [get] }
  - apiGroups: [""]
    resources: [persistentvolumeclaims]
    resourceNames: [{{ range $i := until 9 }}{{ if $i }}, {{ end }}data-{{ $name }}-{{ $i }}{{ end }}]
    verbs: [get]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
{{ include "quorate.metadata" (dict "root" . "name" $name) }}
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: Role, name: {{ quote $name }} }
subjects:
  - { kind: ServiceAccount, name: {{ quote $account }}, namespace: {{ quote $namespace }} }
{{- if not .Values.auth.existingSecret }}
{{- $secret := include "quorate.credentialsSecret" . }}
{{- $data := (lookup "v1" "Secret" $namespace $secret).data }}
{{- if not $data }}
  {{- $data = dict "peer.secret" (randAlphaNum 48 | b64enc) }}
  {{- $users := "" }}
  {{- range list "admin" "backup" "monitoring" }}
    {{- $token := randAlphaNum 48 }}
    {{- $_ := set $data (printf "%s.token" .) (b64enc $token) }}
    {{- $users = printf "%s%s token-sha256:%s\n" $users . (sha256sum $token) }}
  {{- end }}
  {{- $_ := set $data "users" (b64enc $users) }}
{{- end }}
---
apiVersion: v1
kind: Secret
{{ include "quorate.metadata" (dict "root" . "name" $secret) }}
# A tool without "lookup" draws new values each time. A restarted server could not join with them.
immutable: true
data: {{- toYaml $data | nindent 2 }}
{{- end }}
{{- with .Values.tls.certManager.issuerRef }}
---
apiVersion: cert-manager.io/v1
kind: Certificate
{{ include "quorate.metadata" (dict "root" $ "name" $name) }}
spec:
  secretName: {{ include "quorate.tlsSecret" $ }}
  issuerRef: {{ toJson . }}
  duration: {{ quote $.Values.tls.certManager.duration }}
  commonName: server
  subject: { organizationalUnits: [Quorate] }
  privateKey: { algorithm: ECDSA, size: 256, encoding: PKCS8 }
  usages: [digital signature, server auth, client auth]
  dnsNames:
    - localhost
    {{- range list $name (include "quorate.headless" $) (print "*." (include "quorate.headless" $)) }}
    - "{{ . }}"
    - "{{ . }}.{{ $namespace }}"
    - "{{ . }}.{{ $namespace }}.svc"
    - "{{ . }}.{{ $namespace }}.svc.{{ $.Values.clusterDomain }}"
    {{- end }}
{{- end }}
