{{- if not .Values.existingConfig.name -}}
apiVersion: v1
kind: ConfigMap
{{ include "druidwatch.metadata" (dict "root" .) }}
data:
  druidwatch.yml: | {{- include "druidwatch.config" . | nindent 4 }}
{{- end }}
