package cluster

import (
	"context"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strings"

	"github.com/holdfast-gitops/holdfast/test/cluster/buildcache"
)

// kubeVersion is stamped into the control plane, whose version clients parse. It equals k8s.io/kubernetes in kube/go.mod.
const (
	kubeVersion = "v1.37.2"
	kubeMajor   = "1"
	kubeMinor   = "37"
)

// assetsVariable names a folder with programs of etcd and Kubernetes, as for controller-runtime's envtest.
const assetsVariable = "KUBEBUILDER_ASSETS"

const kubectl = "kubectl"

// kubeProgram is a program of etcd or Kubernetes. go.mod in kube/ pins its main package.
func kubeProgram(root, name string) buildcache.Program {
	pkg := "k8s.io/kubernetes/cmd/" + name
	if name == Etcd {
		pkg = "go.etcd.io/etcd/server/v3"
	}
	const version = " -X k8s.io/component-base/version."
	flags := "-s -w" + version + "gitVersion=" + kubeVersion + version + "gitMajor=" + kubeMajor + version + "gitMinor=" + kubeMinor
	return buildcache.Program{Name: name, Dir: pins(root, "kube"), Package: pkg, LDFlags: flags}
}

// kubeNames returns the programs of etcd and Kubernetes that such a world runs.
func (o Options) kubeNames() []string {
	names := []string{Etcd, APIServer, kubectl}
	if !o.WithoutControllerManager {
		names = append(names, ControllerManager)
	}
	if o.ForNode {
		names = append(names, scheduler, Kubelet, KubeProxy)
	}
	return names
}

// kubernetes returns the programs of etcd and Kubernetes for a world, from the cheapest source that has them all: the
// assets, conda-forge, or their main packages.
func kubernetes(ctx context.Context, cache buildcache.Cache, root string, v versions, o Options) (binaries, error) {
	names := o.kubeNames()
	if os.Getenv(versionsVariable) == "" {
		assets := findAssets(root, os.Getenv(assetsVariable), names, o.Out)
		if assets != nil {
			return assets, nil
		}
	}
	fetched, err := condaKubernetes(ctx, cache, v, names)
	if err != nil || fetched != nil {
		return fetched, err
	}
	built := binaries{}
	for _, name := range names {
		path, err := cache.Get(ctx, kubeProgram(root, name))
		if err != nil {
			return nil, err
		}
		built[name] = path
	}
	return built, nil
}

// findAssets returns the named programs in dir, which may be relative to the checkout. If one is missing, it says so and
// returns nil: Kubernetes supports no controller that is newer than its API server.
func findAssets(root, dir string, names []string, out io.Writer) binaries {
	if dir == "" {
		return nil
	}
	if !filepath.IsAbs(dir) {
		dir = filepath.Join(root, dir)
	}
	found := binaries{}
	var missing []string
	for _, name := range names {
		path, err := exec.LookPath(filepath.Join(dir, name))
		if err != nil {
			missing = append(missing, name)
		}
		found[name] = path
	}
	if len(missing) > 0 {
		_, _ = fmt.Fprintf(out, "%s is not used, because %s has no executable %s\n", assetsVariable, dir, strings.Join(missing, ", "))
		return nil
	}
	_, _ = fmt.Fprintf(out, "%s: taken from %s\n", strings.Join(names, ", "), dir)
	return found
}
