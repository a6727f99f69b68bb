# Three nodes and three brokers, on the machines and for the visitors that settings.env names.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
namespace: holdfast
resources:
  - ../../base
  - nats-policies.yaml
configMapGenerator:
  - name: settings
    envs: [settings.env]
    options:
      # Read here, and not put into the cluster.
      annotations: { config.kubernetes.io/local-config: "true" }
  - name: nats-config
    behavior: replace
    files: [nats.conf]
patches:
  - path: nats-cluster.yaml
  - target: { kind: StatefulSet, name: holdfast }
    patch: |
      - op: replace
        path: /spec/template/spec/containers/0/resources
        value:
          requests: { cpu: "2", memory: 4Gi }
          limits: { memory: 8Gi }
      - op: replace
        path: /spec/volumeClaimTemplates/0/spec/resources/requests/storage
        value: 200Gi
      - op: add
        path: /spec/template/spec/containers/0/env/-
        value: { name: HOLDFAST_TRUSTED_PROXIES, value: trusted-proxies }
      - op: add
        path: /spec/template/spec/containers/0/env/-
        value: { name: HOLDFAST_PAYMENTS, value: stripe }
      - op: add
        path: /spec/template/spec/containers/0/env/-
        value: { name: HOLDFAST_STRIPE_PUBLISHABLE_KEY, value: stripe-publishable-key }
      - op: add
        path: /spec/template/spec/containers/0/env/-
        value: { name: HOLDFAST_BACKUP_TO, value: backup-to }
      - op: add
        path: /spec/template/spec/containers/0/env/-
        value: { name: HOLDFAST_BACKUP_KEEP, value: "48" }
      - op: add
        path: /spec/template/spec/containers/0/env/-
        value: { name: HOLDFAST_HELP_ADDRESS, value: help-address }
      - op: add
        path: /spec/template/spec/containers/0/env/-
        value: { name: HOLDFAST_TERMS_URL, value: terms-url }
      - op: add
        path: /spec/template/spec/containers/0/env/-
        value: { name: HOLDFAST_PRIVACY_URL, value: privacy-url }
  # Pods wait for these secrets, instead of taking payments that nobody pays and writing emails that nobody gets.
  - target: { kind: Deployment, name: payments }
    patch: |
      - op: remove
        path: /spec/template/spec/containers/0/envFrom/0/secretRef/optional
  - target: { kind: Deployment, name: notifications }
    patch: |
      - op: remove
        path: /spec/template/spec/containers/0/env/1/valueFrom/secretKeyRef/optional
      - op: remove
        path: /spec/template/spec/containers/0/env/2/valueFrom/secretKeyRef/optional
replacements:
  - source: { kind: ConfigMap, name: settings, fieldPath: data.public-url }
    targets:
      - select: { kind: StatefulSet, name: holdfast }
        fieldPaths: ["spec.template.spec.containers.0.env.[name=HOLDFAST_PUBLIC_URL].value"]
      - select: { kind: Deployment, name: payments }
        fieldPaths: ["spec.template.spec.containers.0.env.[name=HOLDFAST_PUBLIC_URL].value"]
      - select: { kind: Deployment, name: notifications }
        fieldPaths: ["spec.template.spec.containers.0.env.[name=HOLDFAST_PUBLIC_URL].value"]
  - source: { kind: ConfigMap, name: settings, fieldPath: data.public-url, options: { delimiter: /, index: 2 } }
    targets:
      - select: { kind: Ingress, name: holdfast }
        fieldPaths: [spec.rules.0.host, spec.tls.0.hosts.0]
  - source: { kind: ConfigMap, name: settings, fieldPath: data.image }
    targets:
      - select: { kind: StatefulSet, name: holdfast }
        fieldPaths: [spec.template.spec.containers.0.image]
      - select: { kind: Deployment }
        fieldPaths: [spec.template.spec.containers.0.image]
  - source: { kind: ConfigMap, name: settings, fieldPath: data.storage-class }
    targets:
      - select: { kind: StatefulSet }
        fieldPaths: [spec.volumeClaimTemplates.0.spec.storageClassName]
        options: { create: true }
  - source: { kind: ConfigMap, name: settings, fieldPath: data.ingress-class }
    targets:
      - select: { kind: Ingress, name: holdfast }
        fieldPaths: [spec.ingressClassName]
        options: { create: true }
  - source: { kind: ConfigMap, name: settings, fieldPath: data.trusted-proxies }
    targets:
      - select: { kind: StatefulSet, name: holdfast }
        fieldPaths: ["spec.template.spec.containers.0.env.[name=HOLDFAST_TRUSTED_PROXIES].value"]
  - source: { kind: ConfigMap, name: settings, fieldPath: data.stripe-publishable-key }
    targets:
      - select: { kind: StatefulSet, name: holdfast }
        fieldPaths: ["spec.template.spec.containers.0.env.[name=HOLDFAST_STRIPE_PUBLISHABLE_KEY].value"]
  - source: { kind: ConfigMap, name: settings, fieldPath: data.backup-to }
    targets:
      - select: { kind: StatefulSet, name: holdfast }
        fieldPaths: ["spec.template.spec.containers.0.env.[name=HOLDFAST_BACKUP_TO].value"]
  - source: { kind: ConfigMap, name: settings, fieldPath: data.help-address }
    targets:
      - select: { kind: StatefulSet, name: holdfast }
        fieldPaths: ["spec.template.spec.containers.0.env.[name=HOLDFAST_HELP_ADDRESS].value"]
  - source: { kind: ConfigMap, name: settings, fieldPath: data.terms-url }
    targets:
      - select: { kind: StatefulSet, name: holdfast }
        fieldPaths: ["spec.template.spec.containers.0.env.[name=HOLDFAST_TERMS_URL].value"]
  - source: { kind: ConfigMap, name: settings, fieldPath: data.privacy-url }
    targets:
      - select: { kind: StatefulSet, name: holdfast }
        fieldPaths: ["spec.template.spec.containers.0.env.[name=HOLDFAST_PRIVACY_URL].value"]
  - source: { kind: ConfigMap, name: settings, fieldPath: data.nodes }
    targets:
      - select: { kind: StatefulSet, name: holdfast }
        fieldPaths: [spec.replicas]
