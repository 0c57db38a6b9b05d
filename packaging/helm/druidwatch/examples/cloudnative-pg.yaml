# CloudNativePG, with a Cluster named `db`.
config:
  clusters:
    - name: druid
      metadata_store:
        kind: postgresql
        discovery: kubernetes
        selector: cnpg.io/cluster=db,cnpg.io/podRole=instance
        nodes: [&primary "host=db-rw user=druidwatch dbname=druid sslmode=verify-full sslrootcert=/etc/druidwatch-secrets/ca/ca.crt"]
        endpoint: *primary
        password_file: /etc/druidwatch-secrets/metadata/password
        failover_manager: {kind: external}
      druid:
        discovery: kubernetes
secretMounts:
  - {name: metadata, secretName: druidwatch-metadata, mountPath: /etc/druidwatch-secrets/metadata}
  - name: ca
    secretName: db-ca
    mountPath: /etc/druidwatch-secrets/ca
    items: [{key: ca.crt, path: ca.crt}]  # not the private key
