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

// startMirroring starts gitmirror for one part, and returns users whose edits it mirrors.
func (b *bench) startMirroring(ctx context.Context) (users, error) {
	var us users
	for i := range bulkUsers {
		config := b.world.RESTConfig(cluster.Admin)
		config.Impersonate = rest.ImpersonationConfig{UserName: fmt.Sprintf("user-%d@example.org", i), Groups: []string{"system:masters"}}
		user, err := client.New(config, client.Options{})
		if err != nil {
			return nil, err
		}
		us = append(us, user)
	}
	_, err := b.startGitmirror(ctx, unpaced)
	return us, err
}

// mirroredFolder returns a folder that Git has on both sides, for one part.
func (b *bench) mirroredFolder(ctx context.Context, name string, us users, size int) (*twinFolder, error) {
	f, err := b.newFolder(ctx, name, us[:creators], size)
	if err != nil {
		return nil, err
	}
	b.afterPart(f.remove)
	return f, warmUp(ctx, "a new folder", f.start, f.startByGit)
}

// singleEdit compares one edit with the git command, in a small and in a large folder.
func (b *bench) singleEdit(ctx context.Context) error {
	us, err := b.startMirroring(ctx)
	if err != nil {
		return err
	}
	rounds := b.roundsOr(20)
	for i, folder := range []struct {
		size int
		goal float64
	}{{smallFolder, 0}, {b.objects, 1}} {
		f, err := b.mirroredFolder(ctx, fmt.Sprint("bench-single-", i), us, folder.size)
		if err != nil {
			return err
		}
		if err := b.meter.calibrate(ctx, briefly); err != nil {
			return err
		}
		what := fmt.Sprintf("one edit among %d files", folder.size)
		var took []stats.Sample
		// One edit costs less than a tick of the kernel's clock, so all rounds are metered together.
		_, spent, err := b.meter.measure(ctx, func(ctx context.Context) (_ time.Duration, err error) {
			took, err = takeTurns(ctx, what, rounds, f.edit(us, 1), f.editByGit(1))
			return 0, err
		})
		if err != nil {
			return err
		}
		b.table.add(besideGit(what, took, folder.goal), spent.per(rounds+1).lines("mirrored")...)
	}
	return nil
}

// bulk compares gitmirror with the git command where there are many edits, and many new objects.
//
// Last result: 5,000 objects take 3.4 s, and 1.3 s with git. BenchmarkManyEdits takes 2.4 s in folders of 100 files (git: 28.7 s),
// and 23.0 s in one folder (git: 50.8 s).
func (b *bench) bulk(ctx context.Context) error {
	us, err := b.startMirroring(ctx)
	if err != nil {
		return err
	}
	f, err := b.mirroredFolder(ctx, "bench-bulk", us, largeFolder)
	if err != nil {
		return err
	}
	many, err := takeTurns(ctx, "many edits", b.roundsOr(2), f.edit(us, largeFolder), f.editByGit(largeFolder))
	if err != nil {
		return err
	}
	b.table.add(besideGit(fmt.Sprintf("%d edits by %d users", largeFolder, len(us)), many, 0.5))
	return b.bulkStart(ctx, us[:creators])
}

// bulkStart measures a GitTarget that is created just after its objects. The edits before have warmed up for it.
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
