apiVersion: v1
kind: Pod
{{ include "druidwatch.metadata" (dict "root" . "suffix" "test" "annotations" (dict "helm.sh/hook" "test") "labels" .Values.podLabels) }}
spec:
  restartPolicy: Never
  serviceAccountName: {{ include "druidwatch.serviceAccount" . }}
  {{- include "druidwatch.pod" (dict "root" . "configMap" (include "druidwatch.name" .)) | nindent 2 }}
  containers:
    - name: druidwatch
      args: [check, --config.file=/etc/druidwatch/druidwatch.yml]
      {{- include "druidwatch.container" . | nindent 6 }}
