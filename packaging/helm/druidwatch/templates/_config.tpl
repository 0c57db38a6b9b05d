{{/* The agent's file. What the user has written wins over what the chart adds. */}}
{{- define "druidwatch.config" -}}
{{- $added := dict }}
{{- if .Values.persistence.enabled }}
  {{- $_ := set $added "storage" (dict "path" "/var/lib/druidwatch") }}
{{- end }}
{{- $peers := list }}
{{- range until (int .Values.replicas) }}
  {{- $pod := printf "%s-%d" (include "druidwatch.name" $) . }}
  {{- $peers = append $peers (include "druidwatch.podUrl" (dict "root" $ "pod" $pod)) }}
{{- end }}
{{- if gt (len $peers) 1 }}
  {{- $_ := set $added "alerting" (dict "peers" $peers) }}
{{- end }}
{{- mergeOverwrite $added .Values.config | toYaml }}
{{- end }}
