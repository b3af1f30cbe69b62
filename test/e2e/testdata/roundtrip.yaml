# Objects as people write them. The test adds their metadata.
apiVersion: apps/v1
kind: Deployment
spec:
  replicas: 2
  selector: {matchLabels: &labels {app: web}}
  template:
    metadata: {labels: *labels}
    spec:
      serviceAccountName: web
      containers:
        - name: web
          image: shop/web:1.0.0
          args: [-v, --port, "80"]
          ports:
            - containerPort: &port 80
            - {containerPort: 53, protocol: UDP}
          env:
            - {name: POD, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
            - name: LEVEL # or debug
              value: info
          readinessProbe: &probe
            httpGet: {port: *port}
          livenessProbe:
            <<: *probe
            periodSeconds: 30
          volumeMounts: [{name: settings, mountPath: /etc/web}]
          resources: {limits: {cpu: 0.5, memory: 1024Mi}}
        - {name: proxy, image: proxy}
      volumes:
        - {name: settings, configMap: {name: settings}}
        - {name: tmp, emptyDir: {}}
---
apiVersion: apps/v1
kind: StatefulSet
spec:
  serviceName: db
  selector: {matchLabels: {app: db}}
  template:
    metadata: {labels: {app: db, tier: data}}
    spec:
      initContainers: [{name: init, image: "db:1", command: [sh, -c, init]}]
      containers: [{name: db, image: "db:1", envFrom: [{secretRef: {name: db}}]}]
  volumeClaimTemplates:
  - metadata: {name: data}
    spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
---
apiVersion: apps/v1
kind: DaemonSet
spec:
  selector: {matchLabels: {app: log}}
  template:
    metadata: {labels: {app: log}}
    spec:
      nodeSelector: {kubernetes.io/os: linux}
      tolerations: [{operator: Exists}, {key: gpu, effect: NoSchedule}]
      containers: [{name: log, image: "log:latest", securityContext: {privileged: false}}]
      volumes: [{name: logs, hostPath: {path: /var/log}}]
---
apiVersion: batch/v1
kind: CronJob
spec:
  schedule: 0 0 29 2 *
  jobTemplate:
    spec:
      template:
        spec:
          restartPolicy: Never
          containers: [{name: report, image: "report:2", args: [daily]}]
---
apiVersion: v1
kind: Service
spec:
  clusterIP: None
  selector: {app: web}
  ports:
  - {name: web, port: 80}
  - name: admin
    port: 81
    targetPort: admin
---
apiVersion: v1
kind: ConfigMap
data:
  level: info # or debug
  empty: ""
  app.conf: |
    port 80
    workers 2
---
apiVersion: v1
kind: ServiceAccount
automountServiceAccountToken: false
imagePullSecrets: [{name: registry}, {name: mirror}]
---
apiVersion: networking.k8s.io/v1
kind: Ingress
spec:
  tls: [{hosts: [shop.example], secretName: shop}]
  rules:
  - host: shop.example
    http:
      paths:
      - {path: /, pathType: Prefix, backend: {service: {name: web, port: {number: 80}}}}
      - {path: /api, pathType: Prefix, backend: {service: {name: api, port: {name: http}}}}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
spec:
  podSelector: {}
  ingress:
  - ports: [{port: 80}, {port: 53, protocol: UDP}]
    from: [{podSelector: {matchLabels: {app: web}}}]
  egress: [{}]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
rules:
- {apiGroups: [""], resources: [pods, services], verbs: [get, list]}
- {apiGroups: [apps], resources: [deployments], verbs: ["*"]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
roleRef: {kind: ClusterRole, name: view}
subjects: [{kind: User, name: shop}, {kind: Group, name: bank}]
---
apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
spec:
  scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: none}
  maxReplicas: 5
  behavior: {scaleDown: {stabilizationWindowSeconds: 60}}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
spec:
  maxUnavailable: 1
  selector: {matchExpressions: [{key: app, operator: In, values: [web, api]}]}
---
apiVersion: kustomize.toolkit.fluxcd.io/v1
kind: Kustomization
spec:
  suspend: true
  interval: 1h
  prune: true
  sourceRef: {kind: GitRepository, name: fleet}
  dependsOn: [{name: infra}, {name: db}]
  postBuild:
    substitute: {zone: eu}
    substituteFrom: [{kind: ConfigMap, name: cluster}, {kind: Secret, name: cluster}]
