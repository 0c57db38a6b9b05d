{{- $name := include "druidwatch.name" . }}
{{- $selector := include "druidwatch.agentSelector" . }}
{{- $scrape := dict "prometheus.io/scrape" "true" "prometheus.io/port" "19105" "prometheus.io/scheme" .Values.web.scheme }}
{{- $annotations := .Values.podMonitor.enabled | ternary dict $scrape }}
{{- /* A reload takes every key but `storage`. A new annotation restarts the agents. */}}
{{- with get (.Values.config | default dict) "storage" }}{{ $_ := set $annotations "checksum/storage" (toJson . | sha256sum) }}{{ end -}}
apiVersion: apps/v1
kind: StatefulSet
{{ include "druidwatch.metadata" (dict "root" . "annotations" .Values.annotations) }}
spec:
  replicas: {{ .Values.replicas }}
  serviceName: {{ $name }}-agents
  podManagementPolicy: Parallel
  selector:
    matchLabels: {{- $selector | nindent 6 }}
  template:
    metadata:
      labels: {{- merge (fromYaml $selector) .Values.podLabels .Values.commonLabels | toYaml | nindent 8 }}
      annotations: {{- mergeOverwrite $annotations .Values.podAnnotations | toYaml | nindent 8 }}
    spec:
      {{- include "druidwatch.pod" . | nindent 6 }}
      affinity:
        {{- with .Values.affinity }}{{ toYaml . | nindent 8 }}{{ else }}
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                topologyKey: kubernetes.io/hostname
                labelSelector:
                  matchLabels: {{- $selector | nindent 20 }}
        {{- end }}
      {{- with .Values.topologySpreadConstraints }}
      topologySpreadConstraints: {{- toYaml . | nindent 8 }}
      {{- end }}
      containers:
        - name: druidwatch
          args:
            - run
            - --config.file=/etc/druidwatch/druidwatch.yml
            - --config.auto-reload
            - --web.external-url={{ include "druidwatch.externalUrl" . }}
            {{- with .Values.web.configFile }}
            - --web.config.file={{ . }}
            {{- end }}
            - --log.format=json
            {{- with .Values.extraArgs }}{{ toYaml . | nindent 12 }}{{ end }}
          {{- include "druidwatch.container" . | nindent 10 }}
            {{- if .Values.persistence.enabled }}
            - {name: history, mountPath: /var/lib/druidwatch}
            {{- end }}
          ports:
            - {name: http, containerPort: 19105}
          livenessProbe: {{- include "druidwatch.probe" (dict "root" . "path" "/-/healthy" "own" .Values.livenessProbe) | nindent 12 }}
          readinessProbe: {{- include "druidwatch.probe" (dict "root" . "path" "/-/ready" "own" .Values.readinessProbe) | nindent 12 }}
        {{- with .Values.extraContainers }}{{ toYaml . | nindent 8 }}{{ end }}
  {{- if .Values.persistence.enabled }}
  volumeClaimTemplates:
    - apiVersion: v1
      kind: PersistentVolumeClaim
      metadata:
        name: history
      spec:
        accessModes: [ReadWriteOnce]
        {{- with .Values.persistence.storageClass }}
        storageClassName: {{ . }}
        {{- end }}
        resources:
          requests: {storage: {{ .Values.persistence.size }}}
  {{- end }}
