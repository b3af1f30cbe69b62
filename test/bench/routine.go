package main

import (
	"context"
	"errors"
	"fmt"
	"path"
	"strings"
	"sync"
	"time"

	kustomizev1 "github.com/fluxcd/kustomize-controller/api/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// workingInterval is the shortest interval in which two cores can do the work of both fleets, if there are pushes.
const workingInterval = 3 * time.Minute

// routine is what a team does with a fleet of Kustomizations during some of their intervals.
type routine struct {
	name      string // in the names of namespaces
	what      string // in the table
	objects   int    // of each app
	interval  time.Duration
	intervals int
	goal      float64                   // the CPU time of the held fleet, against Flux alone; 0: none
	work      func(interval int) []task // they are spread evenly over that interval; nil: nothing happens
}

// task is a push or an edit.
type task func(*fleet, context.Context) (time.Duration, error)

// quietKustomizations compares what Kustomizations cost while nothing changes. A held one runs once in ten intervals.
func (b *bench) quietKustomizations(ctx context.Context) error {
	goal := 0.4
	if b.interval > time.Minute { // the idle use of Holdfast counts for more
		goal = 0.8
	}
	return b.compareRoutine(ctx, routine{name: "quiet", what: "a quiet fleet", objects: 1, interval: b.interval, intervals: b.roundsOr(10), goal: goal})
}

// day compares twenty intervals, of which four are working hours.
func (b *bench) day(ctx context.Context) error {
	const objects, firstHour, lastHour = 10, 8, 11
	work := func(interval int) []task {
		if interval < firstHour || interval > lastHour {
			return nil
		}
		tasks := []task{(*fleet).pushToOne, (*fleet).editByHand, (*fleet).pushToOne, (*fleet).pushToOne}
		if interval == lastHour {
			tasks = append(tasks, func(f *fleet, ctx context.Context) (time.Duration, error) { return f.pushToAll(objects)(ctx) })
		}
		return tasks
	}
	interval := max(b.interval, workingInterval)
	return b.compareRoutine(ctx, routine{name: "day", what: "a day", objects: objects, interval: interval, intervals: 20, goal: 0.5, work: work})
}

// busy compares a repository with a push in each interval. Each push changes the revision, so the holder skips no interval.
func (b *bench) busy(ctx context.Context) error {
	work := func(int) []task { return []task{(*fleet).pushToOne} }
	interval := max(b.interval, workingInterval)
	return b.compareRoutine(ctx, routine{name: "busy", what: "a push in each interval", objects: 10, interval: interval, intervals: b.roundsOr(3), work: work})
}

// compareRoutine plays a routine in both worlds at the same time.
func (b *bench) compareRoutine(ctx context.Context, r routine) error {
	if _, err := b.siteOfFluxAlone(ctx); err != nil {
		return err
	}
	if err := b.calibrateBoth(ctx, r.interval/10); err != nil { // before Holdfast starts, so that its idle use counts
		return err
	}
	held, alone, err := b.twinFleetsWith(ctx, r.name, b.siblings, func(f *fleet) error { return f.useInterval(ctx, r.interval) })
	if err != nil {
		return err
	}
	if r.objects > 1 {
		if err := warmUp(ctx, r.what, held.pushToAll(r.objects), alone.pushToAll(r.objects)); err != nil {
			return err
		}
	}
	if err := alone.useInterval(ctx, r.interval); err != nil {
		return err
	}
	fleets := []*fleet{held, alone}
	say("%s: %d intervals of %s, after %s", r.what, r.intervals, r.interval, settlesIn)
	costs, errs := make([]cost, len(fleets)), make([]error, len(fleets))
	var running sync.WaitGroup
	for i, f := range fleets {
		running.Go(func() {
			costs[i], errs[i] = f.meter.measureSpan(ctx, func() error { return f.play(ctx, r) })
		})
	}
	running.Wait()
	if err := errors.Join(errs...); err != nil {
		return err
	}
	what := fmt.Sprintf("%s, %d Kustomizations with %s each, an interval of %s", r.what, b.siblings, count(r.objects), r.interval)
	b.table.addSpans(what, costs[0].per(r.intervals), costs[1].per(r.intervals), r.goal)
	return nil
}

func (f *fleet) useInterval(ctx context.Context, interval time.Duration) error {
	return f.each(func(child string) error {
		k := &kustomizev1.Kustomization{ObjectMeta: metav1.ObjectMeta{Namespace: f.Name, Name: child}}
		return mergePatch(ctx, f.admin, k, fmt.Sprintf(`{"spec":{"interval":%q}}`, interval))
	})
}

// play returns when the last interval of a routine has ended. It fails if a task ends over an interval late, because the two sides
// would then do different work.
func (f *fleet) play(ctx context.Context, r routine) error {
	begin, interval := time.Now(), r.interval
	for i := 0; r.work != nil && i < r.intervals; i++ {
		tasks := r.work(i)
		for j, do := range tasks {
			due := begin.Add(interval*time.Duration(i) + interval*time.Duration(j)/time.Duration(len(tasks)))
			if err := pause(ctx, time.Until(due)); err != nil {
				return err
			}
			if _, err := do(f, ctx); err != nil {
				return err
			}
			if late := time.Since(due); late > interval {
				return fmt.Errorf("a task of %s has ended %s after its time; choose a longer -interval, or an idle machine", f.Name, late.Round(time.Second))
			}
		}
	}
	return pause(ctx, time.Until(begin.Add(interval*time.Duration(r.intervals))))
}

// editByHand edits another app each time. In a held fleet, it waits until Git has the edit.
func (f *fleet) editByHand(ctx context.Context) (time.Duration, error) {
	begin, child := time.Now(), f.Children[f.changes%len(f.Children)]
	f.changes++
	level := fmt.Sprint("edit-", f.changes)
	if err := patchLevel(ctx, f.admin, child, level); err != nil || !f.isHeld {
		return time.Since(begin), err
	}
	err := f.Within(f.bound()).Await(ctx, "Git has the edit", func(ctx context.Context) (bool, string, error) {
		text, err := f.World.Git.ReadFile(ctx, f.Name, "main", path.Join("apps", child, "settings.yaml"))
		return strings.Contains(text, level), text, err
	})
	return time.Since(begin), err
}
