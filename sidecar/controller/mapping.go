package controller

import (
	"context"
	"slices"

	kustomizev1 "github.com/fluxcd/kustomize-controller/api/v1"
	sourcev1 "github.com/fluxcd/source-controller/api/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/event"
	"sigs.k8s.io/controller-runtime/pkg/handler"
	"sigs.k8s.io/controller-runtime/pkg/log"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/sidecar/flux"
)

// The functions below return the triggers to reconcile after a change of an object. controller-runtime calls them with the
// old and the new object, so both triggers are reconciled if a reference changes.

// ofApplier returns the triggers that name an applier.
func (r *Reconciler) ofApplier(ctx context.Context, o client.Object) []reconcile.Request {
	return r.triggers(ctx, client.MatchingFields{triggersByApplier: client.ObjectKeyFromObject(o).String()})
}

// ofSource returns the triggers whose Kustomization fetches from a GitRepository.
func (r *Reconciler) ofSource(ctx context.Context, o client.Object) []reconcile.Request {
	var appliers kustomizev1.KustomizationList
	err := r.Client.List(ctx, &appliers, client.MatchingFields{appliersBySource: client.ObjectKeyFromObject(o).String()}, client.UnsafeDisableDeepCopy)
	if err != nil {
		log.FromContext(ctx).Error(err, "list Kustomizations of a GitRepository")
		return nil
	}
	var all []reconcile.Request
	for i := range appliers.Items {
		all = append(all, r.ofApplier(ctx, &appliers.Items[i])...)
	}
	return all
}

// sourceChanged reconciles the triggers of a GitRepository, and the bystanders among them later, if the change concerns them.
func (f *Flux) sourceChanged(r *Reconciler) handler.EventHandler {
	wake := func(ctx context.Context, g client.Object, concernsIdle bool, q queue) {
		for _, req := range slices.Concat(r.ofSource(ctx, g), f.rounds.withCopies(client.ObjectKeyFromObject(g))) {
			if !f.rounds.isBystander(req.NamespacedName) {
				q.Add(req)
			} else if concernsIdle {
				q.AddAfter(req, unhurried)
			}
		}
	}
	return handler.Funcs{
		CreateFunc: func(ctx context.Context, e event.CreateEvent, q queue) { wake(ctx, e.Object, true, q) },
		UpdateFunc: func(ctx context.Context, e event.UpdateEvent, q queue) {
			wake(ctx, e.ObjectNew, flux.ConcernsIdle(e.ObjectOld.(*sourcev1.GitRepository), e.ObjectNew.(*sourcev1.GitRepository)), q)
		},
		DeleteFunc: func(ctx context.Context, e event.DeleteEvent, q queue) { wake(ctx, e.Object, true, q) },
	}
}

// ofTarget returns the trigger that a GitTarget names, if it is of this kind.
func (r *Reconciler) ofTarget(_ context.Context, o client.Object) []reconcile.Request {
	ref := o.(*v1alpha1.GitTarget).Spec.ApplyTriggerRef
	if ref == nil || ref.Kind != v1alpha1.KindOf(r.Kind.empty()) {
		return nil
	}
	return []reconcile.Request{{NamespacedName: types.NamespacedName{Namespace: o.GetNamespace(), Name: ref.Name}}}
}

// ofGitProvider returns the triggers named by the GitTargets that write through a GitProvider.
func (r *Reconciler) ofGitProvider(ctx context.Context, o client.Object) []reconcile.Request {
	var targets v1alpha1.GitTargetList
	err := r.Client.List(ctx, &targets, client.InNamespace(o.GetNamespace()), client.MatchingFields{targetsByProvider: o.GetName()})
	if err != nil {
		log.FromContext(ctx).Error(err, "list GitTargets of a GitProvider")
		return nil
	}
	var all []reconcile.Request
	for i := range targets.Items {
		all = append(all, r.ofTarget(ctx, &targets.Items[i])...)
	}
	return all
}

// ofNamespace returns the triggers in a namespace.
func (r *Reconciler) ofNamespace(ctx context.Context, o client.Object) []reconcile.Request {
	return r.triggers(ctx, client.InNamespace(o.GetName()))
}

// all returns every trigger.
func (r *Reconciler) all(ctx context.Context, _ client.Object) []reconcile.Request {
	return r.triggers(ctx)
}

// siblings reconciles the triggers that wait for another trigger, because both name the same applier.
func (r *Reconciler) siblings() handler.EventHandler {
	line := func(ctx context.Context, t v1alpha1.Trigger, q queue) {
		for _, req := range r.triggers(ctx, client.MatchingFields{triggersByApplier: types.NamespacedName(t.Applier().NamespacedReference).String()}) {
			if req.NamespacedName != client.ObjectKeyFromObject(t) {
				q.Add(req)
			}
		}
	}
	return handler.Funcs{
		CreateFunc: func(ctx context.Context, e event.CreateEvent, q queue) {
			line(ctx, e.Object.(v1alpha1.Trigger), q)
		},
		DeleteFunc: func(ctx context.Context, e event.DeleteEvent, q queue) {
			line(ctx, e.Object.(v1alpha1.Trigger), q)
		},
		UpdateFunc: func(ctx context.Context, e event.UpdateEvent, q queue) {
			was, is := e.ObjectOld.(v1alpha1.Trigger), e.ObjectNew.(v1alpha1.Trigger)
			if was.Reported().Operation.InFlight() != is.Reported().Operation.InFlight() || !slices.Equal(was.GetFinalizers(), is.GetFinalizers()) ||
				was.GetDeletionTimestamp().IsZero() != is.GetDeletionTimestamp().IsZero() {
				line(ctx, is, q)
			}
		},
	}
}

func (r *Reconciler) triggers(ctx context.Context, opts ...client.ListOption) []reconcile.Request {
	list := r.Kind.List()
	if err := r.Client.List(ctx, list, append(opts, client.UnsafeDisableDeepCopy)...); err != nil {
		log.FromContext(ctx).Error(err, "list the triggers of an object")
		return nil
	}
	var all []reconcile.Request
	for _, t := range list.Triggers() {
		all = append(all, reconcile.Request{NamespacedName: client.ObjectKeyFromObject(t)})
	}
	return all
}
