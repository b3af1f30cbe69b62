package controller

import (
	"context"
	"time"

	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/controller/controllerutil"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/internal/remote"
	"github.com/holdfast-gitops/holdfast/sidecar/argocd"
	"github.com/holdfast-gitops/holdfast/sidecar/flux"
	"github.com/holdfast-gitops/holdfast/sidecar/hold"
)

// Stranded lets deleted triggers go if the cluster of their appliers does not answer. It reads nothing there, so it also works if
// the holder has never reached that cluster.
type Stranded struct {
	// Reconciler needs only Kind, Client, Now and Metrics.
	Reconciler *Reconciler

	// Unreachable returns why the cluster does not answer, or nil.
	Unreachable func() error
}

// Reconcile removes the finalizer of a trigger whose time is over, with an Event that says how to hand back.
func (s Stranded) Reconcile(ctx context.Context, req ctrl.Request) (ctrl.Result, error) {
	r := s.Reconciler
	t, err := get(ctx, r.Client, req.NamespacedName, r.Kind.empty())
	if t == nil || t.GetDeletionTimestamp().IsZero() || !controllerutil.ContainsFinalizer(t, v1alpha1.HoldFinalizer) {
		return ctrl.Result{}, err
	}
	provider, err := providerOf(ctx, r.Client, t)
	if err != nil {
		return ctrl.Result{}, err
	}
	why, deleted := s.Unreachable(), t.GetDeletionTimestamp().Time
	if why == nil || !hold.Stranded(deleted, r.Now(), provider) {
		return ctrl.Result{RequeueAfter: remote.RetryAfter}, nil
	}
	seen, act := r.Kind.giveUp(r, t, max(r.Now().Sub(deleted), time.Second).Round(time.Second), "its cluster does not answer: "+why.Error())
	if err := seen.perform(ctx, act); err != nil {
		return ctrl.Result{}, client.IgnoreNotFound(err)
	}
	r.tell(ctx, seen, act)
	return ctrl.Result{}, nil
}

// SetupWithManager registers the reconciler.
func (s Stranded) SetupWithManager(mgr ctrl.Manager) error {
	return ctrl.NewControllerManagedBy(mgr).Named("stranded").For(s.Reconciler.Kind.empty()).Complete(s)
}

func (f *Flux) giveUp(r *Reconciler, t v1alpha1.Trigger, after time.Duration, why string) (seen, hold.Action) {
	s := flux.Seen{Now: r.Now().UTC(), Trigger: t.(*v1alpha1.FluxTrigger), HandBackWithin: after}
	return fluxSeen{Seen: s, flux: f, client: r.Client}, flux.GiveUp(s, why)
}

func (ArgoCD) giveUp(r *Reconciler, t v1alpha1.Trigger, after time.Duration, why string) (seen, hold.Action) {
	s := argocd.Seen{Now: r.Now().UTC(), Trigger: t.(*v1alpha1.ArgoCDTrigger), HandBackWithin: after}
	return argocdSeen{Seen: s, client: r.Client}, argocd.GiveUp(s, why)
}
