# Objects as people write them. The API server adds defaults to the elements of their lists.
apiVersion: apps/v1
kind: Deployment
spec:
  selector: {matchLabels: {app: web}}
  template:
    metadata: {labels: {app: web}}
    spec:
      containers:
        - name: web
          image: web:1
          args: [-v, -v, --port, "80"]
          ports:
            - containerPort: 80
            - containerPort: 53
              protocol: UDP
            - containerPort: 53
          env:
            - {name: POD, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
            - {name: EMPTY, value: ""}
            - {name: LEVEL, value: info}
          volumeMounts:
            - {name: all, mountPath: /a, readOnly: false}
            - {name: all, mountPath: /b}
          resources: {limits: {cpu: 0.5}}
        - name: proxy
          image: proxy:1
          ports: [{name: admin, containerPort: 90}, {containerPort: 91}]
      tolerations:
        - {operator: Exists}
        - {operator: Exists, effect: NoExecute, tolerationSeconds: 5}
      volumes:
        - name: all
          projected:
            sources:
              - serviceAccountToken: {path: token}
              - downwardAPI:
                  items:
                    - {path: name, fieldRef: {fieldPath: metadata.name}}
                    - {path: uid, fieldRef: {fieldPath: metadata.uid}}
---
apiVersion: v1
kind: Service
spec:
  clusterIP: None
  ports: [{port: 80}]
---
apiVersion: v1
kind: Service
spec:
  clusterIP: None
  ports: [{name: web, port: 80}, {name: admin, port: 81, targetPort: 90}]
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
spec:
  podSelector: {}
  ingress:
    - ports: [{port: 53}]
    - ports: [{port: 53}]
      from: [{podSelector: {}}, {namespaceSelector: {}}]
    - ports: [{port: 53, protocol: UDP}, {port: 53}, {port: 80}]
    - {}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
roleRef: {kind: ClusterRole, name: view}
subjects: [{kind: User, name: shop}, {kind: Group, name: shop}, {kind: ServiceAccount, name: web}]
---
apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
spec:
  scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: web}
  maxReplicas: 5
  metrics:
    - {type: Resource, resource: {name: cpu, target: {type: AverageValue, averageValue: 0.5}}}
    - {type: Resource, resource: {name: memory, target: {type: AverageValue, averageValue: 1024Mi}}}
---
apiVersion: v1
kind: LimitRange
spec:
  limits:
    - {type: Container, max: {cpu: 2}}
    - {type: Pod, max: {memory: 1024Mi}}
---
apiVersion: kustomize.toolkit.fluxcd.io/v1
kind: Kustomization
spec:
  interval: 1h
  prune: true
  sourceRef: {kind: GitRepository, name: fleet}
  postBuild:
    substituteFrom: [{kind: ConfigMap, name: cluster}, {kind: Secret, name: cluster}]
