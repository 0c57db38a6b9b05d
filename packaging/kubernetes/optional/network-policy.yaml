# Only the listed namespaces may reach the agents.
# packaging/helm/manifests.py makes this file from the chart. docs/kubernetes.md is the manual.
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: druidwatch
  labels:
    app.kubernetes.io/instance: druidwatch
    app.kubernetes.io/name: druidwatch
spec:
  podSelector:
    matchLabels:
      app.kubernetes.io/name: druidwatch
      app.kubernetes.io/instance: "druidwatch"
  policyTypes: [Ingress, Egress]
  ingress:
    - from:
        - podSelector: {}
        - namespaceSelector:
            matchLabels: {kubernetes.io/metadata.name: "monitoring"}
      ports:
        - {protocol: TCP, port: 19105}
  egress:
    - {}
