# The page of any agent that is ready.
apiVersion: v1
kind: Service
{{ include "druidwatch.metadata" (dict "root" . "labels" .Values.service.labels "annotations" .Values.service.annotations) }}
spec:
  {{- omit .Values.service "port" "nodePort" "labels" "annotations" | toYaml | nindent 2 }}
  selector: {{- include "druidwatch.agentSelector" . | nindent 4 }}
  ports:
    - {name: http, port: {{ .Values.service.port }}, targetPort: http{{ with .Values.service.nodePort }}, nodePort: {{ . }}{{ end }}}
---
# Gives each agent its own name, even while it is not ready.
apiVersion: v1
kind: Service
{{ include "druidwatch.metadata" (dict "root" . "suffix" "agents") }}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {{- include "druidwatch.agentSelector" . | nindent 4 }}
  ports:
    - {name: http, port: 19105, targetPort: http}
