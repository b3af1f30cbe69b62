apiVersion: v1
kind: ConfigMap
metadata:
  name: spare
data:
  owner: shop
