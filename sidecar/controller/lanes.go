package controller

import (
	"context"

	lru "github.com/hashicorp/golang-lru/v2"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
)

// triggersInLanes is how many triggers may be reconciled, or wait for their turn, in all lanes together.
const triggersInLanes = 512

// lanes gives the apps of each cluster their own workers, so that a slow cluster delays no other one.
type lanes struct {
	next     reconcile.Reconciler
	triggers client.Reader // a cache
	empty    func() v1alpha1.Trigger
	busy     *lru.Cache[string, chan struct{}] // by the destination of the apps, with one element for each busy worker
}

func newLanes(next reconcile.Reconciler, triggers client.Reader, kind Kind) (lanes, error) {
	busy, err := lru.New[string, chan struct{}](triggersInLanes)
	return lanes{next: next, triggers: triggers, empty: kind.empty, busy: busy}, err
}

// Reconcile waits until the trigger's cluster has a free worker.
func (l lanes) Reconcile(ctx context.Context, req ctrl.Request) (ctrl.Result, error) {
	lane := make(chan struct{}, workers)
	if known, exists, _ := l.busy.PeekOrAdd(l.destinationOf(ctx, req), lane); exists {
		lane = known
	}
	select {
	case lane <- struct{}{}:
		defer func() { <-lane }()
		return l.next.Reconcile(ctx, req)
	case <-ctx.Done():
		return ctrl.Result{}, nil
	}
}

// destinationOf returns "" for the applier's own cluster, and for a trigger that is new or gone.
func (l lanes) destinationOf(ctx context.Context, req ctrl.Request) string {
	t := l.empty()
	if err := l.triggers.Get(ctx, req.NamespacedName, t, client.UnsafeDisableDeepCopy); err != nil || t.Reported().Source == nil {
		return ""
	}
	return t.Reported().Source.Destination
}
