{{- include "quorate.readValues" . }}
{{- /*
A restore is an installation of its own, without servers. An init container would restore again when
pod 0 loses its volume, and all pods would need the volume of the backups.
*/}}
{{- with .Values.restore.from }}
{{- $claim := printf "data-%s-0" (include "quorate.fullname" $) -}}
apiVersion: v1
kind: PersistentVolumeClaim
{{ include "quorate.metadata" (dict "root" $ "name" $claim "annotations" (merge (dict "helm.sh/resource-policy" "keep" "argocd.argoproj.io/sync-options" "Prune=false,Delete=false") $.Values.persistence.annotations)) }}
spec: {{- include "quorate.claimSpec" (list $ $.Values.persistence) | nindent 2 }}
---
apiVersion: batch/v1
kind: Job
{{ include "quorate.metadata" (dict "root" $ "name" (printf "%s-restore" (include "quorate.shortname" $)) "component" "restore") }}
spec:
  backoffLimit: 0
  template:
    metadata:
      labels: {{- include "quorate.selector" (list $ "restore") | nindent 8 }}
    spec:
      restartPolicy: Never
      automountServiceAccountToken: false
      {{- include "quorate.podFields" $ | nindent 6 }}
      containers:
        - name: restore
          {{- include "quorate.containerFields" $ | nindent 10 }}
          resources: {{ include "quorate.resources" $ }}
          args: [quorate, restore, "/backups/{{ if ne . "latest" }}{{ . }}{{ end }}", --data-dir, /data/quorate]
          volumeMounts:
            - { name: backups, mountPath: /backups, readOnly: true }
            - { name: data, mountPath: /data }
      volumes:
        - name: backups
          persistentVolumeClaim: { claimName: {{ $.Values.restore.existingClaim | default (include "quorate.backupClaim" $) | quote }} }
        - { name: data, persistentVolumeClaim: { claimName: {{ $claim }} } }
{{- end }}
