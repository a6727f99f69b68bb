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
  - name: nats-config
    behavior: replace
    files: [nats.conf]
patches:
  - path: nats-cluster.yaml
  - path: variables.yaml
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
  - source: { kind: ConfigMap, name: settings, fieldPath: data.backup-to }
    targets:
      - select: { kind: StatefulSet, name: holdfast }
        fieldPaths: ["spec.template.spec.containers.0.env.[name=HOLDFAST_BACKUP_TO].value"]
  - source: { kind: ConfigMap, name: settings, fieldPath: data.nodes }
    targets:
      - select: { kind: StatefulSet, name: holdfast }
        fieldPaths: [spec.replicas]
