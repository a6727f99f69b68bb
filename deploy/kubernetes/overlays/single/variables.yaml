# There is only one node to call.
apiVersion: apps/v1
kind: Deployment
metadata:
  name: operator
spec:
  template:
    spec:
      containers:
        - name: operator
          env:
            - { name: HOLDFAST_OPERATOR, value: "holdfast-0.holdfast:5000" }
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: payments
spec:
  template:
    spec:
      containers:
        - name: payments
          env:
            - { name: HOLDFAST_API, value: "http://holdfast-0.holdfast:3000" }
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
            - { name: HOLDFAST_API, value: "http://holdfast-0.holdfast:3000" }
