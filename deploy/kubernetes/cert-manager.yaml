# Renews the certificates of nodes and operators, where cert-manager runs. deploy/README.md puts the cluster's id in place of CLUSTER.
# The secret holdfast-authority has the certificate and the key of the CA.
apiVersion: cert-manager.io/v1
kind: Issuer
metadata:
  name: holdfast
  namespace: holdfast
spec:
  ca: { secretName: holdfast-authority }
---
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  name: holdfast-node
  namespace: holdfast
spec:
  secretName: holdfast-node-tls
  uris: ["holdfast://CLUSTER/any"]
  duration: 2160h
  renewBefore: 720h
  privateKey: { algorithm: ECDSA, rotationPolicy: Always }
  usages: [digital signature, server auth, client auth]
  issuerRef: { name: holdfast, kind: Issuer }
---
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  name: holdfast-operator
  namespace: holdfast
spec:
  secretName: holdfast-operator-tls
  uris: ["holdfast://CLUSTER/operator"]
  duration: 2160h
  renewBefore: 720h
  privateKey: { algorithm: ECDSA, rotationPolicy: Always }
  usages: [digital signature, server auth, client auth]
  issuerRef: { name: holdfast, kind: Issuer }
