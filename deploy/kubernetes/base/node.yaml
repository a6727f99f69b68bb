# The nodes. None bootstraps a cluster by itself: a node with a new data directory waits for `holdfast cluster init`, which is run once.
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: holdfast
  labels: { app.kubernetes.io/name: holdfast, app.kubernetes.io/component: node }
spec:
  serviceName: holdfast
  replicas: 3
  # A node needs no other to start, and a cluster that lost all its nodes needs two of them at the same time.
  podManagementPolicy: Parallel
  # A rolling update deletes the next pod even while another node is down, which would lose the quorum.
  # `update.sh` evicts the pods instead, and Kubernetes rejects an eviction while a node is down.
  updateStrategy:
    type: OnDelete
  # Claims hold what was acknowledged, so they outlive pods and set.
  persistentVolumeClaimRetentionPolicy:
    whenDeleted: Retain
    whenScaled: Retain
  selector:
    matchLabels: { app.kubernetes.io/name: holdfast, app.kubernetes.io/component: node }
  template:
    metadata:
      labels: { app.kubernetes.io/name: holdfast, app.kubernetes.io/component: node }
    spec:
      # Draining (5 s), requests in flight (15 s), leadership transfer and flush (5 s), and a margin.
      terminationGracePeriodSeconds: 60
      automountServiceAccountToken: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 65532
        runAsGroup: 65532
        fsGroup: 65532
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: { type: RuntimeDefault }
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: DoNotSchedule
          labelSelector:
            matchLabels: { app.kubernetes.io/name: holdfast, app.kubernetes.io/component: node }
        - maxSkew: 1
          topologyKey: topology.kubernetes.io/zone
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels: { app.kubernetes.io/name: holdfast, app.kubernetes.io/component: node }
      containers:
        - name: holdfast
          image: holdfast
          args:
            - serve
            - --data=/data
            - --http=0.0.0.0:3000
            - --peer=0.0.0.0:4000
            - --operator=0.0.0.0:5000
            - --metrics=0.0.0.0:7000
            - --http-advertise=$(POD_NAME).holdfast:3000
            - --peer-advertise=$(POD_NAME).holdfast:4000
            - --tls-cert=/tls/tls.crt
            - --tls-key=/tls/tls.key
            - --tls-ca=/tls/ca.crt
            - --require-join-token
            # The hook before SIGTERM drains the node.
            - --drain-s=0
            - --log-format=json
          env:
            - name: POD_NAME
              valueFrom: { fieldRef: { fieldPath: metadata.name } }
            - name: HOLDFAST_PUBLIC_URL
              value: http://localhost:3000
            - name: HOLDFAST_NATS
              value: nats://$(NATS_USER):$(NATS_PASSWORD)@nats:4222
          envFrom:
            # AWS_ENDPOINT, AWS_ACCESS_KEY_ID and their like, for scheduled backups.
            - secretRef: { name: holdfast-backup, optional: true }
            - configMapRef: { name: nats-no-login }
            - secretRef: { name: holdfast-nats-clients, optional: true }
          ports:
            - { name: http, containerPort: 3000 }
            - { name: peer, containerPort: 4000 }
            - { name: operator, containerPort: 5000 }
            - { name: metrics, containerPort: 7000 }
          # A node without a leader is alive: restarting it because others are down would make things worse.
          startupProbe:
            httpGet: { path: /livez, port: http }
            periodSeconds: 2
            failureThreshold: 150
          livenessProbe:
            httpGet: { path: /livez, port: http }
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
          readinessProbe:
            httpGet: { path: /readyz, port: http }
            periodSeconds: 2
            timeoutSeconds: 2
            failureThreshold: 2
          lifecycle:
            preStop:
              # By then no new connection is routed here. SIGTERM follows: the node finishes requests in flight, transfers leadership,
              # and stays a member until `holdfast cluster remove`.
              sleep: { seconds: 5 }
          resources:
            requests: { cpu: 500m, memory: 512Mi }
            limits: { memory: 1Gi }
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: { drop: [ALL] }
          volumeMounts:
            - { name: data, mountPath: /data }
            - { name: tls, mountPath: /tls, readOnly: true }
            - { name: tmp, mountPath: /tmp }
      volumes:
        # One certificate for all nodes. They reload a renewed one automatically.
        - name: tls
          secret: { secretName: holdfast-node-tls, defaultMode: 0440 }
        # `holdfast profile` keeps its samples here.
        - name: tmp
          emptyDir: { sizeLimit: 64Mi }
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: { storage: 20Gi }
