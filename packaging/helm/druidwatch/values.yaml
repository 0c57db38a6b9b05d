# docs/kubernetes.md is the manual. examples/ has values for the usual installations of Druid and its database.

# The agent's file: docs/configuration.md has every key. The chart adds `storage.path` and `alerting.peers`.
# The agents take a change without a restart. Only a change of `storage` restarts them.
config:
  clusters:
    - name: druid
      druid:
        discovery: kubernetes

# Instead of `config`: your own ConfigMap or Secret with the key druidwatch.yml. The chart adds nothing to it.
existingConfig:
  kind: ConfigMap
  name: ""

# Before an upgrade, a pod checks the new `config`, without its Secrets. An error stops the upgrade.
configCheck:
  enabled: true

# Your Secrets with passwords and certificates, such as
# {name: metadata, secretName: druidwatch-metadata, mountPath: /etc/druidwatch-secrets/metadata}. `items` selects keys.
secretMounts: []

# Build the image from packaging/container/Containerfile, and push it to your registry.
image:
  registry: ""
  repository: druidwatch
  tag: ""                # default: the chart's appVersion
  digest: ""             # sha256:...; it replaces the tag
  pullPolicy: IfNotPresent
imagePullSecrets: []

replicas: 2
fullnameOverride: ""
namespaceOverride: ""

# A volume claim for each agent's history and recording. Without it, the agents keep neither on disk.
persistence:
  enabled: true          # if false, remove `storage` from `config`
  size: 1Gi
  storageClass: ""       # default: that of the cluster

serviceAccount:
  create: true
  name: ""
  annotations: {}
  mountToken: true       # `discovery: kubernetes` needs it

# A Role that may list and watch pods.
rbac:
  create: true
  namespaces: []         # all namespaces with pods to watch; default: the release's namespace
  clusterIdentifiers: [] # without ZooKeeper: druid.discovery.k8s.clusterIdentifier. The Role may then read the two locks
  zones: false           # adds a ClusterRole that may get nodes, so that `ok-to-stop` and `audit` know the workers and their zones

web:
  configFile: ""         # TLS and users (docs/web.md): the path of a file from `secretMounts`
  scheme: http           # https, if that file has TLS
  externalUrl: ""        # such as https://$(POD_NAME).example.com; default: the agent's host in the Ingress, or in the cluster

# Leads to the page of any agent. It also takes nodePort, clusterIP, loadBalancerClass, loadBalancerSourceRanges and ipFamilyPolicy.
service:
  type: ClusterIP
  port: 19105
  labels: {}
  annotations: {}

# Publishes each agent's page at POD.DOMAIN. It has no login, unless `web.configFile` or your annotations add one.
ingress:
  enabled: false
  className: ""
  domain: ""
  tlsSecretName: ""
  annotations: {}

networkPolicy:
  enabled: false
  fromNamespaces: [monitoring]  # who may reach the agents, besides their own namespace
  toPorts: []                   # the TCP ports that the agents may reach, besides DNS and each other; default: all

# With several replicas, a drain takes a ready agent only while the others are ready. It takes an agent that is not ready at once.
podDisruptionBudget:
  enabled: true

# For Prometheus Operator. kube-prometheus-stack takes only objects with `labels: {release: ITS-NAME}`.
podMonitor:
  enabled: false
  labels: {}
  endpoint: {}           # more fields, such as interval, basicAuth or tlsConfig
prometheusRule:
  enabled: false
  alerts: auto           # auto: no alert that would reach Alertmanager a second time; all: also those that the agents send
  namespace: ""          # default: that of the agents
  labels: {}

# ConfigMaps for the sidecar of Grafana's chart.
dashboards:
  enabled: false
  labels: {grafana_dashboard: "1"}
  annotations: {}

resources:
  requests: {cpu: 50m, memory: 64Mi}
  limits: {memory: 256Mi}

# Each one replaces the chart's probe.
livenessProbe: {}
readinessProbe: {}

# `null` removes a key. On OpenShift, remove the three numbers.
podSecurityContext:
  runAsNonRoot: true
  runAsUser: 65532
  runAsGroup: 65532
  fsGroup: 65532
  seccompProfile: {type: RuntimeDefault}
securityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities: {drop: [ALL]}

affinity: {}             # default: different workers, if possible
nodeSelector: {}
tolerations: []
topologySpreadConstraints: []
priorityClassName: ""
hostAliases: []
dnsPolicy: ""
dnsConfig: {}

commonLabels: {}
annotations: {}          # of the StatefulSet
podLabels: {}
podAnnotations: {}

extraArgs: []
extraEnv: []
extraVolumes: []
extraVolumeMounts: []
extraInitContainers: []
extraContainers: []
extraManifests: []       # whole objects; their texts are templates
