# A pod for operators' commands: `kubectl -n holdfast exec deployment/operator -- holdfast cluster status`.
# Its log has a line whenever the cluster's fault tolerance changes.
apiVersion: apps/v1
kind: Deployment
metadata:
  name: operator
  labels: { app.kubernetes.io/name: operator, app.kubernetes.io/component: operator }
spec:
  replicas: 1
  selector:
    matchLabels: { app.kubernetes.io/name: operator, app.kubernetes.io/component: operator }
  template:
    metadata:
      labels:
        app.kubernetes.io/name: operator
        app.kubernetes.io/component: operator
        # The network policy opens the nodes' listener for operators to pods with this label.
        holdfast.example/operator: "true"
    spec:
      automountServiceAccountToken: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 65532
        runAsGroup: 65532
        fsGroup: 65532
        seccompProfile: { type: RuntimeDefault }
      containers:
        - name: operator
          image: holdfast
          args: [cluster, status, --follow]
          env:
            - name: HOLDFAST_OPERATOR
              value: holdfast-0.holdfast:5000,holdfast-1.holdfast:5000,holdfast-2.holdfast:5000
            - { name: HOLDFAST_TLS_CERT, value: /tls/tls.crt }
            - { name: HOLDFAST_TLS_KEY, value: /tls/tls.key }
            - { name: HOLDFAST_TLS_CA, value: /tls/ca.crt }
          envFrom:
            - secretRef: { name: holdfast-backup, optional: true }
          resources:
            requests: { cpu: 10m, memory: 32Mi }
            limits: { memory: 512Mi }
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: { drop: [ALL] }
          volumeMounts:
            - { name: tls, mountPath: /tls, readOnly: true }
            - { name: keys, mountPath: /keys, readOnly: true }
            - { name: tmp, mountPath: /tmp }
      volumes:
        - name: tls
          secret: { secretName: holdfast-operator-tls, defaultMode: 0440 }
        # `holdfast keys service` registers them.
        - name: keys
          secret: { secretName: holdfast-service-keys, defaultMode: 0440 }
        # `holdfast backup drill` restores here.
        - name: tmp
          emptyDir: {}
