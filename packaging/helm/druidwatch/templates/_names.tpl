{{/* Short enough for the endings that the chart and a StatefulSet add. */}}
{{- define "druidwatch.name" -}}
{{- $name := contains "druidwatch" .Release.Name | ternary .Release.Name (print .Release.Name "-druidwatch") -}}
{{ .Values.fullnameOverride | default $name | trunc 52 | trimSuffix "-" }}
{{- end }}

{{- define "druidwatch.namespace" -}}
{{ .Values.namespaceOverride | default .Release.Namespace }}
{{- end }}

{{- define "druidwatch.serviceAccount" -}}
{{ .Values.serviceAccount.name | default (.Values.serviceAccount.create | ternary (include "druidwatch.name" .) "default") }}
{{- end }}

{{- define "druidwatch.releaseSelector" -}}
app.kubernetes.io/name: druidwatch
app.kubernetes.io/instance: {{ .Release.Name | quote }}
{{- end }}

{{/* Leaves out the pods of the hooks. */}}
{{- define "druidwatch.agentSelector" -}}
{{ include "druidwatch.releaseSelector" . }}
app.kubernetes.io/component: agent
{{- end }}

{{/* Takes root, and optionally suffix, namespace, labels and annotations. */}}
{{- define "druidwatch.metadata" -}}
{{- $own := include "druidwatch.releaseSelector" .root | fromYaml -}}
metadata:
  name: {{ include "druidwatch.name" .root }}{{ with .suffix }}-{{ . }}{{ end }}
  namespace: {{ .namespace | default (include "druidwatch.namespace" .root) | quote }}
  labels: {{- merge $own (.labels | default dict) .root.Values.commonLabels | toYaml | nindent 4 }}
  {{- with .annotations }}
  annotations: {{- toYaml . | nindent 4 }}
  {{- end }}
{{- end }}

{{/* An agent's address in the cluster. Takes root and pod. */}}
{{- define "druidwatch.podUrl" -}}
{{ .root.Values.web.scheme }}://{{ .pod }}.{{ include "druidwatch.name" .root }}-agents.{{ include "druidwatch.namespace" .root }}.svc:19105
{{- end }}

{{/* It is also the agent's name, so each pod needs its own. */}}
{{- define "druidwatch.externalUrl" -}}
{{- if .Values.web.externalUrl -}}
{{ .Values.web.externalUrl }}
{{- else if .Values.ingress.enabled -}}
http{{ if .Values.ingress.tlsSecretName }}s{{ end }}://$(POD_NAME).{{ .Values.ingress.domain }}
{{- else -}}
{{ include "druidwatch.podUrl" (dict "root" . "pod" "$(POD_NAME)") }}
{{- end }}
{{- end }}
