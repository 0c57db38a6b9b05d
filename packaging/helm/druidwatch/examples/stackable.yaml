# Stackable, with a DruidCluster named `production`, and TLS. Copy ca.crt of the SecretClass `tls` into the Secret druidwatch-ca.
# The agent asks pods at their addresses, which the certificates don't have. So it checks only who has signed them.
config:
  clusters:
    - name: production
      zookeeper:
        discovery: kubernetes
        base_path: /znode-UID/druid  # the key ZOOKEEPER in the ConfigMap of Druid's ZookeeperZnode ends with /znode-UID
        tls: {ca_file: /etc/druidwatch-secrets/ca/ca.crt, verify_name: false}  # remove it if ZooKeeper has no TLS
      druid:
        discovery: kubernetes
        selector: app.kubernetes.io/name=druid,app.kubernetes.io/instance=production
        tls: {ca_file: /etc/druidwatch-secrets/ca/ca.crt, verify_name: false}
secretMounts:
  - {name: ca, secretName: druidwatch-ca, mountPath: /etc/druidwatch-secrets/ca}
