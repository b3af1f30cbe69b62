apiVersion: apps/v1
kind: Deployment
metadata:
  name: web
spec:
  replicas: 1 # enough for the night
  selector:
    matchLabels: {app: web}
  template:
    metadata:
      labels: {app: web}
    spec:
      containers:
        - name: web
          image: registry.example/web:tag-0
          envFrom:
            - configMapRef: {name: settings}
          env:
            - name: GREETING
              value: hello
            - name: REGION
              value: north
