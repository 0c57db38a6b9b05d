# Publishes the pages, without a login. Fill in your class and hosts.
# packaging/helm/manifests.py makes this file from the chart. docs/kubernetes.md is the manual.
---
apiVersion: v1
kind: Service
metadata:
  name: druidwatch-0
  labels:
    app.kubernetes.io/instance: druidwatch
    app.kubernetes.io/name: druidwatch
spec:
  selector: {statefulset.kubernetes.io/pod-name: druidwatch-0}
  ports:
    - {name: http, port: 19105, targetPort: http}
---
apiVersion: v1
kind: Service
metadata:
  name: druidwatch-1
  labels:
    app.kubernetes.io/instance: druidwatch
    app.kubernetes.io/name: druidwatch
spec:
  selector: {statefulset.kubernetes.io/pod-name: druidwatch-1}
  ports:
    - {name: http, port: 19105, targetPort: http}
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: druidwatch
  labels:
    app.kubernetes.io/instance: druidwatch
    app.kubernetes.io/name: druidwatch
spec:
  ingressClassName: your-class
  tls:
    - secretName: druidwatch-tls
      hosts:
        - druidwatch-0.druid.example.com
        - druidwatch-1.druid.example.com
  rules:
    - host: druidwatch-0.druid.example.com
      http:
        paths:
          - path: /
            pathType: Prefix
            backend: {service: {name: druidwatch-0, port: {name: http}}}
    - host: druidwatch-1.druid.example.com
      http:
        paths:
          - path: /
            pathType: Prefix
            backend: {service: {name: druidwatch-1, port: {name: http}}}
