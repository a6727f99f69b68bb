# The public side: pages, API, and the payment provider's webhooks. An overlay sets host and class.
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: holdfast
spec:
  rules:
    - host: set-by-the-overlay
      http:
        paths:
          - path: /webhooks/
            pathType: Prefix
            backend: { service: { name: payments, port: { name: http } } }
          - path: /
            pathType: Prefix
            backend: { service: { name: holdfast-ready, port: { name: http } } }
  tls:
    - hosts: [set-by-the-overlay]
      secretName: holdfast-public-tls
