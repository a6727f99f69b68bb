# Sends emails and webhooks.
apiVersion: apps/v1
kind: Deployment
metadata:
  name: notifications
  labels: { app.kubernetes.io/name: notifications, app.kubernetes.io/component: service }
spec:
  replicas: 2
  selector:
    matchLabels: { app.kubernetes.io/name: notifications, app.kubernetes.io/component: service }
  template:
    metadata:
      labels: { app.kubernetes.io/name: notifications, app.kubernetes.io/component: service }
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
            matchLabels: { app.kubernetes.io/name: notifications, app.kubernetes.io/component: service }
      containers:
        - name: notifications
          image: holdfast
          workingDir: /mail
          args:
            - notifications
            - --key=/secrets/notifications-key
            - --listen=0.0.0.0:6000
            - --log-format=json
          env:
            # Links in emails begin with it.
            - name: HOLDFAST_PUBLIC_URL
              value: http://localhost:3000
            # The service needs either a directory for emails, or a mail server.
            - name: HOLDFAST_OUTBOX
              valueFrom: { secretKeyRef: { name: holdfast-mail, key: outbox, optional: true } }
            - name: HOLDFAST_SMTP
              valueFrom: { secretKeyRef: { name: holdfast-mail, key: smtp, optional: true } }
            # The sender: an address that the mail server lets this account send from.
            - name: HOLDFAST_FROM
              valueFrom: { secretKeyRef: { name: holdfast-mail, key: from, optional: true } }
            # The service picks a node itself. A Service would keep sending requests to a lost machine.
            - name: HOLDFAST_API
              value: http://holdfast-0.holdfast:3000,http://holdfast-1.holdfast:3000,http://holdfast-2.holdfast:3000
            - name: HOLDFAST_NATS
              value: nats://$(NATS_USER):$(NATS_PASSWORD)@nats:4222
          envFrom:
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
            - { name: mail, mountPath: /mail }
      volumes:
        - name: keys
          secret:
            secretName: holdfast-service-keys
            defaultMode: 0440
            items: [{ key: notifications-key, path: notifications-key }]
        - name: mail
          emptyDir: { sizeLimit: 64Mi }
---
# The individual instances, for Prometheus.
apiVersion: v1
kind: Service
metadata:
  name: notifications-pods
  labels: { app.kubernetes.io/name: notifications, app.kubernetes.io/component: service }
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: { app.kubernetes.io/name: notifications, app.kubernetes.io/component: service }
  ports: [{ name: http, port: 6000, targetPort: http }]
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: notifications
spec:
  maxUnavailable: 1
  unhealthyPodEvictionPolicy: AlwaysAllow
  selector:
    matchLabels: { app.kubernetes.io/name: notifications, app.kubernetes.io/component: service }
