# A broker becomes ready only with a second one, so all start together and find each other before that.
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: nats
spec:
  replicas: 3
  podManagementPolicy: Parallel
  template:
    spec:
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: DoNotSchedule
          labelSelector:
            matchLabels: { app.kubernetes.io/name: nats }
        - maxSkew: 1
          topologyKey: topology.kubernetes.io/zone
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels: { app.kubernetes.io/name: nats }
      containers:
        - name: nats
          env:
            - name: POD_NAME
              valueFrom: { fieldRef: { fieldPath: metadata.name } }
            - name: NATS_ROUTES
              value: >-
                ["nats://$(NATS_USER):$(NATS_PASSWORD)@nats-0.nats:6222",
                "nats://$(NATS_USER):$(NATS_PASSWORD)@nats-1.nats:6222",
                "nats://$(NATS_USER):$(NATS_PASSWORD)@nats-2.nats:6222"]
          ports: [{ name: cluster, containerPort: 6222 }]
---
apiVersion: v1
kind: Service
metadata:
  name: nats
spec:
  publishNotReadyAddresses: true
