# Processes payments. Any number of instances may run, as each step is idempotent.
apiVersion: apps/v1
kind: Deployment
metadata:
  name: payments
  labels: { app.kubernetes.io/name: payments, app.kubernetes.io/component: service }
spec:
  replicas: 2
  selector:
    matchLabels: { app.kubernetes.io/name: payments, app.kubernetes.io/component: service }
  template:
    metadata:
      labels: { app.kubernetes.io/name: payments, app.kubernetes.io/component: service }
    spec:
      automountServiceAccountToken: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 65532
        runAsGroup: 65532
        fsGroup: 65532
        seccompProfile: { type: RuntimeDefault }
      # A spare belongs on another machine, but one on the same machine is better than none.
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: ScheduleAnyway
          matchLabelKeys: [pod-template-hash]
          labelSelector:
            matchLabels: { app.kubernetes.io/name: payments, app.kubernetes.io/component: service }
      containers:
        - name: payments
          image: holdfast
          args:
            - payments
            - --listen=0.0.0.0:6000
            - --log-format=json
          env:
            # Buyers return to their order there after a 3-D Secure challenge.
            - name: HOLDFAST_PUBLIC_URL
              value: http://localhost:3000
            # The service picks a node itself. A Service would keep sending requests to a lost machine.
            - name: HOLDFAST_API
              value: http://holdfast-0.holdfast:3000,http://holdfast-1.holdfast:3000,http://holdfast-2.holdfast:3000
            # Variables also reach `kubectl exec deployment/payments -- holdfast payments reconcile`.
            - { name: HOLDFAST_SERVICE_KEY, value: /secrets/payments-key }
            - name: HOLDFAST_NATS
              value: nats://$(NATS_USER):$(NATS_PASSWORD)@nats:4222
          envFrom:
            # The payment provider and its secrets: see `holdfast payments --help`. The service needs HOLDFAST_PROVIDER.
            # With the sandbox, run only one instance, because each has its own.
            - secretRef: { name: holdfast-bank, optional: true }
            - configMapRef: { name: nats-no-login }
            - secretRef: { name: holdfast-nats-clients, optional: true }
          ports: [{ name: http, containerPort: 6000 }]
          livenessProbe:
            httpGet: { path: /livez, port: http }
          readinessProbe:
            httpGet: { path: /readyz, port: http }
          resources:
            requests: { cpu: 50m, memory: 64Mi }
            limits: { memory: 256Mi }
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: { drop: [ALL] }
          volumeMounts:
            - { name: keys, mountPath: /secrets, readOnly: true }
      volumes:
        - name: keys
          secret:
            secretName: holdfast-service-keys
            defaultMode: 0440
            items: [{ key: payments-key, path: payments-key }]
---
apiVersion: v1
kind: Service
metadata:
  name: payments
  labels: { app.kubernetes.io/name: payments, app.kubernetes.io/component: service }
spec:
  selector: { app.kubernetes.io/name: payments, app.kubernetes.io/component: service }
  ports: [{ name: http, port: 80, targetPort: http }]
---
# The individual instances, for Prometheus.
apiVersion: v1
kind: Service
metadata:
  name: payments-pods
  labels: { app.kubernetes.io/name: payments, app.kubernetes.io/component: service }
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: { app.kubernetes.io/name: payments, app.kubernetes.io/component: service }
  ports: [{ name: http, port: 6000, targetPort: http }]
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: payments
spec:
  maxUnavailable: 1
  unhealthyPodEvictionPolicy: AlwaysAllow
  selector:
    matchLabels: { app.kubernetes.io/name: payments, app.kubernetes.io/component: service }
