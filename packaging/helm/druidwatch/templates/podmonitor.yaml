{{- if .Values.podMonitor.enabled }}
{{- /* The label `node` is a node of Druid, not the worker. */}}
{{- $relabelings := append (.Values.podMonitor.endpoint.relabelings | default list) (dict "action" "labeldrop" "regex" "node") }}
{{- $own := dict "port" "http" "scheme" .Values.web.scheme "honorLabels" true "relabelings" $relabelings -}}
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
{{ include "druidwatch.metadata" (dict "root" . "labels" .Values.podMonitor.labels) }}
spec:
  jobLabel: app.kubernetes.io/name
  selector:
    matchLabels: {{- include "druidwatch.agentSelector" . | nindent 6 }}
  podMetricsEndpoints: {{- merge $own .Values.podMonitor.endpoint | list | toYaml | nindent 4 }}
{{- end }}
