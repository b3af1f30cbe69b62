package cluster

import (
	"context"
	"fmt"
	"os"
	"path/filepath"

	"github.com/holdfast-gitops/holdfast/test/cluster/buildcache"
)

// SourceWatcher is the component of Flux that makes the ExternalArtifacts of ArtifactGenerators. Only a world that asks for it has it.
const SourceWatcher = "source-watcher"

const (
	sourceWatcherModule = "github.com/fluxcd/source-watcher/v2"
	sourceWatcherUser   = "system:serviceaccount:flux-system:source-watcher"
)

// sourceWatcher has one version in all worlds.
func sourceWatcher(root string) buildcache.Program {
	return buildcache.Program{Name: SourceWatcher, Dir: pins(root, "flux"), Package: sourceWatcherModule + "/cmd", LDFlags: "-s -w"}
}

// StartSourceWatcher installs the kind ArtifactGenerator and starts source-watcher, unless that runs already. It builds the program if
// the cache has none.
func (w *World) StartSourceWatcher(ctx context.Context) error {
	if w.find(SourceWatcher) != nil {
		return nil
	}
	if err := w.installSourceWatcher(ctx); err != nil {
		return fmt.Errorf("install source-watcher: %w", err)
	}
	ports, err := w.ports.more(3)
	if err != nil {
		return err
	}
	storage := loopback(ports[2])
	return w.run(ctx, w.flux(SourceWatcher, sourceWatcherUser, ports[0], ports[1],
		"--storage-path="+w.path("copies"), "--storage-addr="+storage, "--storage-adv-addr="+storage))
}

func (w *World) installSourceWatcher(ctx context.Context) error {
	cache, err := openCache(w.options.Out)
	if err != nil {
		return err
	}
	program := sourceWatcher(w.root)
	built, err := cache.Get(ctx, program)
	if err != nil {
		return err
	}
	if err := (binaries{SourceWatcher: built}).linkInto(w.path("bin")); err != nil {
		return err
	}
	dirs, err := moduleDirs(ctx, program.Dir, sourceWatcherModule)
	if err != nil {
		return err
	}
	kinds, err := readFolder(filepath.Join(dirs[0], "config", "crd", "bases"))
	if err != nil {
		return err
	}
	if err := w.apply(ctx, kinds); err != nil {
		return err
	}
	if err := w.waitEstablished(ctx, kinds[0].GetName()); err != nil {
		return err
	}
	if err := w.bind(ctx, "", "cluster-admin", "ClusterRole", sourceWatcherUser); err != nil {
		return err
	}
	if err := os.MkdirAll(w.path("copies"), 0o755); err != nil {
		return err
	}
	return w.AddUser(sourceWatcherUser)
}
