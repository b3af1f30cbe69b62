package cluster

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"

	"github.com/holdfast-gitops/holdfast/test/cluster/buildcache"
)

// condaVersion is the Kubernetes that is taken from conda-forge, which lags behind kubeVersion.
const condaVersion = "1.34"

// pinnedVariable, set to 1, makes the demo's world compile the pinned versions although micromamba is there.
const pinnedVariable = "PINNED"

// ForDemo returns the options for a world on the demo's programs, which are the quickest to get.
func (o Options) ForDemo() Options {
	o.WithoutControllerManager = true
	o.condaForge = os.Getenv(pinnedVariable) != "1"
	return o
}

// fromCondaForge returns the named programs from conda-forge, and installs them into the cache first. It returns nil if
// micromamba is missing or fails, because Go can still build them.
func fromCondaForge(ctx context.Context, cache buildcache.Cache, names []string) binaries {
	micromamba, err := exec.LookPath("micromamba")
	if err != nil {
		return nil
	}
	prefix := filepath.Join(cache.Dir, "conda", "kubernetes-"+condaVersion)
	if err := installKubernetes(ctx, cache, micromamba, prefix); err != nil {
		_, _ = fmt.Fprintf(cache.Out, "conda-forge is not used, so etcd and Kubernetes are compiled: %v\n", err)
		return nil
	}
	_, _ = fmt.Fprintf(cache.Out, "etcd and Kubernetes %s: from conda-forge, in %s (%s=1 compiles %s instead)\n",
		condaVersion, prefix, pinnedVariable, kubeVersion)
	found := binaries{}
	for _, name := range names {
		found[name] = filepath.Join(prefix, "bin", name)
	}
	return found
}

// installKubernetes installs etcd and Kubernetes into prefix, unless an earlier install has finished there.
func installKubernetes(ctx context.Context, cache buildcache.Cache, micromamba, prefix string) error {
	lock, err := buildcache.TakeLock(ctx, prefix+".lock", func() {
		_, _ = fmt.Fprintln(cache.Out, "etcd and Kubernetes: another process is installing them, waiting")
	})
	if err != nil {
		return err
	}
	defer lock.Release()
	finished := filepath.Join(prefix, "finished")
	if _, err := os.Stat(finished); !errors.Is(err, os.ErrNotExist) {
		return err
	}
	if err := os.RemoveAll(prefix); err != nil {
		return err
	}
	_, _ = fmt.Fprintln(cache.Out, "etcd and Kubernetes: micromamba is on PATH, so they are downloaded from conda-forge")
	cmd := exec.CommandContext(ctx, micromamba, "create", "--quiet", "--yes", "--override-channels", "--channel=conda-forge",
		"--root-prefix="+filepath.Join(cache.Dir, "conda", "root"), "--prefix="+prefix,
		"kubernetes-server="+condaVersion, "kubernetes-client="+condaVersion, "etcd")
	if out, err := cmd.CombinedOutput(); err != nil {
		return fmt.Errorf("micromamba create: %w\n%s", err, out)
	}
	return os.WriteFile(finished, nil, 0o600)
}
