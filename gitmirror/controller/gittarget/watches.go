package gittarget

import (
	"context"

	"k8s.io/apimachinery/pkg/api/equality"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/cache"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/builder"
	"sigs.k8s.io/controller-runtime/pkg/client"
	ctrlcontroller "sigs.k8s.io/controller-runtime/pkg/controller"
	"sigs.k8s.io/controller-runtime/pkg/event"
	"sigs.k8s.io/controller-runtime/pkg/handler"
	"sigs.k8s.io/controller-runtime/pkg/predicate"
	"sigs.k8s.io/controller-runtime/pkg/source"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/gitmirror/controller"
)

// targetWorkers is how many GitTargets and WatchRules are reconciled at once, so that a slow cluster delays no other.
const targetWorkers = 4

// SetupWithManager registers the reconciler. moved wakes a target whose streams or branch have changed.
func (r *Reconciler) SetupWithManager(mgr ctrl.Manager, moved controller.Wakes) error {
	c := mgr.GetClient()
	r.specs = cache.NewExpiring()
	ofTrigger := controller.MapTo(c, controller.ListTargetsOfTrigger)
	return ctrl.NewControllerManagedBy(mgr).Named("gittarget").
		For(&v1alpha1.GitTarget{}).
		WithOptions(ctrlcontroller.Options{MaxConcurrentReconciles: targetWorkers}).
		Watches(&v1alpha1.GitProvider{}, controller.MapTo(c, listTargetsOfGitProvider), builder.WithPredicates(moreThanSkipsChanged)).
		Watches(&v1alpha1.KubeProvider{}, controller.MapTo(c, controller.ListTargetsOfKubeProvider)).
		WatchesMetadata(controller.NamespaceMetadata(), controller.MapTo(c, listTargetsIn), builder.WithPredicates(predicate.LabelChangedPredicate{})).
		Watches(&v1alpha1.WatchRule{}, controller.MapTo(c, listTargetOfRule)).
		Watches(&v1alpha1.FluxTrigger{}, ofTrigger).
		Watches(&v1alpha1.ArgoCDTrigger{}, ofTrigger).
		Watches(&v1alpha1.FluxTrigger{}, controller.MapTo(c, listTargetsWithoutTrigger), builder.WithPredicates(sourceChanged)).
		Watches(&v1alpha1.ArgoCDTrigger{}, controller.MapTo(c, listTargetsWithoutTrigger), builder.WithPredicates(sourceChanged)).
		WatchesRawSource(source.Channel(moved, &handler.EnqueueRequestForObject{})).
		Complete(r)
}

// moreThanSkipsChanged passes each change of a GitProvider except one of status.skips, which comes with each push.
var moreThanSkipsChanged = predicate.Funcs{UpdateFunc: func(e event.UpdateEvent) bool {
	was, is := e.ObjectOld.(*v1alpha1.GitProvider), e.ObjectNew.(*v1alpha1.GitProvider)
	if equality.Semantic.DeepEqual(was.Status.Skips, is.Status.Skips) {
		return true
	}
	rest := is.Status
	rest.Skips = was.Status.Skips
	return was.Generation != is.Generation || !equality.Semantic.DeepEqual(was.Status, rest)
}}

// sourceChanged passes a trigger whose applier now applies something else.
var sourceChanged = predicate.Funcs{UpdateFunc: func(e event.UpdateEvent) bool {
	old, was := e.ObjectOld.(v1alpha1.Trigger)
	now, is := e.ObjectNew.(v1alpha1.Trigger)
	return was && is && !equality.Semantic.DeepEqual(old.Reported().Source, now.Reported().Source)
}}

func listTargetsOfGitProvider(ctx context.Context, c client.Client, p client.Object) []types.NamespacedName {
	return controller.TargetsWhere(ctx, c, p.GetNamespace(), func(t *v1alpha1.GitTarget) bool { return t.Spec.GitProviderRef.Name == p.GetName() })
}

// listTargetOfRule lists the GitTarget that a WatchRule names, if it exists.
func listTargetOfRule(ctx context.Context, c client.Client, rule client.Object) []types.NamespacedName {
	name := controller.TargetOfRule(rule.(*v1alpha1.WatchRule))
	if err := c.Get(ctx, name, &v1alpha1.GitTarget{}); err != nil {
		return nil
	}
	return []types.NamespacedName{name}
}

// listTargetsWithoutTrigger lists the GitTargets of all namespaces that name no trigger.
func listTargetsWithoutTrigger(ctx context.Context, c client.Client, _ client.Object) []types.NamespacedName {
	return controller.TargetsWhere(ctx, c, "", func(t *v1alpha1.GitTarget) bool { return t.Spec.ApplyTriggerRef == nil })
}

// listTargetsIn lists the GitTargets of a namespace.
func listTargetsIn(ctx context.Context, c client.Client, namespace client.Object) []types.NamespacedName {
	return controller.TargetsWhere(ctx, c, namespace.GetName(), func(*v1alpha1.GitTarget) bool { return true })
}
