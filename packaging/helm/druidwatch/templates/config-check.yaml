{{- /* It runs before Helm changes any object. So it has its own copy of the file, and its own account without rights. */}}
{{- if .Values.configCheck.enabled }}
{{- $name := print (include "druidwatch.name" .) "-check" }}
{{- $first := dict "helm.sh/hook" "pre-upgrade" "helm.sh/hook-delete-policy" "before-hook-creation,hook-succeeded" }}
{{- $second := merge (dict "helm.sh/hook-weight" "1" "helm.sh/hook-output-log-policy" "hook-failed") $first -}}
apiVersion: v1
kind: ServiceAccount
{{ include "druidwatch.metadata" (dict "root" . "suffix" "check" "annotations" $first) }}
{{- if not .Values.existingConfig.name }}
---
apiVersion: v1
kind: ConfigMap
{{ include "druidwatch.metadata" (dict "root" . "suffix" "check" "annotations" $first) }}
data:
  druidwatch.yml: | {{- include "druidwatch.config" . | nindent 4 }}
{{- end }}
---
apiVersion: v1
kind: Pod
{{ include "druidwatch.metadata" (dict "root" . "suffix" "check" "annotations" $second "labels" .Values.podLabels) }}
spec:
  restartPolicy: Never
  serviceAccountName: {{ $name }}
  {{- include "druidwatch.pod" (dict "root" . "configMap" $name) | nindent 2 }}
    {{- if .Values.persistence.enabled }}
    - {name: history, emptyDir: {}} # the check wants a folder that it could write to
    {{- end }}
  containers:
    - name: druidwatch
      args:
        - --config.check
        - --config.file=/etc/druidwatch/druidwatch.yml
        {{- with .Values.web.configFile }}
        - --web.config.file={{ . }}
        {{- end }}
      {{- include "druidwatch.container" . | nindent 6 }}
        {{- if .Values.persistence.enabled }}
        - {name: history, mountPath: /var/lib/druidwatch}
        {{- end }}
{{- end }}
