# No rights in Kubernetes: headless Services give the pods' addresses. The agent then can't tell a rolling update from a fault.
rbac: {create: false}
serviceAccount: {mountToken: false}
config:
  clusters:
    - name: druid
      metadata_store:
        kind: postgresql
        discovery: dns
        nodes: ["host=db-pods user=druidwatch dbname=druid"]
        password_file: /etc/druidwatch-secrets/metadata/password
      druid:
        discovery: dns
        coordinators: [http://coordinator-pods:8081]
        brokers: [http://broker-pods:8082]
secretMounts:
  - {name: metadata, secretName: druidwatch-metadata, mountPath: /etc/druidwatch-secrets/metadata}
extraManifests:
  - apiVersion: v1
    kind: Service
    metadata: {name: db-pods}
    spec: {clusterIP: None, publishNotReadyAddresses: true, selector: {cnpg.io/cluster: db, cnpg.io/podRole: instance}}
  - apiVersion: v1
    kind: Service
    metadata: {name: coordinator-pods}
    spec: {clusterIP: None, selector: {app: druid, component: coordinator}}
  - apiVersion: v1
    kind: Service
    metadata: {name: broker-pods}
    spec: {clusterIP: None, selector: {app: druid, component: broker}}
