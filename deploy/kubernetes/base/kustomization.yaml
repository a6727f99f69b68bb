# Holdfast on Kubernetes: three nodes, the two services, a broker, and a pod for operators. Overlays add what differs by place.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - node.yaml
  - node-services.yaml
  - node-policies.yaml
  - operator.yaml
  - payments.yaml
  - notifications.yaml
  - nats.yaml
  - ingress.yaml
labels:
  - pairs:
      app.kubernetes.io/part-of: holdfast
    includeTemplates: true
configMapGenerator:
  - name: nats-config
    files:
      - nats.conf
  # Without the secrets holdfast-nats-clients and holdfast-nats-servers, which override these, the brokers have no password.
  - name: nats-no-login
    literals: [NATS_USER=, NATS_PASSWORD=]
images:
  - name: holdfast
    newTag: 0.7.0
