package controller

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	kustomizev1 "github.com/fluxcd/kustomize-controller/api/v1"
	sourcev1 "github.com/fluxcd/source-controller/api/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/wait"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/internal/applier"
	"github.com/holdfast-gitops/holdfast/internal/ownership"
	"github.com/holdfast-gitops/holdfast/internal/view"
	"github.com/holdfast-gitops/holdfast/sidecar/hold"
	"github.com/holdfast-gitops/holdfast/sidecar/perform"
)

// sweepEvery is the time between two searches for abandoned holds.
const sweepEvery = time.Minute

// abandonedHolds ends the local holds whose trigger has gone without a hand-back, as when a user removes its finalizer. Such a
// Kustomization would look Ready and get no pushes. A stored hold stays, because it can belong to a gate.
type abandonedHolds struct {
	r        *Reconciler
	flux     *Flux
	triggers client.Reader // reads the triggers of all holders from the API server

	found map[types.UID]bool // the Kustomizations that were abandoned in the last sweep
}

// Start sweeps until ctx ends.
func (a *abandonedHolds) Start(ctx context.Context) error {
	wait.UntilWithContext(ctx, func(ctx context.Context) {
		if err := a.sweep(ctx); err != nil && ctx.Err() == nil {
			log.FromContext(ctx).Error(err, "cannot end the local holds whose trigger is gone")
		}
	}, sweepEvery)
	return nil
}

// sweep ends each hold that the last sweep has found abandoned too. Between the two, the source fetches the last edits, and Git or a
// policy can restore the trigger.
func (a *abandonedHolds) sweep(ctx context.Context) error {
	before := a.found
	a.found = map[types.UID]bool{}
	abandoned, err := a.find(ctx)
	for _, k := range abandoned {
		a.found[k.UID] = true
		if before[k.UID] {
			err = errors.Join(err, a.handBack(ctx, k))
		} else {
			err = errors.Join(err, a.fetch(ctx, k))
		}
	}
	return err
}

// find returns the abandoned Kustomizations. It asks the API server only if the cache shows one. The caller must not change them.
func (a *abandonedHolds) find(ctx context.Context) (abandoned []*kustomizev1.Kustomization, _ error) {
	if !a.flux.Leader.State().Leads {
		return nil, nil
	}
	var all kustomizev1.KustomizationList
	if err := a.r.Client.List(ctx, &all, client.UnsafeDisableDeepCopy); err != nil {
		return nil, fmt.Errorf("list Kustomizations: %w", err)
	}
	for i := range all.Items {
		if k := &all.Items[i]; a.holdsLocally(k) {
			abandoned = append(abandoned, k)
		}
	}
	for _, reader := range []client.Reader{a.r.Client, a.triggers} {
		if len(abandoned) == 0 {
			break
		}
		var triggers v1alpha1.FluxTriggerList
		if err := client.IgnoreNotFound(reader.List(ctx, &triggers, client.UnsafeDisableDeepCopy)); err != nil { // the kind may be deleted too
			return nil, fmt.Errorf("list FluxTriggers: %w", err)
		}
		abandoned = slices.DeleteFunc(abandoned, func(k *kustomizev1.Kustomization) bool { return a.hasTrigger(k, triggers.Items) })
	}
	return abandoned, nil
}

// holdsLocally reports whether k has a local hold for which this holder is responsible.
func (a *abandonedHolds) holdsLocally(k *kustomizev1.Kustomization) bool {
	_, hasView := view.Of(k)
	cluster, _, _ := strings.Cut(ownership.Holder(k), "/")
	return hasView && !ownership.Suspend(k) && cluster == a.r.ClusterUID && a.flux.InShard(k) && k.DeletionTimestamp.IsZero()
}

// hasTrigger reports whether one of the triggers holds k, has begun to take it over, or has a gate for it.
func (a *abandonedHolds) hasTrigger(k *kustomizev1.Kustomization, triggers []v1alpha1.FluxTrigger) bool {
	for i := range triggers {
		t := &triggers[i]
		if types.NamespacedName(t.Spec.KustomizationRef) != client.ObjectKeyFromObject(k) {
			continue
		}
		if slices.Contains(t.Finalizers, v1alpha1.HoldFinalizer) || t.Status.Gate != nil || ownership.Holder(k) == hold.HeldBy(a.r.ClusterUID, t.UID) {
			return true
		}
	}
	return false
}

// fetch asks the source of k for the newest commit. An older one would undo edits that Git has.
func (a *abandonedHolds) fetch(ctx context.Context, k *kustomizev1.Kustomization) error {
	g, err := get(ctx, a.r.Client, a.flux.repositoryOf(k), &sourcev1.GitRepository{})
	if g == nil {
		return err
	}
	return a.flux.Applier.Fetch(ctx, applier.Target{NamespacedName: client.ObjectKeyFromObject(g), UID: g.UID}, a.r.NewToken())
}

// handBack ends the hold, unless k has changed since it was read. It then removes the marks that an unfinished operation has left.
func (a *abandonedHolds) handBack(ctx context.Context, k *kustomizev1.Kustomization) error {
	if err := perform.EndLocalHold(ctx, a.r.Client, a.flux.Applier, k, a.r.NewToken()); err != nil {
		return err
	}
	ended := hold.Warn(v1alpha1.ReasonReleased,
		"the trigger of Kustomization %s is gone, so its hold has ended; Flux can undo edits that are not in Git", client.ObjectKeyFromObject(k))
	err := a.r.Client.Create(ctx, newKustomizationEvent(k, a.r.Now(), *ended))
	return errors.Join(err, a.unmark(ctx, k))
}

func (a *abandonedHolds) unmark(ctx context.Context, k *kustomizev1.Kustomization) error {
	if a.flux.Accounts == nil || !a.flux.Accounts.Knows(k) {
		return nil
	}
	objects, err := a.flux.Accounts.ClientFor(ctx, k)
	if err != nil {
		return fmt.Errorf("reach the objects as Flux does: %w", err)
	}
	return perform.UnmarkInventory(ctx, objects, k)
}
