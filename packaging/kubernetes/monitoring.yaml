# For Prometheus Operator. Add the label by which it selects monitors.
# packaging/helm/manifests.py makes this file from the chart. docs/kubernetes.md is the manual.
---
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  name: druidwatch
  labels:
    app.kubernetes.io/instance: druidwatch
    app.kubernetes.io/name: druidwatch
spec:
  jobLabel: app.kubernetes.io/name
  selector:
    matchLabels:
      app.kubernetes.io/name: druidwatch
      app.kubernetes.io/instance: "druidwatch"
      app.kubernetes.io/component: agent
  podMetricsEndpoints:
    - honorLabels: true
      port: http
      relabelings:
      - action: labeldrop
        regex: node
      scheme: http
