package controller

import (
	"context"
	"fmt"
	"sync"
	"time"

	kustomizev1 "github.com/fluxcd/kustomize-controller/api/v1"
	sourcev1 "github.com/fluxcd/source-controller/api/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/types"
	toolscache "k8s.io/client-go/tools/cache"
	"k8s.io/client-go/util/workqueue"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/builder"
	"sigs.k8s.io/controller-runtime/pkg/cache"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/controller"
	"sigs.k8s.io/controller-runtime/pkg/event"
	"sigs.k8s.io/controller-runtime/pkg/handler"
	"sigs.k8s.io/controller-runtime/pkg/predicate"
	"sigs.k8s.io/controller-runtime/pkg/source"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/gitmirror/adopt"
	"github.com/holdfast-gitops/holdfast/internal/argocd"
)

// settleFor lets the changes that one push causes share one pass over a policy.
const settleFor = 300 * time.Millisecond

// policiesAtOnce is how many policies are followed at the same time, so that a slow repository delays no other policy.
const policiesAtOnce = 4

// SetupWithManager registers the reconciler.
func (r *HoldPolicyReconciler) SetupWithManager(mgr ctrl.Manager) error {
	r.appliers = &applierWatches{mgr: mgr, changed: make(Wakes), cancels: map[string]context.CancelFunc{}}
	type queue = workqueue.TypedRateLimitingInterface[ctrl.Request]
	enqueue := func(ctx context.Context, o client.Object, q queue) {
		for _, name := range r.policiesOf(ctx, o) {
			q.AddAfter(ctrl.Request{NamespacedName: name}, settleFor)
		}
	}
	soon := handler.Funcs{
		CreateFunc:  func(ctx context.Context, e event.CreateEvent, q queue) { enqueue(ctx, e.Object, q) },
		UpdateFunc:  func(ctx context.Context, e event.UpdateEvent, q queue) { enqueue(ctx, e.ObjectNew, q) },
		DeleteFunc:  func(ctx context.Context, e event.DeleteEvent, q queue) { enqueue(ctx, e.Object, q) },
		GenericFunc: func(ctx context.Context, e event.GenericEvent, q queue) { enqueue(ctx, e.Object, q) },
	}
	matters := builder.WithPredicates(predicate.Funcs{UpdateFunc: func(e event.UpdateEvent) bool { return mattersToPolicies(e.ObjectOld, e.ObjectNew) }})
	b := ctrl.NewControllerManagedBy(mgr).Named("holdpolicy").WatchesRawSource(source.Channel(r.appliers.changed, soon))
	for _, kind := range []client.Object{
		&v1alpha1.HoldPolicy{}, &v1alpha1.KubeProvider{}, &v1alpha1.GitProvider{}, &v1alpha1.GitTarget{}, &v1alpha1.WatchRule{},
		&v1alpha1.FluxTrigger{}, &v1alpha1.ArgoCDTrigger{}, &v1alpha1.GitOpsSource{},
	} {
		b = b.Watches(kind, soon, matters)
	}
	return b.WithOptions(controller.Options{MaxConcurrentReconciles: policiesAtOnce}).Complete(r)
}

// policiesOf returns the policies in the namespace of an object, and the one that it is or belongs to. That one may be deleted.
func (r *HoldPolicyReconciler) policiesOf(ctx context.Context, o client.Object) []types.NamespacedName {
	var all v1alpha1.HoldPolicyList
	if err := r.List(ctx, &all, client.InNamespace(o.GetNamespace()), client.UnsafeDisableDeepCopy); err != nil {
		return nil // the cache is stopping
	}
	names := namesOf(all.Items, func(*v1alpha1.HoldPolicy) bool { return true })
	if _, isPolicy := o.(*v1alpha1.HoldPolicy); isPolicy {
		return append(names, client.ObjectKeyFromObject(o))
	}
	if owner := o.GetLabels()[v1alpha1.PolicyLabel]; owner != "" {
		return append(names, types.NamespacedName{Namespace: o.GetNamespace(), Name: owner})
	}
	return names
}

// mattersToPolicies reports whether the change of one of Holdfast's objects can change a plan. Runs and edits do not.
func mattersToPolicies(old, next client.Object) bool {
	facts := func(o client.Object) []any {
		return append(adopt.ProgressOf(o), o.GetGeneration(), o.GetLabels(), o.GetAnnotations(), o.GetOwnerReferences(), o.GetDeletionTimestamp())
	}
	return !equality.Semantic.DeepEqual(facts(old), facts(next))
}

// applierWatches watches the appliers in each namespace with a policy. gitmirror may not watch Kustomizations in all namespaces.
type applierWatches struct {
	mgr     ctrl.Manager
	changed Wakes // has only a namespace

	mu      sync.Mutex
	cancels map[string]context.CancelFunc // by namespace
}

// start watches a namespace until stop, or until ctx ends. It does nothing if the namespace is watched already.
func (w *applierWatches) start(ctx context.Context, namespace string) error {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.cancels[namespace] != nil {
		return nil
	}
	informers, err := cache.New(w.mgr.GetConfig(), cache.Options{
		HTTPClient: w.mgr.GetHTTPClient(), Scheme: w.mgr.GetScheme(), Mapper: w.mgr.GetRESTMapper(),
		DefaultNamespaces: map[string]cache.Config{namespace: {}},
	})
	if err != nil {
		return fmt.Errorf("watch the appliers of %s: %w", namespace, err)
	}
	wake := func(any) { w.changed.Wake(ctx, types.NamespacedName{Namespace: namespace}) }
	onChange := toolscache.ResourceEventHandlerFuncs{AddFunc: wake, DeleteFunc: wake, UpdateFunc: func(old, next any) {
		if adopt.ChangesPlan(old, next) {
			wake(next)
		}
	}}
	for _, kind := range []client.Object{&kustomizev1.Kustomization{}, &sourcev1.GitRepository{}, &argocd.Application{}} {
		informer, err := informers.GetInformer(ctx, kind)
		if err == nil {
			_, err = informer.AddEventHandler(onChange)
		}
		if err != nil && !meta.IsNoMatchError(err) {
			return fmt.Errorf("watch the appliers of %s: %w", namespace, err)
		}
	}
	watching, cancel := context.WithCancel(ctx)
	w.cancels[namespace] = cancel
	go func() {
		if err := informers.Start(watching); err != nil {
			ctrl.LoggerFrom(ctx).Error(err, "the watch of appliers has ended", "namespace", namespace)
		}
	}()
	return nil
}

func (w *applierWatches) stop(namespace string) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if cancel := w.cancels[namespace]; cancel != nil {
		cancel()
		delete(w.cancels, namespace)
	}
}
