{{- if .Values.dashboards.enabled }}
{{- range $path, $_ := .Files.Glob "files/dashboards/*.json" }}
{{- $suffix := base $path | trimSuffix ".json" | print "dashboard-" }}
---
apiVersion: v1
kind: ConfigMap
{{ include "druidwatch.metadata" (merge (dict "root" $ "suffix" $suffix) $.Values.dashboards) }}
data:
  druidwatch-{{ base $path }}: | {{- $.Files.Get $path | nindent 4 }}
{{- end }}
{{- end }}
