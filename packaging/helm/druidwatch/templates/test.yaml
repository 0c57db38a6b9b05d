{{- /* Vault's injector reads the annotations of the pod. Its sidecar would keep this pod from ending. */}}
{{- $annotations := merge (dict "helm.sh/hook" "test" "vault.hashicorp.com/agent-pre-populate-only" "true") .Values.podAnnotations -}}
apiVersion: v1
kind: Pod
{{ include "druidwatch.metadata" (dict "root" . "suffix" "test" "annotations" $annotations "labels" .Values.podLabels) }}
spec:
  restartPolicy: Never
  {{- include "druidwatch.pod" . | nindent 2 }}
    {{- if and .Values.persistence.enabled .Values.extraInitContainers }}
    - {name: history, emptyDir: {}} # an init container may mount it
    {{- end }}
  containers:
    - name: druidwatch
      args: [check, --config.file=/etc/druidwatch/druidwatch.yml]
      {{- include "druidwatch.container" . | nindent 6 }}
