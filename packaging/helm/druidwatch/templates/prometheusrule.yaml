{{- if .Values.prometheusRule.enabled -}}
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
{{ include "druidwatch.metadata" (dict "root" . "labels" .Values.prometheusRule.labels) }}
{{- /* As `druidwatch rules --rules.format=kubernetes`: an election without ZooKeeper takes up to 84 s. */}}
spec: {{- .Files.Get "files/rules.yml" | replace " for: 35s" " for: 1m30s" | nindent 2 }}
{{- end }}
