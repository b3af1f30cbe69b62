---
# The shop's front end.
apiVersion: apps/v1
kind: Deployment
metadata:
  name: web   # do not rename
  labels: &labels
    app: web
  annotations:
    a: "1e3"
    b: "yes"

spec:
  replicas: 2 # scaled by hand

  selector:
    matchLabels: {app: web, tier: front}
  template:
    metadata:
      labels: *labels
    spec:
      containers:
        - name: web
          image: "shop/web:1.0"  # pinned
          args: ["--verbose", '--a-rather-long-argument=that goes on and on, and on, past any line width a formatter would keep']
          env:
            # where the database is
            - name: DB
              value: 'db.example'

            - name: MODE
              value: fast
          resources:
            limits:
              cpu: 1000m
              memory: 1Gi
        - name: log
          image: shop/log:1.0
          ports:
            - name: http
              containerPort: 80

# the end
