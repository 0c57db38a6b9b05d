{{- /*
It runs before Helm changes any object, so it must need nothing that the release brings. It has its own copy of the file and its own
account, and it reads no Secret. Argo CD also runs it at the first sync, when even the Secret for the image may be missing.
*/}}
{{- if and .Values.configCheck.enabled (not .Values.existingConfig.name) (or .Release.IsUpgrade (not .Values.imagePullSecrets)) }}
{{- $name := print (include "druidwatch.name" .) "-check" }}
{{- $first := dict "helm.sh/hook" "pre-upgrade" "helm.sh/hook-delete-policy" "before-hook-creation,hook-succeeded" }}
{{- /* The sidecar of a service mesh would keep the pod from ending. */}}
{{- $second := merge (dict "helm.sh/hook-weight" "1" "helm.sh/hook-output-log-policy" "hook-failed" "linkerd.io/inject" "disabled") $first }}
{{- $labels := merge (dict "sidecar.istio.io/inject" "false") .Values.podLabels -}}
apiVersion: v1
kind: ServiceAccount
{{ include "druidwatch.metadata" (dict "root" . "suffix" "check" "annotations" $first) }}
---
apiVersion: v1
kind: ConfigMap
{{ include "druidwatch.metadata" (dict "root" . "suffix" "check" "annotations" $first) }}
data:
  druidwatch.yml: | {{- include "druidwatch.config" . | nindent 4 }}
---
apiVersion: v1
kind: Pod
{{ include "druidwatch.metadata" (dict "root" . "suffix" "check" "annotations" $second "labels" $labels) }}
spec:
  restartPolicy: Never
  activeDeadlineSeconds: 300
  serviceAccountName: {{ $name }}
  automountServiceAccountToken: false
  {{- include "druidwatch.placement" . | nindent 2 }}
  volumes:
    - {name: config, configMap: {name: {{ $name }}}}
  containers:
    - name: druidwatch
      args: [--config.check, --config.syntax-only, --config.file=/etc/druidwatch/druidwatch.yml]
      {{- include "druidwatch.image" . | nindent 6 }}
      volumeMounts:
        - {name: config, mountPath: /etc/druidwatch, readOnly: true}
{{- end }}
