# What the agents watch, and their passwords. Fill in your own values; docs/configuration.md has every key.
# After a change: docs/packaging.md, "A changed configuration".
apiVersion: v1
kind: ConfigMap
metadata:
  name: druidwatch
  labels: {app.kubernetes.io/name: druidwatch}
data:
  # The pages of the agents are at https://druidwatch-0.DOMAIN and https://druidwatch-1.DOMAIN; alerts link to them. The
  # hosts in ingress.yaml must be the same. A changed domain needs new pods.
  domain: druid.example.com
  druidwatch.yml: |
    clusters:
      - name: production
        metadata_store:
          kind: postgresql
          nodes:
            - host=postgresql-0.postgresql.druid.svc dbname=druid user=druidwatch
            - host=postgresql-1.postgresql.druid.svc dbname=druid user=druidwatch
          password_file: /etc/druidwatch-secrets/metadata.password
          endpoint: host=postgresql.druid.svc dbname=druid user=druidwatch
        druid:
          discovery: dns                                   # every address of headless services
          coordinators: [http://druid-coordinators.druid.svc:8081]
          overlords: [http://druid-overlords.druid.svc:8090]     # remove it if the Coordinators have both roles
          brokers: [http://druid-brokers.druid.svc:8082]
          routers: [http://druid-routers.druid.svc:8888]         # a name without an address raises an alert
          load_balancers: [http://druid-broker.druid.svc:8082]   # a service with an address of its own
    alerting:
      alertmanagers:
        - http://alertmanager-0.alertmanager.monitoring.svc:9093
        - http://alertmanager-1.alertmanager.monitoring.svc:9093
      # By which people open Alertmanager in a browser: the link "silence" on the page leads there.
      alertmanagers_external_url: https://alertmanager.example.com
      # Each agent asks the other one before it reports a node as down. An agent ignores its own address.
      peers:
        - http://druidwatch-0.druidwatch-agents.druid.svc:19105
        - http://druidwatch-1.druidwatch-agents.druid.svc:19105
    storage:
      path: /var/lib/druidwatch
      retention: 90d
---
apiVersion: v1
kind: Secret
metadata:
  name: druidwatch
  labels: {app.kubernetes.io/name: druidwatch}
type: Opaque
stringData:
  metadata.password: change me
