# What the agents watch. The keys of your Secret `druidwatch` are in /etc/druidwatch-secrets.
# packaging/helm/manifests.py makes this file from the chart. docs/kubernetes.md is the manual.
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: druidwatch
  labels:
    app.kubernetes.io/instance: druidwatch
    app.kubernetes.io/name: druidwatch
data:
  druidwatch.yml: |
    alerting:
      peers:
      - http://druidwatch-0.druidwatch-agents:19105
      - http://druidwatch-1.druidwatch-agents:19105
    clusters:
    - druid:
        discovery: kubernetes
      name: druid
    storage:
      path: /var/lib/druidwatch
