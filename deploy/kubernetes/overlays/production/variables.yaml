apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: holdfast
spec:
  template:
    spec:
      containers:
        - name: holdfast
          env:
            - { name: HOLDFAST_TRUSTED_PROXIES, value: trusted-proxies }
            - { name: HOLDFAST_PAYMENTS, value: stripe }
            - { name: HOLDFAST_BACKUP_TO, value: backup-to }
            - { name: HOLDFAST_BACKUP_KEEP, value: "48" }
            # Where settings.env lacks these, the shop's settings apply.
            - name: HOLDFAST_STRIPE_PUBLISHABLE_KEY
              valueFrom: { configMapKeyRef: { name: settings, key: stripe-publishable-key, optional: true } }
            - name: HOLDFAST_HELP_ADDRESS
              valueFrom: { configMapKeyRef: { name: settings, key: help-address, optional: true } }
            - name: HOLDFAST_TERMS_URL
              valueFrom: { configMapKeyRef: { name: settings, key: terms-url, optional: true } }
            - name: HOLDFAST_PRIVACY_URL
              valueFrom: { configMapKeyRef: { name: settings, key: privacy-url, optional: true } }
---
# Pods wait for these secrets, instead of taking payments that nobody pays and writing emails that nobody gets.
apiVersion: apps/v1
kind: Deployment
metadata:
  name: payments
spec:
  template:
    spec:
      containers:
        - name: payments
          envFrom:
            - secretRef: { name: holdfast-bank }
            - configMapRef: { name: nats-no-login }
            - secretRef: { name: holdfast-nats-clients, optional: true }
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: notifications
spec:
  template:
    spec:
      containers:
        - name: notifications
          env:
            - name: HOLDFAST_SMTP
              valueFrom: { secretKeyRef: { optional: false } }
            - name: HOLDFAST_FROM
              valueFrom: { secretKeyRef: { optional: false } }
