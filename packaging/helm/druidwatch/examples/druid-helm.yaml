# Druid's Helm chart as the release `druid`, with its ZooKeeper and PostgreSQL from Bitnami.
# In that chart, set zookeeper.fourlwCommandsWhitelist: "srvr, mntr, conf, ruok". By default it has one pod of each kind, so
# druidwatch reports that there are no spares.
config:
  clusters:
    - name: druid
      zookeeper:
        discovery: kubernetes
      metadata_store:
        kind: postgresql
        discovery: kubernetes
        nodes: ["host=druid-postgresql user=druidwatch dbname=druid"]
        password_file: /etc/druidwatch-secrets/metadata/password
      druid:
        discovery: kubernetes
        selector: app=druid,release=druid
        load_balancers: [http://druid-broker.druid.svc:8082]
secretMounts:
  - {name: metadata, secretName: druidwatch-metadata, mountPath: /etc/druidwatch-secrets/metadata}
