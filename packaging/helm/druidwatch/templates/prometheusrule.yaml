{{- if .Values.prometheusRule.enabled -}}
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
{{ include "druidwatch.metadata" (dict "root" . "namespace" .Values.prometheusRule.namespace "labels" .Values.prometheusRule.labels) }}
{{- /* The Operator adds the label `prometheus` to alerts from rules. If the agents' alerts lack it, Alertmanager gets each alert twice. */}}
{{- $alerting := .Values.existingConfig.name | empty | ternary (get (.Values.config | default dict) "alerting") dict | default dict }}
{{- $hasLabel := hasKey ($alerting.external_labels | default dict) "prometheus" }}
{{- $wouldDouble := and $alerting.alertmanagers (not $hasLabel) (ne (.Values.prometheusRule.alerts | default "auto") "all") }}
{{- $onlyOfPrometheus := list "NoAgent" "AgentDown" "AgentStalled" "ClusterUnwatched" "RoundsMissed" "HistoryStopped" }}
{{- /* An agent that can't reach Alertmanager can't tell it so. */}}
{{- $kept := append $onlyOfPrometheus "NotificationsFailing" }}
{{- $groups := list }}
{{- range (.Files.Get "files/rules.yml" | fromYaml).groups }}
  {{- $rules := list }}
  {{- range .rules }}
    {{- /* As `druidwatch rules --rules.format=kubernetes`: an election without ZooKeeper takes up to 84 s. */}}
    {{- if and (eq (get . "for") "35s") (contains "Leader" .alert) }}{{ $_ := set . "for" "1m30s" }}{{ end }}
    {{- if or .record (not $wouldDouble) (has (get . "alert" | trimPrefix "DruidHa") $kept) }}{{ $rules = append $rules . }}{{ end }}
  {{- end }}
  {{- if $rules }}{{ $groups = append $groups (set . "rules" $rules) }}{{ end }}
{{- end }}
spec: {{- dict "groups" $groups | toYaml | nindent 2 }}
{{- end }}
