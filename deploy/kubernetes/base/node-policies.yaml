apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: holdfast
spec:
  # A second node down would lose the quorum.
  maxUnavailable: 1
  # A node that is not ready can be evicted while all others are. With two of them, neither is: both may still vote.
  unhealthyPodEvictionPolicy: IfHealthyBudget
  selector:
    matchLabels: { app.kubernetes.io/name: holdfast, app.kubernetes.io/component: node }
---
# Clients and metrics scrapers may come from anywhere. Nodes reach nodes, and operators' pods reach the listener for operators.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: holdfast-node
spec:
  podSelector:
    matchLabels: { app.kubernetes.io/name: holdfast, app.kubernetes.io/component: node }
  policyTypes: [Ingress]
  ingress:
    - ports: [{ port: http }, { port: metrics }]
    - ports: [{ port: peer }, { port: operator }]
      from:
        - podSelector:
            matchLabels: { app.kubernetes.io/name: holdfast, app.kubernetes.io/component: node }
    - ports: [{ port: operator }]
      from:
        - podSelector:
            matchLabels: { holdfast.example/operator: "true" }
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: nats
spec:
  podSelector:
    matchLabels: { app.kubernetes.io/name: nats }
  policyTypes: [Ingress]
  ingress:
    - ports: [{ port: client }]
      from:
        - podSelector:
            matchLabels: { app.kubernetes.io/part-of: holdfast }
