module github.com/holdfast-gitops/holdfast/test/cluster/newest/flux

go 1.27.0

toolchain go1.27.3

require (
	github.com/fluxcd/helm-controller v1.7.3
	github.com/fluxcd/kustomize-controller v1.10.3
	github.com/fluxcd/source-controller v1.10.3
)

replace (
	github.com/opencontainers/go-digest => github.com/opencontainers/go-digest v1.0.1-0.20220411205349-bde1400a84be
	gopkg.in/yaml.v3 => gopkg.in/yaml.v3 v3.0.1
	sigs.k8s.io/kustomize/api => sigs.k8s.io/kustomize/api v0.21.1
	sigs.k8s.io/kustomize/kyaml => sigs.k8s.io/kustomize/kyaml v0.21.1
)
