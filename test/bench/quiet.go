package main

import (
	"context"
	"errors"
	"fmt"
	"time"

	kustomizev1 "github.com/fluxcd/kustomize-controller/api/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/internal/argocd"
	"github.com/holdfast-gitops/holdfast/internal/status"
	"github.com/holdfast-gitops/holdfast/test/bench/stats"
	"github.com/holdfast-gitops/holdfast/test/cluster"
	"github.com/holdfast-gitops/holdfast/test/scene"
)

const (
	quietInterval = time.Minute // of each app in a quiet fleet
	quietGoal     = 1.5         // the CPU time of a held fleet, against the same fleet alone
)

// quietKustomizations compares what Kustomizations cost while nothing changes.
func (b *bench) quietKustomizations(ctx context.Context) error {
	if _, err := b.siteOfFluxAlone(ctx); err != nil {
		return err
	}
	if err := b.calibrateBoth(ctx, briefly); err != nil {
		return err
	}
	alone, err := b.newFleetAlone(ctx, "quiet", b.siblings)
	if err != nil {
		return err
	}
	if err := alone.useQuietInterval(ctx); err != nil {
		return err
	}
	return b.compareQuiet(ctx, fmt.Sprint(b.siblings, " Kustomizations"), alone.meter, func() error {
		if err := b.cleanUp(ctx); err != nil {
			return err
		}
		receiver, err := b.startHoldfast(ctx)
		if err != nil {
			return err
		}
		held, err := b.newFleet(ctx, "quiet-held", b.siblings, receiver)
		if err != nil {
			return err
		}
		if err := held.useQuietInterval(ctx); err != nil {
			return err
		}
		if _, err := held.adopt(ctx); err != nil {
			return err
		}
		return held.fillHistories(ctx)
	})
}

func (f *fleet) useQuietInterval(ctx context.Context) error {
	return f.each(func(child string) error {
		k := &kustomizev1.Kustomization{ObjectMeta: metav1.ObjectMeta{Namespace: f.Name, Name: child}}
		return mergePatch(ctx, f.admin, k, fmt.Sprintf(`{"spec":{"interval":%q}}`, quietInterval))
	})
}

// quietApplications compares what Applications cost while nothing changes.
//
// Last result: a minute costs 4.2 s of CPU time and 153 requests, against 3.8 s and 91 without Holdfast.
func (b *bench) quietApplications(ctx context.Context) error {
	if err := b.world.StartArgoCD(ctx); err != nil {
		return err
	}
	resync := fmt.Sprintf("--app-resync=%.0f", quietInterval.Seconds())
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
	return b.compareQuiet(ctx, fmt.Sprint(b.siblings, " Applications"), b.meter, func() error {
		if err := b.startArgoCD(ctx); err != nil {
			return err
		}
		if _, err := b.startGitmirror(ctx); err != nil {
			return err
		}
		b.afterPart(f.removeApplications)
		return f.holdApplications(ctx)
	})
}

// compareQuiet measures a fleet alone with the meter of its world. It then calls hold, and measures the held fleet.
func (b *bench) compareQuiet(ctx context.Context, apps string, ofAlone *meter, hold func() error) error {
	minutes := b.roundsOr(10) // a held Kustomization runs at each tenth interval
	say("a quiet fleet: %s alone, for %d minutes", apps, minutes+2)
	alone, err := ofAlone.measureQuiet(ctx, minutes)
	if err != nil {
		return err
	}
	if err := hold(); err != nil {
		return err
	}
	say("a quiet fleet: %s held, for %d minutes", apps, minutes+2)
	held, err := b.meter.measureQuiet(ctx, minutes)
	if err != nil {
		return err
	}
	line := compare("a quiet fleet of "+apps+", CPU time in a minute",
		named{"held", stats.Sample{held.total()}}, named{"alone", stats.Sample{alone.total()}}, quietGoal)
	details := []string{fmt.Sprintf("requests in a minute: held %.0f, alone %.0f", held.requests.total(), alone.requests.total())}
	b.table.add(line, append(append(details, held.lines("held")...), alone.lines("alone")...)...)
	return nil
}

// measureQuiet lets two intervals pass, because one idle run follows each push. It returns the mean cost of the next ones. Idle use is subtracted.
func (m *meter) measureQuiet(ctx context.Context, intervals int) (cost, error) {
	if err := pause(ctx, 2*quietInterval); err != nil {
		return cost{}, err
	}
	requestsBefore, errRequests := m.requests(ctx) // a scrape costs processor time, so it is outside
	cpuBefore, errCPU := m.cpu()
	span := time.Duration(intervals) * quietInterval
	if err := errors.Join(errRequests, errCPU, pause(ctx, span)); err != nil {
		return cost{}, err
	}
	var spent cost
	spent.cpu, errCPU = m.cpu()
	spent.requests, errRequests = m.requests(ctx)
	if err := errors.Join(errCPU, errRequests); err != nil {
		return cost{}, err
	}
	spent.cpu.add(cpuBefore, -1)
	spent.cpu.add(m.idle, -span.Seconds())
	spent.requests.add(requestsBefore, -1)
	if spent.cpu[cluster.APIServer] < 0 {
		return cost{}, errors.New("the API server was busier before the fleet existed than with it, so its idle use is not known")
	}
	return spent.per(intervals), nil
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
