{{/* Where and as whom each pod of the chart runs. */}}
{{- define "druidwatch.placement" -}}
enableServiceLinks: false
securityContext: {{- toYaml .Values.podSecurityContext | nindent 2 }}
{{- range $key, $value := pick .Values "imagePullSecrets" "nodeSelector" "tolerations" "priorityClassName" "hostAliases" "dnsPolicy" "dnsConfig" }}
{{- if $value }}
{{ dict $key $value | toYaml }}
{{- end }}
{{- end }}
{{- end }}

{{/* What the agents and the pod of `helm test` share. */}}
{{- define "druidwatch.pod" -}}
{{- $values := .Values -}}
serviceAccountName: {{ include "druidwatch.serviceAccount" . }}
terminationGracePeriodSeconds: 80  # the agent waits up to 65 s for the answer of a webhook
automountServiceAccountToken: {{ $values.serviceAccount.mountToken }}
{{ include "druidwatch.placement" . }}
{{- with $values.extraInitContainers }}
initContainers: {{- toYaml . | nindent 2 }}
{{- end }}
volumes:
  - name: config
    {{- if and $values.existingConfig.name (eq $values.existingConfig.kind "Secret") }}
    secret: {secretName: {{ $values.existingConfig.name }}}
    {{- else }}
    configMap: {name: {{ $values.existingConfig.name | default (include "druidwatch.name" .) }}}
    {{- end }}
  {{- range $values.secretMounts }}
  - name: {{ .name }}
    secret: {{- pick . "secretName" "items" | toYaml | nindent 6 }}
      defaultMode: 0440
  {{- end }}
  {{- with $values.extraVolumes }}{{ toYaml . | nindent 2 }}{{ end }}
{{- end }}

{{/* The image of each container, with its limits. */}}
{{- define "druidwatch.image" -}}
{{- $image := .Values.image }}
{{- $version := empty $image.digest | ternary (print ":" ($image.tag | default .Chart.AppVersion)) (print "@" $image.digest) -}}
image: {{ with $image.registry }}{{ . }}/{{ end }}{{ $image.repository }}{{ $version }}
imagePullPolicy: {{ $image.pullPolicy }}
resources: {{- toYaml .Values.resources | nindent 2 }}
securityContext: {{- toYaml .Values.securityContext | nindent 2 }}
{{- end }}

{{/* The container of the agents and of `helm test`. It ends with the list of mounts. */}}
{{- define "druidwatch.container" -}}
{{ include "druidwatch.image" . }}
env:
  - name: POD_NAME
    valueFrom: {fieldRef: {fieldPath: metadata.name}}
  {{- with .Values.extraEnv }}{{ toYaml . | nindent 2 }}{{ end }}
volumeMounts:
  - {name: config, mountPath: /etc/druidwatch, readOnly: true}
  {{- range .Values.secretMounts }}
  - {name: {{ .name }}, mountPath: {{ .mountPath }}, readOnly: true}
  {{- end }}
  {{- with .Values.extraVolumeMounts }}{{ toYaml . | nindent 2 }}{{ end }}
{{- end }}

{{/* Takes root, path and own. The kubelet has no password and no certificate, so with web.configFile it only connects. */}}
{{- define "druidwatch.probe" -}}
{{- if .own }}
{{- toYaml .own }}
{{- else -}}
periodSeconds: 5
timeoutSeconds: 5
failureThreshold: 6
{{- if .root.Values.web.configFile }}
tcpSocket: {port: http}
{{- else }}
httpGet: {path: {{ .path }}, port: http}
{{- end }}
{{- end }}
{{- end }}
