{{- if .Values.prometheusRule.enabled -}}
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
{{ include "druidwatch.metadata" (dict "root" . "namespace" .Values.prometheusRule.namespace "labels" .Values.prometheusRule.labels) }}
{{- /* As `druidwatch rules --rules.format=kubernetes`: an election without ZooKeeper takes up to 84 s. */}}
{{- $file := .Files.Get "files/rules.yml" | fromYaml }}
{{- range $file.groups }}
  {{- range .rules }}
    {{- if and (eq (get . "for") "35s") (contains "Leader" .alert) }}{{ $_ := set . "for" "1m30s" }}{{ end }}
  {{- end }}
{{- end }}
spec: {{- toYaml $file | nindent 2 }}
{{- end }}
