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
  - target: { kind: Deployment, name: operator }
    patch: |
      - op: replace
        path: /spec/template/spec/containers/0/env/0/value
        value: holdfast-0.holdfast:5000
  - target: { kind: Deployment, name: payments }
    patch: |
      - op: replace
        path: /spec/template/spec/containers/0/env/1/value
        value: http://holdfast-0.holdfast:3000
  - target: { kind: Deployment, name: notifications }
    patch: |
      - op: replace
        path: /spec/template/spec/containers/0/env/3/value
        value: http://holdfast-0.holdfast:3000
  - target: { kind: Ingress, name: holdfast }
    patch: |
      $patch: delete
      apiVersion: networking.k8s.io/v1
      kind: Ingress
      metadata:
        name: holdfast
