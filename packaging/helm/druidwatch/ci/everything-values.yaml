# Every switch is on, for the tests.
config:
  alerting:
    alertmanagers: [http://alertmanager.monitoring.svc:9093]
    peers_client:
      basic_auth: {username: peer, password_file: /etc/druidwatch-secrets/web/password}
  storage: {retention: 30d}
secretMounts: [{name: web, secretName: druidwatch-web, mountPath: /etc/druidwatch-secrets/web}]
image: {registry: images.example.com, digest: "sha256:0123456789abcdef0123456789abcdef0123456789abcdef0123456789abcdef"}
imagePullSecrets: [{name: images}]
replicas: 3
persistence: {storageClass: fast}
serviceAccount: {name: watcher, annotations: {team: data}}
rbac: {clusterIdentifiers: [production]}
web: {configFile: /etc/druidwatch-secrets/web/web.yml, scheme: https}
ingress: {enabled: true, className: internal, domain: example.com, tlsSecretName: pages, annotations: {team: data}}
networkPolicy: {enabled: true, toPorts: [443, 6443, 8088, 9093]}
podDisruptionBudget: {enabled: true}
podMonitor: {enabled: true, labels: {release: prometheus}, endpoint: {interval: 15s}}
prometheusRule: {enabled: true, namespace: monitoring, labels: {release: prometheus}}
dashboards: {enabled: true, annotations: {grafana_folder: Druid}}
affinity:
  nodeAffinity:
    preferredDuringSchedulingIgnoredDuringExecution: [{weight: 1, preference: {matchExpressions: [{key: monitoring, operator: Exists}]}}]
nodeSelector: {kubernetes.io/os: linux}
tolerations: [{key: monitoring, operator: Exists}]
topologySpreadConstraints:
  - {maxSkew: 1, topologyKey: topology.kubernetes.io/zone, whenUnsatisfiable: ScheduleAnyway, labelSelector: {matchLabels: {team: data}}}
priorityClassName: system-cluster-critical
service: {type: NodePort, port: 80, nodePort: 30105, labels: {page: "true"}, annotations: {team: data}}
hostAliases: [{ip: 192.0.2.1, hostnames: [db.example.com]}]
dnsConfig: {options: [{name: timeout, value: "1"}]}
commonLabels: {team: data}
annotations: {team: data}
podLabels: {druid-client: "true"}
podAnnotations: {team: data}
extraArgs: [--log.level=debug]
extraEnv: [{name: TZ, value: UTC}, {name: TOKEN, valueFrom: {secretKeyRef: {name: druidwatch-web, key: token}}}]
extraVolumes: [{name: extra, configMap: {name: druidwatch-extra}}]
extraVolumeMounts: [{name: extra, mountPath: /etc/extra}]
extraInitContainers:
  - {name: login, image: "login:1", securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}}
extraContainers:
  - {name: proxy, image: "proxy:1", securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}}
extraManifests:
  - {apiVersion: v1, kind: ConfigMap, metadata: {name: "{{ .Release.Name }}-extra"}}
