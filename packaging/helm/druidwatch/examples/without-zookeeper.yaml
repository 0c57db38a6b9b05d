# Any Druid with druid.discovery.type=k8s and druid.discovery.k8s.clusterIdentifier=production.
rbac:
  clusterIdentifiers: [production]
