package controller

import (
	"context"
	"sync"
	"time"

	kustomizev1 "github.com/fluxcd/kustomize-controller/api/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/sidecar/fields/handover"
	"github.com/holdfast-gitops/holdfast/sidecar/flux"
)

// checksAtOnce bounds the memory and the requests of drift checks that become due together. A check counts only for
// checkCountsFor, so that one that hangs does not keep the others waiting.
const (
	checksAtOnce   = 8
	checkCountsFor = 500 * time.Millisecond
)

// Readers reads the objects of Kustomizations with the rights that Flux uses for them. *observe.Readers is one.
type Readers interface {
	ReaderFor(ctx context.Context, k *kustomizev1.Kustomization) (client.Reader, error)
}

// driftChecks runs the drift checks, each in a goroutine of its own, and remembers them. The zero value is ready for use.
type driftChecks struct {
	mu       sync.Mutex
	triggers map[types.NamespacedName]*checksOfTrigger
	slots    chan struct{}
}

type checksOfTrigger struct {
	flux.DriftMemory
	isReading bool
}

// recall returns what is known about the checks of the trigger in s. It returns nil, and forgets them, unless this holder acts for it.
func (d *driftChecks) recall(trigger types.NamespacedName, s flux.Seen) *flux.DriftMemory {
	d.mu.Lock()
	defer d.mu.Unlock()
	if s.Trigger == nil || !s.Controller.Leads {
		delete(d.triggers, trigger)
		return nil
	}
	if d.triggers == nil {
		d.triggers, d.slots = map[types.NamespacedName]*checksOfTrigger{}, make(chan struct{}, checksAtOnce)
	}
	if d.triggers[trigger] == nil {
		d.triggers[trigger] = &checksOfTrigger{DriftMemory: flux.DriftMemory{Since: s.Now}}
	}
	return new(d.triggers[trigger].DriftMemory)
}

// update calls change under the lock, if the trigger is known.
func (d *driftChecks) update(trigger types.NamespacedName, change func(*checksOfTrigger)) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if checks := d.triggers[trigger]; checks != nil {
		change(checks)
	}
}

// checkDrift begins the check that s needs, if any. It does not wait for it. The trigger is reconciled when the check has ended.
func (f *Flux) checkDrift(ctx context.Context, r *Reconciler, trigger types.NamespacedName, s flux.Seen) error {
	if !flux.NeedsDriftCheck(s) {
		return nil
	}
	around, err := surroundingsOf(ctx, r, s)
	if err != nil {
		return err
	}
	plan := flux.PlanDriftCheck(s, around)
	f.driftChecks.update(trigger, func(checks *checksOfTrigger) {
		hasJustEnded := checks.Newest != s.Drift.Newest
		if !checks.isReading && !hasJustEnded {
			checks.isReading = true
			go f.finishDriftCheck(context.WithoutCancel(ctx), r, trigger, plan)
		}
	})
	return nil
}

func (f *Flux) finishDriftCheck(ctx context.Context, r *Reconciler, trigger types.NamespacedName, plan flux.DriftPlan) {
	ctx, cancel := context.WithTimeout(ctx, flux.DriftCheckWithin)
	defer cancel()
	found, err := f.readFingerprints(ctx, plan)
	if err != nil {
		log.FromContext(ctx).Info("cannot read the objects at the interval, so Flux applies them", "error", err.Error())
	}
	check := plan.Judge(found, err)
	r.Metrics.driftChecks.WithLabelValues(string(check.Result)).Inc()
	f.driftChecks.update(trigger, func(checks *checksOfTrigger) { checks.Newest, checks.isReading = check, false })
	f.WakeTrigger.call(trigger, 0)
}

func (f *Flux) readFingerprints(ctx context.Context, plan flux.DriftPlan) (map[v1alpha1.InventoryObject]flux.Fingerprint, error) {
	f.driftChecks.slots <- struct{}{}
	release := sync.OnceFunc(func() { <-f.driftChecks.slots })
	time.AfterFunc(checkCountsFor, release)
	defer release()

	reader, err := f.Readers.ReaderFor(ctx, plan.Kustomization)
	if err != nil {
		return nil, err
	}
	found := map[v1alpha1.InventoryObject]flux.Fingerprint{}
	err = handover.ReadEach(ctx, reader, plan.Kustomization, plan.Objects(), flux.NeedsContent, func(o v1alpha1.InventoryObject, live metav1.Object) {
		found[o] = plan.Fingerprint(o, live)
	})
	return found, err
}

// surroundingsOf reads only the cache. A dependency that it cannot read counts as missing.
func surroundingsOf(ctx context.Context, r *Reconciler, s flux.Seen) (around flux.Surroundings, _ error) {
	for _, name := range flux.DependenciesOf(s.Kustomization) {
		dependency, _ := get(ctx, r.Client, name, &kustomizev1.Kustomization{})
		around.Dependencies = append(around.Dependencies, dependency)
	}
	candidates, err := r.candidates(ctx, s.Trigger)
	for _, c := range candidates {
		around.Targets = append(around.Targets, c.Target.Status)
	}
	return around, err
}
