# One node and its broker, to try things out: a machine failure takes the service down.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
namespace: holdfast
resources:
  - ../../base
replicas:
  - { name: holdfast, count: 1 }
  - { name: payments, count: 1 }
  - { name: notifications, count: 1 }
patches:
  - target: { kind: StatefulSet, name: holdfast }
    patch: |
      - op: remove
        path: /spec/template/spec/topologySpreadConstraints
      - op: add
        path: /spec/template/spec/containers/0/args/-
        value: --voters-target=1
      # There is no other node that could be down.
      - op: replace
        path: /spec/updateStrategy/type
        value: RollingUpdate
  - path: variables.yaml
  - target: { kind: Ingress, name: holdfast }
    patch: |
      $patch: delete
      apiVersion: networking.k8s.io/v1
      kind: Ingress
      metadata:
        name: holdfast
