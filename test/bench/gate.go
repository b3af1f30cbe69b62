package main

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"os"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/holdfast-gitops/holdfast/internal/kustomize"
	"github.com/holdfast-gitops/holdfast/internal/render"
	"github.com/holdfast-gitops/holdfast/internal/survey"
	"github.com/holdfast-gitops/holdfast/test/bench/stats"
	"github.com/holdfast-gitops/holdfast/test/cluster"
	"github.com/holdfast-gitops/holdfast/test/scene"
)

// gates compares a plan with kubectl diff, and a gated apply with an ungated one.
func (b *bench) gates(ctx context.Context) error {
	if err := errors.Join(b.world.Apply(ctx, scene.HolderAsController), b.audit.close(), b.world.StartHolder(ctx), b.world.StartGitmirror(ctx, "--poll-interval=2s", unpaced)); err != nil {
		return err
	}
	teams := make([]*scene.Team, 3) // ungated, gated, and gated with many objects
	for i, objects := range []int{100, 100, 1000} {
		name := fmt.Sprint("bench-gate-", i)
		say("gate: a team with %s", count(objects))
		t, err := scene.New(ctx, b.world, scene.Options{Name: name, Files: scene.ConfigMaps(name, objects, "0")})
		if err == nil {
			err = t.AwaitHeld(ctx)
		}
		if err == nil && i > 0 {
			err = t.Gate(ctx, "")
		}
		if err == nil {
			_, err = applyOne(ctx, t, 0)
		}
		if err == nil && i > 0 {
			err = b.plans(ctx, t, objects)
		}
		if teams[i] = t; err != nil {
			return err
		}
	}
	var took [2]stats.Sample
	for round := range 2 * b.roundsOr(5) {
		d, err := applyOne(ctx, teams[round%2], round+1)
		if took[round%2] = append(took[round%2], d); err != nil {
			return err
		}
	}
	process, err := os.ReadFile(fmt.Sprintf("/proc/%d/status", b.world.PIDs()[cluster.Holder]))
	b.table.add(compare("apply of one change among 100 objects", named{"gated", took[1]}, named{"ungated", took[0]}, 1.5),
		"peak memory of the holder: "+regexp.MustCompile(`(?s).*VmHWM:\s*(\d+ kB).*`).ReplaceAllString(string(process), "$1"))
	for _, t := range teams {
		_, errRemove := b.world.Kubectl(ctx, cluster.Admin, "-n", t.Name, "delete", "gitopssources,fluxtriggers", "--all")
		err = errors.Join(err, errRemove)
	}
	return errors.Join(err, b.world.StopGitmirror(true), b.world.StopHolder(true), b.audit.open())
}

// applyOne pushes one change, and returns the time from gitmirror's request to the end of its operation.
func applyOne(ctx context.Context, t *scene.Team, round int) (time.Duration, error) {
	commit, err := t.World.Git.Commit(ctx, t.Name, "main", pusher, "Change one", scene.ConfigMaps(t.Name, 1, fmt.Sprint(round+1)))
	if err != nil {
		return 0, err
	}
	t = t.Timed()
	if err := t.Await(ctx, "the request", func(ctx context.Context) (bool, string, error) {
		f, err := t.Trigger(ctx)
		return err == nil && f.Status.Request != nil && f.Status.Request.Commit == commit, "", err
	}); err != nil {
		return 0, err
	}
	begin := time.Now()
	_, err = t.AwaitApplied(ctx, commit)
	return time.Since(begin), err
}

// plans measures the holder's survey in this process, each time with a new download.
func (b *bench) plans(ctx context.Context, t *scene.Team, objects int) error {
	k, errK := t.Kustomization(ctx)
	g, errG := t.GitRepository(ctx)
	if err := errors.Join(errK, errG); err != nil {
		return err
	}
	files := maps.Clone(t.Files)
	maps.Copy(files, scene.ConfigMaps(t.Name, 1, "1"))
	renderer := render.New(10_000, kustomize.Build)
	var plans, diffs stats.Sample
	for range b.roundsOr(3) {
		begin := time.Now()
		if _, err := (&survey.Flux{Config: b.world.RESTConfig(cluster.Admin), Renderer: renderer, DefaultAccount: new("")}).Observe(ctx, k, g.Status.Artifact, nil); err != nil {
			return err
		}
		plans, begin = append(plans, time.Since(begin)), time.Now()
		if _, err := b.world.KubectlInput(ctx, cluster.Admin, strings.Join(slices.Collect(maps.Values(files)), "---\n"), "diff", "--server-side", "-f", "-"); err != nil {
			return err
		}
		diffs = append(diffs, time.Since(begin))
	}
	b.table.add(compare("plan of "+count(objects), named{"plan", plans}, named{"kubectl diff --server-side", diffs}, 0.33))
	return nil
}
