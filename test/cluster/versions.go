package cluster

import (
	"fmt"
	"os"
	"path/filepath"
)

const (
	// versionsVariable is oldest or newest, for `make test-versions`. Without it, a world has the usual versions.
	versionsVariable = "VERSIONS"
	// pinnedVariable, set to 1, makes a world compile etcd and Kubernetes although micromamba could fetch them.
	pinnedVariable = "PINNED"
)

// versions say which Kubernetes, Flux and Argo CD a world runs.
type versions struct {
	condaKubernetes string // the version to take from conda-forge; "": compile kubeVersion
	condaRequired   bool   // no other Kubernetes may stand in
	condaHelm       string // the version that Argo CD's repo-server calls, from conda-forge; "": the one that test/chart pins

	// The folders of the modules that pin the programs, below test/cluster.
	appliers string // kustomize-controller and helm-controller
	source   string // source-controller
	argoCD   string

	// sourceFlags make kustomize-controller read its sources from the API server, as the injector does. Its holder gets them too.
	sourceFlags []string
	// repoServerFlags are those that only some versions of the repo-server have.
	repoServerFlags []string
}

// chosenVersions returns the versions that the environment asks for.
func chosenVersions() (versions, error) {
	v := versions{
		condaKubernetes: "1.34", appliers: "flux", source: "flux", argoCD: "argocd",
		sourceFlags:     []string{"--feature-gates=DirectSourceFetch=true"},
		repoServerFlags: []string{"--client-ca-path="},
	}
	if os.Getenv(pinnedVariable) == "1" {
		v.condaKubernetes = ""
	}
	switch name := os.Getenv(versionsVariable); name {
	case "":
	case "oldest":
		v = versions{
			condaKubernetes: "1.30", condaRequired: true, condaHelm: "3.18",
			appliers: "oldest/flux", source: "oldest/source", argoCD: "oldest/argocd",
		}
	case "newest":
		v.condaKubernetes = ""
		v.appliers = "newest/flux"
		v.source = "newest/flux"
	default:
		return versions{}, fmt.Errorf("%s=%s is unknown: use oldest or newest, or leave it out", versionsVariable, name)
	}
	return v, nil
}

// HasOldestVersions reports whether worlds run the oldest versions, for a story whose input they would not take.
func HasOldestVersions() bool { return os.Getenv(versionsVariable) == "oldest" }

// pins returns the folder of a module that versions names.
func pins(root, module string) string { return filepath.Join(root, "test", "cluster", module) }
