package controller

import (
	"context"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/types"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/event"
	"sigs.k8s.io/controller-runtime/pkg/handler"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/internal/binding"
)

// Wakes carries objects that must be reconciled because of a change outside the cluster.
type Wakes chan event.GenericEvent

// Wake wakes the object of that name. The receiver of the channel knows its kind.
func (w Wakes) Wake(ctx context.Context, name types.NamespacedName) {
	obj := &v1alpha1.GitTarget{}
	obj.Namespace, obj.Name = name.Namespace, name.Name
	select {
	case w <- event.GenericEvent{Object: obj}:
	case <-ctx.Done():
	}
}

// again returns the result for the error of a status write. After a conflict it is to reconcile again at once, which
// reads the new object. An object that does not exist any more is no error.
func again(err error) (ctrl.Result, error) {
	if apierrors.IsConflict(err) {
		return ctrl.Result{RequeueAfter: 1}, nil
	}
	return ctrl.Result{}, client.IgnoreNotFound(err)
}

// lister names the objects that an event concerns.
type lister func(ctx context.Context, c client.Client, obj client.Object) []types.NamespacedName

// mapTo enqueues the objects that list names.
func mapTo(c client.Client, list lister) handler.EventHandler {
	return handler.EnqueueRequestsFromMapFunc(func(ctx context.Context, obj client.Object) []reconcile.Request {
		var reqs []reconcile.Request
		for _, n := range list(ctx, c, obj) {
			reqs = append(reqs, reconcile.Request{NamespacedName: n})
		}
		return reqs
	})
}

// namesOf returns the names of the items for which keep returns true.
func namesOf[T any, P interface {
	*T
	client.Object
}](items []T, keep func(P) bool) []types.NamespacedName {
	var names []types.NamespacedName
	for i := range items {
		if p := P(&items[i]); keep(p) {
			names = append(names, client.ObjectKeyFromObject(p))
		}
	}
	return names
}

func listKubeProviders(ctx context.Context, c client.Client, _ client.Object) []types.NamespacedName {
	var all v1alpha1.KubeProviderList
	if err := c.List(ctx, &all); err != nil {
		return nil // the cache is stopping
	}
	return namesOf(all.Items, func(*v1alpha1.KubeProvider) bool { return true })
}

// targetsWhere lists the GitTargets of a namespace for which keep returns true. "" stands for all namespaces.
func targetsWhere(ctx context.Context, c client.Client, namespace string, keep func(*v1alpha1.GitTarget) bool) []types.NamespacedName {
	var all v1alpha1.GitTargetList
	if err := c.List(ctx, &all, client.InNamespace(namespace), client.UnsafeDisableDeepCopy); err != nil {
		return nil // the cache is stopping
	}
	return namesOf(all.Items, keep)
}

func listTargetsOfGitProvider(ctx context.Context, c client.Client, p client.Object) []types.NamespacedName {
	return targetsWhere(ctx, c, p.GetNamespace(), func(t *v1alpha1.GitTarget) bool { return t.Spec.GitProviderRef.Name == p.GetName() })
}

func listTargetsOfKubeProvider(ctx context.Context, c client.Client, p client.Object) []types.NamespacedName {
	return targetsWhere(ctx, c, "", func(t *v1alpha1.GitTarget) bool { return t.Spec.KubeProviderRef.Name == p.GetName() })
}

// listTargetsOfTrigger lists the GitTargets that name a trigger.
func listTargetsOfTrigger(ctx context.Context, c client.Client, trigger client.Object) (found []types.NamespacedName) {
	targets, _ := targetsNaming(ctx, c, trigger.(v1alpha1.Trigger)) // it fails only while the cache stops
	for _, t := range targets {
		found = append(found, client.ObjectKeyFromObject(t))
	}
	return found
}

// listTriggersOfTarget lists the triggers of a kind whose applies could undo the edits of a GitTarget.
func listTriggersOfTarget(kind string) lister {
	return func(ctx context.Context, c client.Client, obj client.Object) (found []types.NamespacedName) {
		var t v1alpha1.GitTarget
		if err := c.Get(ctx, client.ObjectKeyFromObject(obj), &t, client.UnsafeDisableDeepCopy); err != nil {
			return nil // the GitTarget is deleted, or the cache is stopping
		}
		provider, errProvider := get(ctx, c, t.Namespace, t.Spec.GitProviderRef.Name, &v1alpha1.GitProvider{})
		sharing, errTriggers := triggersSharing(ctx, c, &t)
		if errProvider != nil || errTriggers != nil {
			return nil // the cache is stopping
		}
		if ref := t.Spec.ApplyTriggerRef; ref != nil && ref.Kind == kind {
			found = append(found, types.NamespacedName{Namespace: t.Namespace, Name: ref.Name})
		}
		for _, trigger := range sharing {
			if v1alpha1.KindOf(trigger) == kind && !binding.Names(&t, trigger) && overlaps(ctx, c, trigger, &t, provider) {
				found = append(found, client.ObjectKeyFromObject(trigger))
			}
		}
		return found
	}
}

// listTargetOfRule lists the GitTarget that a WatchRule names, if it exists.
func listTargetOfRule(ctx context.Context, c client.Client, rule client.Object) []types.NamespacedName {
	name := targetOfRule(rule.(*v1alpha1.WatchRule))
	if err := c.Get(ctx, name, &v1alpha1.GitTarget{}); err != nil {
		return nil
	}
	return []types.NamespacedName{name}
}

// listTargetsWithoutTrigger lists the GitTargets of all namespaces that name no trigger.
func listTargetsWithoutTrigger(ctx context.Context, c client.Client, _ client.Object) []types.NamespacedName {
	return targetsWhere(ctx, c, "", func(t *v1alpha1.GitTarget) bool { return t.Spec.ApplyTriggerRef == nil })
}

// listTargetsIn lists the GitTargets of a namespace.
func listTargetsIn(ctx context.Context, c client.Client, namespace client.Object) []types.NamespacedName {
	return targetsWhere(ctx, c, namespace.GetName(), func(*v1alpha1.GitTarget) bool { return true })
}
