apiVersion: v1
data:
  nats.conf: |
    # One broker. The ledger fills it again if it loses something: see docs/operating/BROKER.md.
    listen: 0.0.0.0:4222
    http: 0.0.0.0:8222
    authorization: $NATS_LOGIN
    jetstream {
      store_dir: /data
      sync_interval: "10s"
    }
kind: ConfigMap
metadata:
  labels:
    app.kubernetes.io/part-of: holdfast
  name: nats-config-9kd4m56b62
  namespace: holdfast
---
apiVersion: v1
data:
  NATS_PASSWORD: ""
  NATS_USER: ""
kind: ConfigMap
metadata:
  labels:
    app.kubernetes.io/part-of: holdfast
  name: nats-no-login-k86thccttf
  namespace: holdfast
---
apiVersion: v1
kind: Service
metadata:
  labels:
    app.kubernetes.io/component: node
    app.kubernetes.io/name: holdfast
    app.kubernetes.io/part-of: holdfast
  name: holdfast
  namespace: holdfast
spec:
  clusterIP: None
  ports:
  - name: http
    port: 3000
    targetPort: http
  - name: peer
    port: 4000
    targetPort: peer
  - name: operator
    port: 5000
    targetPort: operator
  - name: metrics
    port: 7000
    targetPort: metrics
  publishNotReadyAddresses: true
  selector:
    app.kubernetes.io/component: node
    app.kubernetes.io/name: holdfast
---
apiVersion: v1
kind: Service
metadata:
  labels:
    app.kubernetes.io/component: node
    app.kubernetes.io/name: holdfast
    app.kubernetes.io/part-of: holdfast
  name: holdfast-ready
  namespace: holdfast
spec:
  ports:
  - name: http
    port: 80
    targetPort: http
  selector:
    app.kubernetes.io/component: node
    app.kubernetes.io/name: holdfast
---
apiVersion: v1
kind: Service
metadata:
  labels:
    app.kubernetes.io/name: nats
    app.kubernetes.io/part-of: holdfast
  name: nats
  namespace: holdfast
spec:
  clusterIP: None
  ports:
  - name: client
    port: 4222
    targetPort: client
  selector:
    app.kubernetes.io/name: nats
---
apiVersion: v1
kind: Service
metadata:
  labels:
    app.kubernetes.io/component: service
    app.kubernetes.io/name: notifications
    app.kubernetes.io/part-of: holdfast
  name: notifications-pods
  namespace: holdfast
spec:
  clusterIP: None
  ports:
  - name: http
    port: 6000
    targetPort: http
  publishNotReadyAddresses: true
  selector:
    app.kubernetes.io/component: service
    app.kubernetes.io/name: notifications
---
apiVersion: v1
kind: Service
metadata:
  labels:
    app.kubernetes.io/component: service
    app.kubernetes.io/name: payments
    app.kubernetes.io/part-of: holdfast
  name: payments
  namespace: holdfast
spec:
  ports:
  - name: http
    port: 80
    targetPort: http
  selector:
    app.kubernetes.io/component: service
    app.kubernetes.io/name: payments
---
apiVersion: v1
kind: Service
metadata:
  labels:
    app.kubernetes.io/component: service
    app.kubernetes.io/name: payments
    app.kubernetes.io/part-of: holdfast
  name: payments-pods
  namespace: holdfast
spec:
  clusterIP: None
  ports:
  - name: http
    port: 6000
    targetPort: http
  publishNotReadyAddresses: true
  selector:
    app.kubernetes.io/component: service
    app.kubernetes.io/name: payments
---
apiVersion: apps/v1
kind: Deployment
metadata:
  labels:
    app.kubernetes.io/component: service
    app.kubernetes.io/name: notifications
    app.kubernetes.io/part-of: holdfast
  name: notifications
  namespace: holdfast
spec:
  replicas: 1
  selector:
    matchLabels:
      app.kubernetes.io/component: service
      app.kubernetes.io/name: notifications
  template:
    metadata:
      labels:
        app.kubernetes.io/component: service
        app.kubernetes.io/name: notifications
        app.kubernetes.io/part-of: holdfast
    spec:
      automountServiceAccountToken: false
      containers:
      - args:
        - notifications
        - --key=/secrets/notifications-key
        - --listen=0.0.0.0:6000
        - --log-format=json
        env:
        - name: HOLDFAST_API
          value: http://holdfast-0.holdfast:3000
        - name: HOLDFAST_PUBLIC_URL
          value: http://localhost:3000
        - name: HOLDFAST_OUTBOX
          valueFrom:
            secretKeyRef:
              key: outbox
              name: holdfast-mail
              optional: true
        - name: HOLDFAST_SMTP
          valueFrom:
            secretKeyRef:
              key: smtp
              name: holdfast-mail
              optional: true
        - name: HOLDFAST_FROM
          valueFrom:
            secretKeyRef:
              key: from
              name: holdfast-mail
              optional: true
        - name: HOLDFAST_NATS
          value: nats://$(NATS_USER):$(NATS_PASSWORD)@nats:4222
        envFrom:
        - configMapRef:
            name: nats-no-login-k86thccttf
        - secretRef:
            name: holdfast-nats-clients
            optional: true
        image: holdfast:0.7.0
        livenessProbe:
          httpGet:
            path: /livez
            port: http
        name: notifications
        ports:
        - containerPort: 6000
          name: http
        readinessProbe:
          httpGet:
            path: /readyz
            port: http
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
        volumeMounts:
        - mountPath: /secrets
          name: keys
          readOnly: true
        - mountPath: /mail
          name: mail
        workingDir: /mail
      securityContext:
        fsGroup: 65532
        runAsGroup: 65532
        runAsNonRoot: true
        runAsUser: 65532
        seccompProfile:
          type: RuntimeDefault
      topologySpreadConstraints:
      - labelSelector:
          matchLabels:
            app.kubernetes.io/component: service
            app.kubernetes.io/name: notifications
        matchLabelKeys:
        - pod-template-hash
        maxSkew: 1
        topologyKey: kubernetes.io/hostname
        whenUnsatisfiable: ScheduleAnyway
      volumes:
      - name: keys
        secret:
          defaultMode: 288
          items:
          - key: notifications-key
            path: notifications-key
          secretName: holdfast-service-keys
      - emptyDir:
          sizeLimit: 64Mi
        name: mail
---
apiVersion: apps/v1
kind: Deployment
metadata:
  labels:
    app.kubernetes.io/component: operator
    app.kubernetes.io/name: operator
    app.kubernetes.io/part-of: holdfast
  name: operator
  namespace: holdfast
spec:
  replicas: 1
  selector:
    matchLabels:
      app.kubernetes.io/component: operator
      app.kubernetes.io/name: operator
  template:
    metadata:
      labels:
        app.kubernetes.io/component: operator
        app.kubernetes.io/name: operator
        app.kubernetes.io/part-of: holdfast
        holdfast.example/operator: "true"
    spec:
      automountServiceAccountToken: false
      containers:
      - args:
        - cluster
        - status
        - --follow
        env:
        - name: HOLDFAST_OPERATOR
          value: holdfast-0.holdfast:5000
        - name: HOLDFAST_TLS_CERT
          value: /tls/tls.crt
        - name: HOLDFAST_TLS_KEY
          value: /tls/tls.key
        - name: HOLDFAST_TLS_CA
          value: /tls/ca.crt
        envFrom:
        - secretRef:
            name: holdfast-backup
            optional: true
        image: holdfast:0.7.0
        name: operator
        resources:
          limits:
            memory: 512Mi
          requests:
            cpu: 10m
            memory: 32Mi
        securityContext:
          allowPrivilegeEscalation: false
          capabilities:
            drop:
            - ALL
          readOnlyRootFilesystem: true
        volumeMounts:
        - mountPath: /tls
          name: tls
          readOnly: true
        - mountPath: /keys
          name: keys
          readOnly: true
        - mountPath: /tmp
          name: tmp
      securityContext:
        fsGroup: 65532
        runAsGroup: 65532
        runAsNonRoot: true
        runAsUser: 65532
        seccompProfile:
          type: RuntimeDefault
      volumes:
      - name: tls
        secret:
          defaultMode: 288
          secretName: holdfast-operator-tls
      - name: keys
        secret:
          defaultMode: 288
          secretName: holdfast-service-keys
      - emptyDir: {}
        name: tmp
---
apiVersion: apps/v1
kind: Deployment
metadata:
  labels:
    app.kubernetes.io/component: service
    app.kubernetes.io/name: payments
    app.kubernetes.io/part-of: holdfast
  name: payments
  namespace: holdfast
spec:
  replicas: 1
  selector:
    matchLabels:
      app.kubernetes.io/component: service
      app.kubernetes.io/name: payments
  template:
    metadata:
      labels:
        app.kubernetes.io/component: service
        app.kubernetes.io/name: payments
        app.kubernetes.io/part-of: holdfast
    spec:
      automountServiceAccountToken: false
      containers:
      - args:
        - payments
        - --listen=0.0.0.0:6000
        - --log-format=json
        env:
        - name: HOLDFAST_API
          value: http://holdfast-0.holdfast:3000
        - name: HOLDFAST_PUBLIC_URL
          value: http://localhost:3000
        - name: HOLDFAST_SERVICE_KEY
          value: /secrets/payments-key
        - name: HOLDFAST_NATS
          value: nats://$(NATS_USER):$(NATS_PASSWORD)@nats:4222
        envFrom:
        - secretRef:
            name: holdfast-bank
            optional: true
        - configMapRef:
            name: nats-no-login-k86thccttf
        - secretRef:
            name: holdfast-nats-clients
            optional: true
        image: holdfast:0.7.0
        livenessProbe:
          httpGet:
            path: /livez
            port: http
        name: payments
        ports:
        - containerPort: 6000
          name: http
        readinessProbe:
          httpGet:
            path: /readyz
            port: http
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
        volumeMounts:
        - mountPath: /secrets
          name: keys
          readOnly: true
      securityContext:
        fsGroup: 65532
        runAsGroup: 65532
        runAsNonRoot: true
        runAsUser: 65532
        seccompProfile:
          type: RuntimeDefault
      topologySpreadConstraints:
      - labelSelector:
          matchLabels:
            app.kubernetes.io/component: service
            app.kubernetes.io/name: payments
        matchLabelKeys:
        - pod-template-hash
        maxSkew: 1
        topologyKey: kubernetes.io/hostname
        whenUnsatisfiable: ScheduleAnyway
      volumes:
      - name: keys
        secret:
          defaultMode: 288
          items:
          - key: payments-key
            path: payments-key
          secretName: holdfast-service-keys
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  labels:
    app.kubernetes.io/component: node
    app.kubernetes.io/name: holdfast
    app.kubernetes.io/part-of: holdfast
  name: holdfast
  namespace: holdfast
spec:
  persistentVolumeClaimRetentionPolicy:
    whenDeleted: Retain
    whenScaled: Retain
  podManagementPolicy: Parallel
  replicas: 1
  selector:
    matchLabels:
      app.kubernetes.io/component: node
      app.kubernetes.io/name: holdfast
  serviceName: holdfast
  template:
    metadata:
      labels:
        app.kubernetes.io/component: node
        app.kubernetes.io/name: holdfast
        app.kubernetes.io/part-of: holdfast
    spec:
      automountServiceAccountToken: false
      containers:
      - args:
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
        - --drain-s=0
        - --log-format=json
        - --voters-target=1
        env:
        - name: POD_NAME
          valueFrom:
            fieldRef:
              fieldPath: metadata.name
        - name: HOLDFAST_PUBLIC_URL
          value: http://localhost:3000
        - name: HOLDFAST_NATS
          value: nats://$(NATS_USER):$(NATS_PASSWORD)@nats:4222
        envFrom:
        - secretRef:
            name: holdfast-backup
            optional: true
        - configMapRef:
            name: nats-no-login-k86thccttf
        - secretRef:
            name: holdfast-nats-clients
            optional: true
        image: holdfast:0.7.0
        lifecycle:
          preStop:
            sleep:
              seconds: 5
        livenessProbe:
          failureThreshold: 6
          httpGet:
            path: /livez
            port: http
          periodSeconds: 10
          timeoutSeconds: 5
        name: holdfast
        ports:
        - containerPort: 3000
          name: http
        - containerPort: 4000
          name: peer
        - containerPort: 5000
          name: operator
        - containerPort: 7000
          name: metrics
        readinessProbe:
          failureThreshold: 2
          httpGet:
            path: /readyz
            port: http
          periodSeconds: 2
          timeoutSeconds: 2
        resources:
          limits:
            memory: 1Gi
          requests:
            cpu: 500m
            memory: 512Mi
        securityContext:
          allowPrivilegeEscalation: false
          capabilities:
            drop:
            - ALL
          readOnlyRootFilesystem: true
        startupProbe:
          failureThreshold: 150
          httpGet:
            path: /livez
            port: http
          periodSeconds: 2
        volumeMounts:
        - mountPath: /data
          name: data
        - mountPath: /tls
          name: tls
          readOnly: true
        - mountPath: /tmp
          name: tmp
      securityContext:
        fsGroup: 65532
        fsGroupChangePolicy: OnRootMismatch
        runAsGroup: 65532
        runAsNonRoot: true
        runAsUser: 65532
        seccompProfile:
          type: RuntimeDefault
      terminationGracePeriodSeconds: 60
      volumes:
      - name: tls
        secret:
          defaultMode: 288
          secretName: holdfast-node-tls
      - emptyDir:
          sizeLimit: 64Mi
        name: tmp
  updateStrategy:
    type: RollingUpdate
  volumeClaimTemplates:
  - metadata:
      labels:
        app.kubernetes.io/part-of: holdfast
      name: data
    spec:
      accessModes:
      - ReadWriteOnce
      resources:
        requests:
          storage: 20Gi
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  labels:
    app.kubernetes.io/name: nats
    app.kubernetes.io/part-of: holdfast
  name: nats
  namespace: holdfast
spec:
  replicas: 1
  selector:
    matchLabels:
      app.kubernetes.io/name: nats
  serviceName: nats
  template:
    metadata:
      labels:
        app.kubernetes.io/name: nats
        app.kubernetes.io/part-of: holdfast
    spec:
      automountServiceAccountToken: false
      containers:
      - args:
        - --config
        - /etc/nats/nats.conf
        env:
        - name: NATS_LOGIN
          value: '{ user: "$(NATS_USER)", password: "$(NATS_PASSWORD)" }'
        envFrom:
        - configMapRef:
            name: nats-no-login-k86thccttf
        - secretRef:
            name: holdfast-nats-servers
            optional: true
        image: nats:2.15.1-alpine
        livenessProbe:
          httpGet:
            path: /healthz?js-server-only=true
            port: monitor
          initialDelaySeconds: 10
        name: nats
        ports:
        - containerPort: 4222
          name: client
        - containerPort: 8222
          name: monitor
        readinessProbe:
          httpGet:
            path: /healthz
            port: monitor
        resources:
          limits:
            memory: 512Mi
          requests:
            cpu: 100m
            memory: 128Mi
        securityContext:
          allowPrivilegeEscalation: false
          capabilities:
            drop:
            - ALL
          readOnlyRootFilesystem: true
        volumeMounts:
        - mountPath: /etc/nats
          name: config
        - mountPath: /data
          name: data
      securityContext:
        fsGroup: 1000
        runAsGroup: 1000
        runAsNonRoot: true
        runAsUser: 1000
        seccompProfile:
          type: RuntimeDefault
      volumes:
      - configMap:
          name: nats-config-9kd4m56b62
        name: config
  volumeClaimTemplates:
  - metadata:
      labels:
        app.kubernetes.io/part-of: holdfast
      name: data
    spec:
      accessModes:
      - ReadWriteOnce
      resources:
        requests:
          storage: 10Gi
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  labels:
    app.kubernetes.io/part-of: holdfast
  name: holdfast
  namespace: holdfast
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      app.kubernetes.io/component: node
      app.kubernetes.io/name: holdfast
  unhealthyPodEvictionPolicy: IfHealthyBudget
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  labels:
    app.kubernetes.io/part-of: holdfast
  name: notifications
  namespace: holdfast
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      app.kubernetes.io/component: service
      app.kubernetes.io/name: notifications
  unhealthyPodEvictionPolicy: AlwaysAllow
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  labels:
    app.kubernetes.io/part-of: holdfast
  name: payments
  namespace: holdfast
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      app.kubernetes.io/component: service
      app.kubernetes.io/name: payments
  unhealthyPodEvictionPolicy: AlwaysAllow
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  labels:
    app.kubernetes.io/part-of: holdfast
  name: holdfast-node
  namespace: holdfast
spec:
  ingress:
  - ports:
    - port: http
    - port: metrics
  - from:
    - podSelector:
        matchLabels:
          app.kubernetes.io/component: node
          app.kubernetes.io/name: holdfast
    ports:
    - port: peer
    - port: operator
  - from:
    - podSelector:
        matchLabels:
          holdfast.example/operator: "true"
    ports:
    - port: operator
  podSelector:
    matchLabels:
      app.kubernetes.io/component: node
      app.kubernetes.io/name: holdfast
  policyTypes:
  - Ingress
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  labels:
    app.kubernetes.io/part-of: holdfast
  name: nats
  namespace: holdfast
spec:
  ingress:
  - from:
    - podSelector:
        matchLabels:
          app.kubernetes.io/part-of: holdfast
    ports:
    - port: client
  podSelector:
    matchLabels:
      app.kubernetes.io/name: nats
  policyTypes:
  - Ingress
