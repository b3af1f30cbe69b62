---
# The shop's front end.
apiVersion: apps/v1
kind: Deployment
metadata:
  name: web   # do not rename
  labels: &labels
    app: web

spec:
  replicas: 2 # scaled by hand

  selector:
    matchLabels: {app: web}
  template:
    metadata:
      labels: *labels
    spec:
      containers:
        - name: init
          image: x:1
        - name: web
          image: "shop/web:1.0"  # pinned
          args: ["--verbose", '--a-rather-long-argument=that goes on and on, and on, past any line width a formatter would keep']
          env:
            # where the database is
            - name: DB
              value: 'db.example'

            - name: MODE
              value: fast
            - name: LAST
              value: "on"
          resources:
            limits:
              cpu: 1000m
        - name: mid
          args:
            - a
            - b
          image: y:1
        - name: log
          image: shop/log:1.0

# the end
