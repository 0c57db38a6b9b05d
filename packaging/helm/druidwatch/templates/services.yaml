# The page of any agent that is ready.
apiVersion: v1
kind: Service
{{ include "druidwatch.metadata" (dict "root" .) }}
spec:
  selector: {{- include "druidwatch.agentSelector" . | nindent 4 }}
  ports:
    - {name: http, port: 19105, targetPort: http}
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
