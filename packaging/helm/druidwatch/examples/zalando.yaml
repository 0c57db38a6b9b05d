# Zalando's operator, with an object postgresql named `db` that has the user druidwatch. The operator makes the Secret.
config:
  clusters:
    - name: druid
      metadata_store:
        kind: postgresql
        discovery: kubernetes
        selector: application=spilo,cluster-name=db
        nodes: [&primary "host=db user=druidwatch dbname=druid sslmode=require"]
        endpoint: *primary
        password_file: /etc/druidwatch-secrets/metadata/password
      druid:
        discovery: kubernetes
secretMounts:
  - {name: metadata, secretName: druidwatch.db.credentials.postgresql.acid.zalan.do, mountPath: /etc/druidwatch-secrets/metadata}
