package cluster

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"syscall"

	"github.com/holdfast-gitops/holdfast/test/cluster/buildcache"
)

// binaries are built programs by the name a component is started with.
type binaries map[string]string

// fluxControllers lists the controllers of Flux.
func fluxControllers(root string, v versions) []buildcache.Program {
	const strip = "-s -w"
	const withoutXDS = "disable_grpc_modules" // of Google's client for buckets, which no world uses
	return []buildcache.Program{
		{Name: SourceController, Dir: pins(root, v.source), Package: "github.com/fluxcd/source-controller", LDFlags: strip, Tags: withoutXDS},
		{Name: KustomizeController, Dir: pins(root, v.appliers), Package: "github.com/fluxcd/kustomize-controller", LDFlags: strip},
	}
}

// Build puts the upstream programs of such a world into the cache, without starting them. Unless the world is that of the
// demo, it also builds helm, flux, Argo CD and helm-controller.
func Build(ctx context.Context, o Options) error {
	root, err := findCheckout()
	if err != nil {
		return err
	}
	v, err := chosenVersions()
	if err != nil {
		return err
	}
	if _, err := buildUpstream(ctx, root, v, o); err != nil || o.WithoutControllerManager {
		return err
	}
	return buildOnDemand(ctx, root, v, o.Out)
}

// buildUpstream builds the programs one after the other, because linking one needs gigabytes of memory.
func buildUpstream(ctx context.Context, root string, v versions, o Options) (binaries, error) {
	if err := checkTools(); err != nil {
		return nil, err
	}
	cache, err := openCache(o.Out)
	if err != nil {
		return nil, err
	}
	built, err := kubernetes(ctx, cache, root, v, o)
	if err != nil || o.WithoutFlux {
		return built, err
	}
	for _, p := range fluxControllers(root, v) {
		if built[p.Name], err = cache.Get(ctx, p); err != nil {
			return nil, err
		}
	}
	return built, nil
}

func openCache(out io.Writer) (buildcache.Cache, error) {
	dir, err := buildcache.DefaultDir()
	return buildcache.Cache{Dir: dir, Out: out}, err
}

// linkInto gives the world its own name for each program, so that pruning or rebuilding never touches one that runs.
func (b binaries) linkInto(dir string) error {
	for name, path := range b {
		if err := link(path, filepath.Join(dir, name)); err != nil {
			return fmt.Errorf("put %s into the world: %w", name, err)
		}
	}
	return nil
}

// link makes to the same file as from, replacing what is there; on another file system, or if the file is
// another user's, it copies.
func link(from, to string) error {
	from, err := filepath.EvalSymlinks(from) // a relative link would lead nowhere in the world
	if err != nil {
		return err
	}
	if err := os.Remove(to); err != nil && !errors.Is(err, os.ErrNotExist) {
		return err
	}
	err = os.Link(from, to)
	if !errors.Is(err, syscall.EXDEV) && !errors.Is(err, syscall.EPERM) {
		return err
	}
	in, err := os.Open(from)
	if err != nil {
		return err
	}
	defer in.Close()
	out, err := os.OpenFile(to, os.O_CREATE|os.O_WRONLY|os.O_EXCL, 0o755)
	if err != nil {
		return err
	}
	_, err = io.Copy(out, in)
	return errors.Join(err, out.Close())
}
