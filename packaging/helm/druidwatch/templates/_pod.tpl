{{/* What the agents and the hooks share. It ends with the list of volumes. Takes root and configMap. */}}
{{- define "druidwatch.pod" -}}
{{- $values := .root.Values -}}
automountServiceAccountToken: {{ $values.serviceAccount.mountToken }}
enableServiceLinks: false
securityContext: {{- toYaml $values.podSecurityContext | nindent 2 }}
{{- range $key, $value := pick $values "imagePullSecrets" "nodeSelector" "tolerations" "priorityClassName" }}
{{- if $value }}
{{ dict $key $value | toYaml }}
{{- end }}
{{- end }}
volumes:
  - name: config
    {{- if and $values.existingConfig.name (eq $values.existingConfig.kind "Secret") }}
    secret: {secretName: {{ $values.existingConfig.name }}}
    {{- else }}
    configMap: {name: {{ $values.existingConfig.name | default .configMap }}}
    {{- end }}
  {{- range $values.secretMounts }}
  - name: {{ .name }}
    secret: {{- pick . "secretName" "items" | toYaml | nindent 6 }}
      defaultMode: 0440
  {{- end }}
  {{- with $values.extraVolumes }}{{ toYaml . | nindent 2 }}{{ end }}
{{- end }}

{{/* The same for their container. It ends with the list of mounts. */}}
{{- define "druidwatch.container" -}}
{{- $image := .Values.image }}
{{- $version := empty $image.digest | ternary (print ":" ($image.tag | default .Chart.AppVersion)) (print "@" $image.digest) -}}
image: {{ with $image.registry }}{{ . }}/{{ end }}{{ $image.repository }}{{ $version }}
imagePullPolicy: {{ $image.pullPolicy }}
env:
  - name: POD_NAME
    valueFrom: {fieldRef: {fieldPath: metadata.name}}
  {{- with .Values.extraEnv }}{{ toYaml . | nindent 2 }}{{ end }}
resources: {{- toYaml .Values.resources | nindent 2 }}
securityContext: {{- toYaml .Values.securityContext | nindent 2 }}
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
