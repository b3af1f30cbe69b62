package alerts

import (
	"context"
	"reflect"
	"sync/atomic"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/client-go/dynamic"
	"k8s.io/client-go/tools/cache"
	"sigs.k8s.io/controller-runtime/pkg/event"
	"sigs.k8s.io/controller-runtime/pkg/log"
)

// +kubebuilder:rbac:groups=notification.toolkit.fluxcd.io,resources=alerts;providers,verbs=list;watch

const group = "notification.toolkit.fluxcd.io"

// versions are those in which a supported Flux serves Alerts and Providers.
var versions = []string{"v1beta3", "v1"}

// lookEvery is how often a cluster without Alerts is asked whether it has got the kind.
const lookEvery = time.Minute

// Watcher follows the Alerts and Providers of a cluster. A cluster may lack these kinds, and may get them at any time.
type Watcher struct {
	client    dynamic.Interface
	selectors atomic.Pointer[[]selector] // nil until the cluster has answered
	changes   chan event.GenericEvent
}

// NewWatcher returns a Watcher that knows nothing until it is started.
func NewWatcher(client dynamic.Interface) *Watcher {
	return &Watcher{client: client, changes: make(chan event.GenericEvent, 1)}
}

// Changes has an event when AlertFor may give another answer.
func (w *Watcher) Changes() <-chan event.GenericEvent { return w.changes }

// AlertFor returns the namespace and name of an Alert that sets a commit status for a Kustomization, or "". known is false until the
// Alerts have been read.
func (w *Watcher) AlertFor(k metav1.Object) (name string, known bool) {
	selectors := w.selectors.Load()
	if selectors == nil {
		return "", false
	}
	return firstFor(*selectors, k), true
}

// Start watches until ctx ends.
func (w *Watcher) Start(ctx context.Context) error {
	wait.UntilWithContext(ctx, func(ctx context.Context) {
		switch version, err := w.servedVersion(ctx); {
		case err != nil:
			log.FromContext(ctx).Error(err, "cannot read Flux's Alerts; a Kustomization may skip a push for which a commit status is expected")
		case version == "":
			w.set(nil)
		default:
			w.follow(ctx, schema.GroupVersion{Group: group, Version: version})
		}
	}, lookEvery)
	return nil
}

// servedVersion returns "" if the cluster lacks the kind Alert.
func (w *Watcher) servedVersion(ctx context.Context) (string, error) {
	ctx, cancel := context.WithTimeout(ctx, lookEvery)
	defer cancel()
	for _, version := range versions {
		_, err := w.client.Resource(schema.GroupVersionResource{Group: group, Version: version, Resource: "alerts"}).List(ctx, metav1.ListOptions{Limit: 1})
		if !apierrors.IsNotFound(err) {
			return version, err
		}
	}
	return "", nil
}

// follow keeps the selectors up to date until ctx ends.
func (w *Watcher) follow(ctx context.Context, version schema.GroupVersion) {
	changed := make(chan event.GenericEvent, 1)
	alerts, providers := w.inform(ctx, version.WithResource("alerts"), changed), w.inform(ctx, version.WithResource("providers"), changed)
	if !cache.WaitForCacheSync(ctx.Done(), alerts.HasSynced, providers.HasSynced) {
		return
	}
	for {
		w.set(selectorsOf(decode[alert](alerts.GetStore()), decode[provider](providers.GetStore())))
		select {
		case <-changed:
		case <-ctx.Done():
			return
		}
	}
}

// inform starts an informer that signals each change.
func (w *Watcher) inform(ctx context.Context, resource schema.GroupVersionResource, changed chan<- event.GenericEvent) cache.SharedInformer {
	objects := w.client.Resource(resource)
	lw := &cache.ListWatch{
		ListWithContextFunc:  func(ctx context.Context, o metav1.ListOptions) (runtime.Object, error) { return objects.List(ctx, o) },
		WatchFuncWithContext: objects.Watch,
	}
	informer := cache.NewSharedInformer(cache.ToListWatcherWithWatchListSemantics(lw, w.client), &unstructured.Unstructured{}, 0)
	_, _ = informer.AddEventHandler(cache.ResourceEventHandlerFuncs{ // it fails only for an informer that has stopped
		AddFunc:    func(any) { signal(changed) },
		UpdateFunc: func(any, any) { signal(changed) },
		DeleteFunc: func(any) { signal(changed) },
	})
	go informer.RunWithContext(ctx)
	return informer
}

// decode returns the objects of a store. It leaves out one that does not fit the type, which notification-controller cannot read either.
func decode[T any](store cache.Store) (all []T) {
	for _, stored := range store.List() {
		var typed T
		if runtime.DefaultUnstructuredConverter.FromUnstructured(stored.(*unstructured.Unstructured).Object, &typed) == nil {
			all = append(all, typed)
		}
	}
	return all
}

func (w *Watcher) set(selectors []selector) {
	if before := w.selectors.Swap(&selectors); before == nil || !reflect.DeepEqual(*before, selectors) {
		signal(w.changes)
	}
}

// signal sends an event, unless one waits already.
func signal(to chan<- event.GenericEvent) {
	select {
	case to <- event.GenericEvent{Object: &metav1.PartialObjectMetadata{}}:
	default:
	}
}
