{{- include "quorate.readValues" . }}
{{- range .Values.extraDeploy }}
---
{{ toYaml . }}
{{- end }}
