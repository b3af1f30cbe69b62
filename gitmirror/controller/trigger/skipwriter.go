package trigger

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"sync"
	"time"

	"k8s.io/apimachinery/pkg/api/equality"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/util/retry"
	"k8s.io/client-go/util/workqueue"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	ctrlcontroller "sigs.k8s.io/controller-runtime/pkg/controller"
	"sigs.k8s.io/controller-runtime/pkg/event"
	"sigs.k8s.io/controller-runtime/pkg/handler"
	"sigs.k8s.io/controller-runtime/pkg/source"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/gitmirror/apply"
	"github.com/holdfast-gitops/holdfast/gitmirror/controller"
	"github.com/holdfast-gitops/holdfast/internal/binding"
)

// collectSkipsFor is how long the first skip of a push waits for those of the other triggers.
const collectSkipsFor = 500 * time.Millisecond

// SkipWriter collects the skips of many triggers, and writes status.skips of their GitProvider once. It does not repeat a write that
// fails, because the Reconciler then makes a request for each trigger.
type SkipWriter struct {
	client client.Client
	wakes  controller.Wakes

	mu        sync.Mutex
	collected map[types.NamespacedName]map[string]v1alpha1.Skip // by GitProvider, then by binding.SkipKey
}

// NewSkipWriter returns a SkipWriter that writes once it is set up with a manager.
func NewSkipWriter(c client.Client) *SkipWriter {
	return &SkipWriter{client: c, wakes: make(controller.Wakes, 1), collected: map[types.NamespacedName]map[string]v1alpha1.Skip{}}
}

// Add collects the newest skip of the trigger with that key.
func (w *SkipWriter) Add(ctx context.Context, provider types.NamespacedName, key string, skip v1alpha1.Skip) {
	w.mu.Lock()
	isFirst := w.collected[provider] == nil
	if isFirst {
		w.collected[provider] = map[string]v1alpha1.Skip{}
	}
	w.collected[provider][key] = skip
	w.mu.Unlock()
	if isFirst {
		w.wakes.Wake(ctx, provider)
	}
}

// Reconcile writes what was collected for a GitProvider.
func (w *SkipWriter) Reconcile(ctx context.Context, req ctrl.Request) (ctrl.Result, error) {
	w.mu.Lock()
	added := slices.Collect(maps.Values(w.collected[req.NamespacedName]))
	delete(w.collected, req.NamespacedName)
	w.mu.Unlock()
	if len(added) == 0 {
		return ctrl.Result{}, nil
	}
	ctx, cancel := context.WithTimeout(ctx, apply.ListedWithin)
	defer cancel()
	err := retry.RetryOnConflict(retry.DefaultBackoff, func() error { return w.write(ctx, req.NamespacedName, added) })
	if client.IgnoreNotFound(err) != nil {
		return ctrl.Result{}, fmt.Errorf("write status.skips of GitProvider %s: %w", req.NamespacedName, err)
	}
	return ctrl.Result{}, nil
}

func (w *SkipWriter) write(ctx context.Context, name types.NamespacedName, added []v1alpha1.Skip) error {
	var provider v1alpha1.GitProvider
	if err := w.client.Get(ctx, name, &provider); err != nil {
		return err
	}
	triggers, err := controller.Triggers(ctx, w.client, client.InNamespace(name.Namespace))
	if err != nil {
		return err
	}
	next := provider.DeepCopy()
	next.Status.Skips = binding.MergeSkips(provider.Status.Skips, added, triggers)
	if equality.Semantic.DeepEqual(provider.Status.Skips, next.Status.Skips) {
		return nil
	}
	patch := client.MergeFromWithOptions(&provider, client.MergeFromWithOptimisticLock{})
	return w.client.Status().Patch(ctx, next, patch, client.FieldOwner(v1alpha1.SkipsFieldManager))
}

// SetupWithManager registers the writer.
func (w *SkipWriter) SetupWithManager(mgr ctrl.Manager) error {
	later := handler.Funcs{GenericFunc: func(_ context.Context, e event.GenericEvent, q workqueue.TypedRateLimitingInterface[ctrl.Request]) {
		q.AddAfter(ctrl.Request{NamespacedName: client.ObjectKeyFromObject(e.Object)}, collectSkipsFor)
	}}
	return ctrl.NewControllerManagedBy(mgr).Named("skips").
		WithOptions(ctrlcontroller.Options{MaxConcurrentReconciles: requestWorkers}).
		WatchesRawSource(source.Channel(w.wakes, later)).
		Complete(w)
}
