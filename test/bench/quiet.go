package main

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/internal/argocd"
	"github.com/holdfast-gitops/holdfast/internal/status"
	"github.com/holdfast-gitops/holdfast/test/bench/stats"
	"github.com/holdfast-gitops/holdfast/test/cluster"
	"github.com/holdfast-gitops/holdfast/test/scene"
)

// settlesIn is how long a fleet gets for the work that its set-up has caused. A push is followed by one idle run, at the next interval.
const settlesIn = 2 * time.Minute

// quietApplications compares what Applications cost while nothing changes.
//
// Last result: a minute costs 4.2 s of CPU time and 153 requests, against 3.8 s and 91 without Holdfast.
func (b *bench) quietApplications(ctx context.Context) error {
	if err := b.world.StartArgoCD(ctx); err != nil {
		return err
	}
	resync := fmt.Sprintf("--app-resync=%.0f", b.interval.Seconds())
	if err := b.world.RestartWith(ctx, cluster.ApplicationController, resync, "--app-resync-jitter=0"); err != nil {
		return err
	}
	b.afterPart(func(ctx context.Context) error { return b.world.RestartWith(ctx, cluster.ApplicationController) })
	if err := b.meter.calibrate(ctx, briefly); err != nil {
		return err
	}
	f, err := b.newApplications(ctx, "bench-quietapps", b.siblings)
	if err != nil {
		return err
	}
	intervals := b.roundsOr(3)
	wait := func() error { return pause(ctx, time.Duration(intervals)*b.interval) }
	alone, err := b.meter.measureSpan(ctx, wait)
	if err != nil {
		return err
	}
	if err := b.startArgoCD(ctx); err != nil {
		return err
	}
	if _, err := b.startGitmirror(ctx); err != nil {
		return err
	}
	b.afterPart(f.removeApplications)
	if err := f.holdApplications(ctx); err != nil {
		return err
	}
	held, err := b.meter.measureSpan(ctx, wait)
	if err != nil {
		return err
	}
	what := fmt.Sprintf("a quiet fleet, %d Applications, an interval of %s", b.siblings, b.interval)
	b.table.addSpans(what, held.per(intervals), alone.per(intervals), 1.5)
	return nil
}

// addSpans adds a row with the CPU time of one interval on both sides, and the requests below it. No goal is 0.
func (t *table) addSpans(what string, held, alone cost, goal float64) {
	line := compare(what+", CPU time in each", named{"held", stats.Sample{held.total()}}, named{"alone", stats.Sample{alone.total()}}, goal)
	ofHeld, ofAlone := held.requests.total(), alone.requests.total()
	requests := fmt.Sprintf("requests: held %.0f, alone %.0f, ratio %.2f", ofHeld, ofAlone, ofHeld/ofAlone)
	t.add(line, slices.Concat([]string{requests}, held.lines("held"), alone.lines("alone"))...)
}

// measureSpan lets a fleet settle, and returns what is spent during live. Idle use is subtracted from the CPU time.
func (m *meter) measureSpan(ctx context.Context, live func() error) (cost, error) {
	if err := pause(ctx, settlesIn); err != nil {
		return cost{}, err
	}
	requestsBefore, errRequests := m.requests(ctx) // a scrape costs processor time, so it is outside
	cpuBefore, errCPU := m.cpu()
	begin := time.Now()
	if err := errors.Join(errRequests, errCPU, live()); err != nil {
		return cost{}, err
	}
	var spent cost
	spent.cpu, errCPU = m.cpu()
	spent.requests, errRequests = m.requests(ctx)
	if err := errors.Join(errCPU, errRequests); err != nil {
		return cost{}, err
	}
	spent.cpu.add(cpuBefore, -1)
	spent.cpu.add(m.idle, -time.Since(begin).Seconds())
	spent.requests.add(requestsBefore, -1)
	if spent.cpu[cluster.APIServer] < 0 {
		return cost{}, errors.New("the API server was busier before the fleet existed than with it, so its idle use is not known")
	}
	return spent, nil
}

const applicationOfFleet = `
apiVersion: v1
kind: Namespace
metadata: {name: %[1]s}
---
apiVersion: argoproj.io/v1alpha1
kind: Application
metadata: {name: %[1]s, namespace: %[2]s}
spec:
  project: default
  source: {repoURL: %[3]q, path: apps/%[1]s, targetRevision: main}
  destination: {server: "https://kubernetes.default.svc", namespace: %[1]s}
  syncPolicy: {automated: {selfHeal: true, prune: true}}
`

// newApplications creates n Applications of one repository, each with a folder, a namespace and one ConfigMap. It waits until each is synced.
func (b *bench) newApplications(ctx context.Context, name string, n int) (*fleet, error) {
	say("%s: making %d Applications", name, n)
	f := &fleet{site: b.site}
	for i := range n {
		f.Children = append(f.Children, fmt.Sprintf("%s-%03d", name, i))
	}
	files := scene.Levels("info", append([]string{name}, f.Children...)...)
	var err error
	if f.Team, err = scene.New(ctx, b.world, scene.Options{Name: name, ArgoCD: true, Hold: v1alpha1.HoldStored, Files: files, Path: "apps/" + name, NoHold: true}); err != nil {
		return nil, err
	}
	err = f.each(func(child string) error {
		return b.world.Apply(ctx, fmt.Sprintf(applicationOfFleet, child, cluster.ArgoCDNamespace, b.world.Git.URL(name)))
	})
	if err != nil {
		return nil, err
	}
	return f, f.awaitEach(ctx, "synced", func(ctx context.Context, child string) (bool, error) {
		a := &argocd.Application{}
		err := f.admin.Get(ctx, client.ObjectKey{Namespace: cluster.ArgoCDNamespace, Name: child}, a)
		return a.Status.OperationState != nil && a.Status.OperationState.Phase == argocd.Succeeded, err
	})
}

// holdApplications holds each Application with the settings of holdfast adopt.
func (f *fleet) holdApplications(ctx context.Context) error {
	if err := f.Hold(ctx, v1alpha1.TriggerSpec{}, v1alpha1.GitTargetCommit{}, f.Children...); err != nil {
		return err
	}
	return f.awaitEach(ctx, "held", func(ctx context.Context, child string) (bool, error) {
		t := &v1alpha1.ArgoCDTrigger{}
		err := f.admin.Get(ctx, f.In(child), t)
		return holds(&t.Status) && status.IsTrue(t.Status.Conditions, v1alpha1.ConditionReady), err
	})
}

// removeApplications deletes the Applications with their triggers and GitTargets, and waits until the triggers are gone.
func (f *fleet) removeApplications(ctx context.Context) error {
	err := f.each(func(child string) error {
		name := metav1.ObjectMeta{Namespace: f.Name, Name: child}
		application := &argocd.Application{ObjectMeta: metav1.ObjectMeta{Namespace: cluster.ArgoCDNamespace, Name: child}}
		for _, o := range []client.Object{
			application, &v1alpha1.GitTarget{ObjectMeta: name}, &v1alpha1.WatchRule{ObjectMeta: name}, &v1alpha1.ArgoCDTrigger{ObjectMeta: name},
		} {
			if err := client.IgnoreNotFound(f.admin.Delete(ctx, o)); err != nil {
				return err
			}
		}
		return nil
	})
	if err != nil {
		return err
	}
	return f.awaitEach(ctx, "without a trigger", func(ctx context.Context, child string) (bool, error) {
		err := f.admin.Get(ctx, f.In(child), &v1alpha1.ArgoCDTrigger{})
		return err != nil, client.IgnoreNotFound(err)
	})
}

// awaitEach waits for one child after the other, until it is in a state.
func (f *fleet) awaitEach(ctx context.Context, state string, isIn func(ctx context.Context, child string) (bool, error)) error {
	left := f.Children
	return f.Within(f.bound()).Await(ctx, "each Application is "+state, func(ctx context.Context) (bool, string, error) {
		for ; len(left) > 0; left = left[1:] {
			if done, err := isIn(ctx, left[0]); err != nil || !done {
				return false, left[0] + " is not", err
			}
		}
		return true, "", nil
	})
}
