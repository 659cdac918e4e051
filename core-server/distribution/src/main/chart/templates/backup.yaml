{{- include "quorate.readValues" . }}
{{- define "quorate.backupJob" -}}
{{- $urls := list }}
{{- range until (max 1 (min 3 .Values.replicaCount) | int) }}
  {{- $host := printf "%s-%d.%s" (include "quorate.fullname" $) . (include "quorate.domain" $) }}
  {{- $urls = append $urls (printf "%s://%s:%d" (include "quorate.scheme" $) $host (int $.Values.containerPorts.adminServer)) }}
{{- end -}}
backoffLimit: 10
template:
  metadata:
    labels: {{- include "quorate.selector" (list . "backup") | nindent 6 }}
  spec:
    restartPolicy: OnFailure
    automountServiceAccountToken: false
    {{- include "quorate.podFields" . | nindent 4 }}
    containers:
      - name: backup
        {{- include "quorate.containerFields" . | nindent 8 }}
        resources: { requests: { cpu: 50m, memory: 256Mi }, limits: { memory: 256Mi } }
        args: [quorate, backup, {{ join "," $urls | quote }}, /backups, --keep-days, "{{ int .Values.backup.keepDays }}"]
        env:
          - { name: QUORATE_TOKEN_FILE, value: /secrets/backup.token }
          {{- if include "quorate.tlsSecret" . }}
          - { name: QUORATE_TLS, value: /secrets/ca.crt }
          {{- end }}
        volumeMounts:
          - { name: backups, mountPath: /backups }
          - { name: secrets, mountPath: /secrets }
    volumes:
      - { name: backups, persistentVolumeClaim: { claimName: {{ include "quorate.backupClaim" . | quote }} } }
      - {{ include "quorate.secretsVolume" (list . (list "backup.token") (list "ca.crt")) | indent 8 | trim }}
{{- end }}

{{- $name := include "quorate.shortname" . }}
{{- if and .Values.backup.enabled (not .Values.restore.from) }}
{{- if not .Values.backup.existingClaim }}
---
apiVersion: v1
kind: PersistentVolumeClaim
{{ include "quorate.metadata" (dict "root" . "name" (include "quorate.backupClaim" .) "component" "backup" "annotations" (dict "helm.sh/resource-policy" "keep" "argocd.argoproj.io/sync-options" "Prune=false,Delete=false")) }}
spec: {{- include "quorate.claimSpec" (list . .Values.backup) | nindent 2 }}
{{- end }}
---
apiVersion: batch/v1
kind: CronJob
{{ include "quorate.metadata" (dict "root" . "name" (printf "%s-backup" $name) "component" "backup") }}
spec:
  schedule: {{ quote .Values.backup.schedule }}
  # A job that hangs must not block all later ones.
  concurrencyPolicy: Replace
  successfulJobsHistoryLimit: 1
  jobTemplate:
    spec: {{- include "quorate.backupJob" . | nindent 6 }}
---
# Takes a backup now and after each change of the job, so that a mistake shows at once. It also binds a
# volume that waits for its first consumer, for which "helm install --wait" would wait until the night.
apiVersion: batch/v1
kind: Job
{{ include "quorate.metadata" (dict "root" . "name" (printf "%s-backup-%s" $name (include "quorate.backupJob" . | sha256sum | trunc 6)) "component" "backup") }}
spec: {{- include "quorate.backupJob" . | nindent 2 }}
{{- end }}
