# Two agents for a Druid that runs in Kubernetes and discovers without ZooKeeper:
#
#     kubectl -n druid apply -f config.yaml -f druidwatch.yaml -f ingress.yaml
#     kubectl -n druid port-forward service/druidwatch 19105
#
# With Prometheus Operator, also apply monitoring.yaml and the rules: docs/packaging.md, "Prometheus".
#
# Each Watchdog alert has the name of its agent. In a StatefulSet the names stay the same, so somebody notices when one is
# missing. packaging/container/Containerfile builds the image.
apiVersion: v1
kind: ServiceAccount
metadata:
  name: druidwatch
  labels: {app.kubernetes.io/name: druidwatch}
automountServiceAccountToken: false # it asks Druid, never Kubernetes
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: druidwatch
  labels: {app.kubernetes.io/name: druidwatch}
spec:
  replicas: 2
  serviceName: druidwatch-agents
  podManagementPolicy: Parallel
  selector:
    matchLabels: {app.kubernetes.io/name: druidwatch}
  template:
    metadata:
      labels: {app.kubernetes.io/name: druidwatch}
      annotations: # for a Prometheus that finds pods by them; Prometheus Operator ignores them
        prometheus.io/scrape: "true"
        prometheus.io/port: "19105"
        prometheus.io/path: /metrics
    spec:
      serviceAccountName: druidwatch
      automountServiceAccountToken: false
      enableServiceLinks: false
      terminationGracePeriodSeconds: 20
      securityContext:
        runAsNonRoot: true
        runAsUser: 65532
        runAsGroup: 65532
        fsGroup: 65532
        seccompProfile: {type: RuntimeDefault}
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels: {app.kubernetes.io/name: druidwatch}
      containers:
        - name: druidwatch
          image: druidwatch:0.2.0
          args:
            - run
            - --config.file=/etc/druidwatch/druidwatch.yml
            # People open the links in alerts in a browser. So this is an address outside the cluster, and each agent has its
            # own: it is also the agent's name.
            - --web.external-url=https://$(POD_NAME).$(DOMAIN)
            - --log.format=json
          env:
            - name: POD_NAME
              valueFrom: {fieldRef: {fieldPath: metadata.name}}
            - name: DOMAIN
              valueFrom: {configMapKeyRef: {name: druidwatch, key: domain}}
          ports:
            - {name: http, containerPort: 19105}
          startupProbe:
            httpGet: {path: /-/healthy, port: http}
            periodSeconds: 1
            failureThreshold: 30
          livenessProbe:
            httpGet: {path: /-/healthy, port: http}
            periodSeconds: 10
            timeoutSeconds: 5
          readinessProbe:
            httpGet: {path: /-/ready, port: http}
            periodSeconds: 5
            timeoutSeconds: 5
          resources:
            requests: {cpu: 50m, memory: 32Mi}
            limits: {memory: 256Mi}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          volumeMounts:
            - {name: config, mountPath: /etc/druidwatch, readOnly: true}
            - {name: secrets, mountPath: /etc/druidwatch-secrets, readOnly: true}
            - {name: history, mountPath: /var/lib/druidwatch}
      volumes:
        - name: config
          configMap: {name: druidwatch}
        - name: secrets
          secret: {secretName: druidwatch, defaultMode: 0440}
        # This volume is deleted with its pod. A volumeClaimTemplate keeps the history for longer.
        - name: history
          emptyDir: {sizeLimit: 1Gi}
---
# The page of any agent that is ready.
apiVersion: v1
kind: Service
metadata:
  name: druidwatch
  labels: {app.kubernetes.io/name: druidwatch}
spec:
  selector: {app.kubernetes.io/name: druidwatch}
  ports:
    - {name: http, port: 19105, targetPort: http}
---
# Gives each agent its own name, even while it is not ready.
apiVersion: v1
kind: Service
metadata:
  name: druidwatch-agents
  labels: {app.kubernetes.io/name: druidwatch}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {app.kubernetes.io/name: druidwatch}
  ports:
    - {name: http, port: 19105, targetPort: http}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: druidwatch
  labels: {app.kubernetes.io/name: druidwatch}
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {app.kubernetes.io/name: druidwatch}
---
# In: the page, metrics and API, from this namespace, Prometheus and the ingress controller. Out: DNS, Druid, its metadata
# store, Alertmanager, the other agent.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: druidwatch
  labels: {app.kubernetes.io/name: druidwatch}
spec:
  podSelector:
    matchLabels: {app.kubernetes.io/name: druidwatch}
  policyTypes: [Ingress, Egress]
  ingress:
    - from:
        - podSelector: {}
        - namespaceSelector:
            matchLabels: {kubernetes.io/metadata.name: monitoring}
        - namespaceSelector:
            matchLabels: {kubernetes.io/metadata.name: ingress-nginx}
      ports:
        - {protocol: TCP, port: 19105}
  egress:
    - ports:
        - {protocol: UDP, port: 53}
        - {protocol: TCP, port: 53}
    - ports:
        - {protocol: TCP, port: 8081} # Coordinators
        - {protocol: TCP, port: 8082} # Brokers
        - {protocol: TCP, port: 8090} # Overlords
        - {protocol: TCP, port: 8083} # Historicals
        - {protocol: TCP, port: 8888} # Routers
        - {protocol: TCP, port: 5432} # PostgreSQL
        - {protocol: TCP, port: 9093} # Alertmanager
        - {protocol: TCP, port: 19105} # the other agent
