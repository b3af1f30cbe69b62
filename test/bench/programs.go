package main

import (
	"context"
	"errors"
	"fmt"

	"github.com/holdfast-gitops/holdfast/test/cluster"
)

// profileArgs returns the arguments with which the programs of Holdfast serve profiles, by program.
func (b *bench) profileArgs() map[string][]string {
	if b.pprofPort == 0 {
		return nil
	}
	args := map[string][]string{}
	for i, program := range []string{cluster.Gitmirror, cluster.Holder, cluster.ArgoCDHolder} {
		args[program] = []string{fmt.Sprint("--pprof-bind-address=127.0.0.1:", b.pprofPort+i)}
	}
	return args
}

// startGitmirror starts gitmirror for one part, and returns the URL of its receiver of push webhooks.
func (b *bench) startGitmirror(ctx context.Context, args ...string) (string, error) {
	if err := b.audit.close(); err != nil {
		return "", err
	}
	b.afterPart(func(context.Context) error { return errors.Join(b.world.StopGitmirror(true), b.audit.open()) })
	return b.world.StartGitmirrorWithNotices(ctx, args...)
}

// startHoldfast is startGitmirror with the holder beside Flux.
func (b *bench) startHoldfast(ctx context.Context, args ...string) (string, error) {
	if err := b.world.StartHolder(ctx); err != nil {
		return "", err
	}
	b.afterPart(func(context.Context) error { return b.world.StopHolder(true) })
	return b.startGitmirror(ctx, args...)
}

// startArgoCD starts Argo CD and its holder, unless they run already.
func (b *bench) startArgoCD(ctx context.Context) error {
	if err := b.world.StartArgoCD(ctx); err != nil {
		return err
	}
	if b.world.Running(cluster.ArgoCDHolder) {
		return nil
	}
	return b.world.StartArgoCDHolder(ctx)
}
