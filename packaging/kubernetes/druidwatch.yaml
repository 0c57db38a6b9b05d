# Two agents. Write the name of your image at `image`.
# packaging/helm/manifests.py makes this file from the chart. docs/kubernetes.md is the manual.
---
apiVersion: v1
kind: ServiceAccount
metadata:
  labels:
    app.kubernetes.io/instance: druidwatch
    app.kubernetes.io/name: druidwatch
  name: druidwatch
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: druidwatch
  labels:
    app.kubernetes.io/instance: druidwatch
    app.kubernetes.io/name: druidwatch
rules:
  - apiGroups: [""]
    resources: [pods]
    verbs: [list, watch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: druidwatch
  labels:
    app.kubernetes.io/instance: druidwatch
    app.kubernetes.io/name: druidwatch
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: druidwatch}
subjects:
  - kind: ServiceAccount
    name: druidwatch
---
# The page of any agent that is ready.
apiVersion: v1
kind: Service
metadata:
  name: druidwatch
  labels:
    app.kubernetes.io/instance: druidwatch
    app.kubernetes.io/name: druidwatch
spec:
  type: ClusterIP
  selector:
    app.kubernetes.io/name: druidwatch
    app.kubernetes.io/instance: "druidwatch"
    app.kubernetes.io/component: agent
  ports:
    - {name: http, port: 19105, targetPort: http}
---
# Gives each agent its own name, even while it is not ready.
apiVersion: v1
kind: Service
metadata:
  name: druidwatch-agents
  labels:
    app.kubernetes.io/instance: druidwatch
    app.kubernetes.io/name: druidwatch
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector:
    app.kubernetes.io/name: druidwatch
    app.kubernetes.io/instance: "druidwatch"
    app.kubernetes.io/component: agent
  ports:
    - {name: http, port: 19105, targetPort: http}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: druidwatch
  labels:
    app.kubernetes.io/instance: druidwatch
    app.kubernetes.io/name: druidwatch
spec:
  replicas: 2
  serviceName: druidwatch-agents
  podManagementPolicy: Parallel
  selector:
    matchLabels:
      app.kubernetes.io/name: druidwatch
      app.kubernetes.io/instance: "druidwatch"
      app.kubernetes.io/component: agent
  template:
    metadata:
      labels:
        app.kubernetes.io/component: agent
        app.kubernetes.io/instance: druidwatch
        app.kubernetes.io/name: druidwatch
      annotations:
        prometheus.io/port: "19105"
        prometheus.io/scheme: http
        prometheus.io/scrape: "true"
    spec:
      serviceAccountName: druidwatch
      terminationGracePeriodSeconds: 80  # the agent waits up to 65 s for the answer of a webhook
      automountServiceAccountToken: true
      enableServiceLinks: false
      securityContext:
        fsGroup: 65532
        runAsGroup: 65532
        runAsNonRoot: true
        runAsUser: 65532
        seccompProfile:
          type: RuntimeDefault
      volumes:
        - name: config
          configMap: {name: druidwatch}
        - name: secrets
          secret:
            defaultMode: 288
            optional: true
            secretName: druidwatch
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                topologyKey: kubernetes.io/hostname
                labelSelector:
                  matchLabels:
                    app.kubernetes.io/name: druidwatch
                    app.kubernetes.io/instance: "druidwatch"
                    app.kubernetes.io/component: agent
      containers:
        - name: druidwatch
          args:
            - run
            - --config.file=/etc/druidwatch/druidwatch.yml
            - --config.auto-reload
            - --web.external-url=http://$(POD_NAME).druidwatch-agents:19105
            - --log.format=json
          image: druidwatch:0.6.0
          imagePullPolicy: IfNotPresent
          resources:
            limits:
              memory: 256Mi
            requests:
              cpu: 50m
              memory: 64Mi
          securityContext:
            allowPrivilegeEscalation: false
            capabilities:
              drop:
              - ALL
            readOnlyRootFilesystem: true
          env:
            - name: POD_NAME
              valueFrom: {fieldRef: {fieldPath: metadata.name}}
          volumeMounts:
            - {name: config, mountPath: /etc/druidwatch, readOnly: true}
            - mountPath: /etc/druidwatch-secrets
              name: secrets
              readOnly: true
            - {name: history, mountPath: /var/lib/druidwatch}
          ports:
            - {name: http, containerPort: 19105}
          livenessProbe:
            periodSeconds: 5
            timeoutSeconds: 5
            failureThreshold: 6
            httpGet: {path: /-/healthy, port: http}
          readinessProbe:
            periodSeconds: 5
            timeoutSeconds: 5
            failureThreshold: 6
            httpGet: {path: /-/ready, port: http}
  volumeClaimTemplates:
    - apiVersion: v1
      kind: PersistentVolumeClaim
      metadata:
        name: history
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: {storage: 1Gi}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: druidwatch
  labels:
    app.kubernetes.io/instance: druidwatch
    app.kubernetes.io/name: druidwatch
spec:
  maxUnavailable: 1
  unhealthyPodEvictionPolicy: AlwaysAllow
  selector:
    matchLabels:
      app.kubernetes.io/name: druidwatch
      app.kubernetes.io/instance: "druidwatch"
      app.kubernetes.io/component: agent
