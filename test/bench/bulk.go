package main

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/holdfast-gitops/holdfast/test/bench/stats"
	"github.com/holdfast-gitops/holdfast/test/cluster"
)

const (
	bulkUsers   = 20
	smallFolder = 2
	largeFolder = 1000
	newObjects  = 5000
	creators    = 2 // of the new objects
)

// users are clients that each have another username.
type users []client.Client

// each calls do for 0 to n-1. The users share the numbers, and work at the same time.
func (us users) each(n int, do func(user client.Client, i int) error) error {
	errs := make([]error, len(us))
	var running sync.WaitGroup
	for u, user := range us {
		running.Go(func() {
			for i := u; i < n && errs[u] == nil; i += len(us) {
				errs[u] = do(user, i)
			}
		})
	}
	running.Wait()
	return errors.Join(errs...)
}

// bulk compares gitmirror with the git command where there are many objects.
func (b *bench) bulk(ctx context.Context) error {
	var us users
	for i := range bulkUsers {
		config := b.world.RESTConfig(cluster.Admin)
		config.Impersonate = rest.ImpersonationConfig{UserName: fmt.Sprintf("user-%d@example.org", i), Groups: []string{"system:masters"}}
		user, err := client.New(config, client.Options{})
		if err != nil {
			return err
		}
		us = append(us, user)
	}
	if err := errors.Join(b.audit.close(), b.world.StartGitmirror(ctx, unpaced)); err != nil {
		return err
	}
	if err := b.bulkEdits(ctx, us); err != nil {
		return err
	}
	if err := b.bulkStart(ctx, us[:creators]); err != nil {
		return err
	}
	return b.world.StopGitmirror(true)
}

// bulkEdits measures one edit in a small and in a large folder, and an edit of each object of the large one.
func (b *bench) bulkEdits(ctx context.Context, us users) error {
	var folders []*twinFolder
	for _, size := range []int{smallFolder, largeFolder} {
		f, err := b.newFolder(ctx, fmt.Sprint("bench-bulk-", size), us[:creators], size)
		if err != nil {
			return err
		}
		if _, err := takeTurns(ctx, "a new folder", 0, f.start, f.startByGit); err != nil {
			return err
		}
		folders = append(folders, f)
	}
	small, large := folders[0], folders[1]
	one, err := takeTurns(ctx, "one edit", b.roundsOr(20), small.edit(us, 1), small.editByGit(1), large.edit(us, 1), large.editByGit(1))
	if err != nil {
		return err
	}
	b.table.add(besideGit(fmt.Sprintf("one edit in a folder of %d", largeFolder), one[2:], stats.Ratio(one[0], one[1])),
		besideGit(fmt.Sprintf("the goal is the ratio in a folder of %d", smallFolder), one, 0))
	many, err := takeTurns(ctx, "many edits", b.roundsOr(2), large.edit(us, largeFolder), large.editByGit(largeFolder))
	if err != nil {
		return err
	}
	b.table.add(besideGit(fmt.Sprintf("%d edits by %d users", largeFolder, len(us)), many, 0.5))
	return errors.Join(small.remove(ctx), large.remove(ctx))
}

// bulkStart measures a GitTarget that is created just after its objects. bulkEdits has warmed up for it.
func (b *bench) bulkStart(ctx context.Context, us users) error {
	took := make([]stats.Sample, 2)
	for round := range b.roundsOr(2) {
		f, err := b.newFolder(ctx, fmt.Sprint("bench-start-", round), us, newObjects)
		if err != nil {
			return err
		}
		if err := takeTurn(ctx, "new objects", round, took, f.start, f.startByGit); err != nil {
			return err
		}
		if err := f.remove(ctx); err != nil {
			return err
		}
	}
	b.table.add(besideGit(fmt.Sprintf("%d objects from just before their GitTarget", newObjects), took, 3), "one commit for each author")
	return nil
}

func besideGit(what string, took []stats.Sample, goal float64) string {
	return compare(what, named{"mirrored", took[0]}, named{"git", took[1]}, goal)
}

// contestant does something, and returns how long the part that counts has taken.
type contestant func(context.Context) (time.Duration, error)

// takeTurns returns a sample of each run, after a round that warms up.
func takeTurns(ctx context.Context, what string, rounds int, runs ...contestant) ([]stats.Sample, error) {
	took := make([]stats.Sample, len(runs))
	for round := range rounds + 1 {
		if err := takeTurn(ctx, what, round, took, runs...); err != nil {
			return nil, err
		}
		if round == 0 {
			clear(took)
		}
	}
	return took, nil
}

// takeTurn adds one time of each run to took. The round decides which run begins.
func takeTurn(ctx context.Context, what string, round int, took []stats.Sample, runs ...contestant) error {
	times := make([]string, len(runs))
	for turn := range runs {
		if err := pause(ctx, phase(round+turn)); err != nil {
			return err
		}
		i := (round + turn) % len(runs)
		d, err := runs[i](ctx)
		if err != nil {
			return fmt.Errorf("%s, round %d: %w", what, round, err)
		}
		took[i], times[i] = append(took[i], d), ms(d)
	}
	say("%s, round %d: %q", what, round, times)
	return nil
}
