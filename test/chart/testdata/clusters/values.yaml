gitmirror: {authors: both}
networkPolicy: {enabled: true}
monitoring: {podMonitor: {enabled: true}}
clusters:
  admissionURL: https://holdfast.example.org
  audit: true
  service: {type: LoadBalancer}
  holders:
    - {kubeProvider: edge, applier: flux, secretName: edge, extraArgs: [--feature-gates=DirectSourceFetch=true]}
    - {kubeProvider: prod, applier: argocd, secretName: prod-kubeconfig, secretKey: config, namespace: gitops}
