package holdpolicy

import (
	"context"
	"fmt"
	"sync"

	kustomizev1 "github.com/fluxcd/kustomize-controller/api/v1"
	sourcev1 "github.com/fluxcd/source-controller/api/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	toolscache "k8s.io/client-go/tools/cache"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/cache"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/holdfast-gitops/holdfast/gitmirror/controller"
	"github.com/holdfast-gitops/holdfast/gitmirror/controller/notify"
	"github.com/holdfast-gitops/holdfast/internal/app"
	"github.com/holdfast-gitops/holdfast/internal/argocd"
)

// policyInputs watches what policies read besides Holdfast's own kinds, so that an idle policy makes few requests. gitmirror has the
// rights for that only if the chart lists a namespace for policies. So the watches begin with the first policy that has them.
type policyInputs struct {
	mgr       ctrl.Manager
	overrides *notify.Overrides // shares the watch of Applications

	// Each event has only the namespace of the policies to wake. It is empty for all policies.
	appliersChanged, othersChanged controller.Wakes

	mu      sync.Mutex
	watched map[string]*watchedInputs // by namespace; "" has the watches of the whole cluster
}

// watchedInputs are the watches of one namespace, or of the whole cluster.
type watchedInputs struct {
	informers cache.Cache
	stop      context.CancelFunc
	pending   []policyInput // the kinds that the cluster did not serve at the last try
}

// policyInput is a kind that policies read.
type policyInput struct {
	kind    client.Object
	changed controller.Wakes
}

func newPolicyInputs(mgr ctrl.Manager, chat *notify.Chat) *policyInputs {
	return &policyInputs{
		mgr: mgr, overrides: notify.NewOverrides(mgr.GetClient(), chat),
		appliersChanged: make(controller.Wakes), othersChanged: make(controller.Wakes), watched: map[string]*watchedInputs{},
	}
}

// kindsIn returns what to watch in the namespace of a policy, or for "" in the whole cluster.
func (w *policyInputs) kindsIn(namespace string) []policyInput {
	metadataOf := func(group schema.GroupVersion, kind string) policyInput {
		o := &metav1.PartialObjectMetadata{}
		o.SetGroupVersionKind(group.WithKind(kind))
		return policyInput{o, w.othersChanged}
	}
	if namespace != "" {
		return []policyInput{metadataOf(argocd.GroupVersion, "AppProject"), metadataOf(argocd.GroupVersion, app.ApplicationSet)}
	}
	release := &unstructured.Unstructured{}
	release.SetGroupVersionKind(app.HelmRelease.WithVersion("v2"))
	return []policyInput{
		{&kustomizev1.Kustomization{}, w.appliersChanged}, {&sourcev1.GitRepository{}, w.appliersChanged}, {release, w.othersChanged},
		{&argocd.Application{}, w.appliersChanged},
		metadataOf(rbacv1.SchemeGroupVersion, "Role"), metadataOf(rbacv1.SchemeGroupVersion, "RoleBinding"),
		metadataOf(rbacv1.SchemeGroupVersion, "ClusterRole"), metadataOf(rbacv1.SchemeGroupVersion, "ClusterRoleBinding"),
	}
}

// start watches the inputs of the policies in a namespace until stop, or until ctx ends. A later call adds the kinds that the
// cluster has got since.
func (w *policyInputs) start(ctx context.Context, namespace string) error {
	w.mu.Lock()
	defer w.mu.Unlock()
	for _, scope := range []string{namespace, metav1.NamespaceAll} {
		if err := w.watch(ctx, scope); err != nil {
			return fmt.Errorf("watch what the policies of %s read: %w", namespace, err)
		}
	}
	return nil
}

// watch needs the lock.
func (w *policyInputs) watch(ctx context.Context, namespace string) error {
	if w.watched[namespace] == nil {
		informers, err := cache.New(w.mgr.GetConfig(), cache.Options{
			HTTPClient: w.mgr.GetHTTPClient(), Scheme: w.mgr.GetScheme(), Mapper: w.mgr.GetRESTMapper(),
			DefaultNamespaces: map[string]cache.Config{namespace: {}}, DefaultTransform: trimInput,
		})
		if err != nil {
			return err
		}
		watching, stop := context.WithCancel(ctx)
		w.watched[namespace] = &watchedInputs{informers: informers, stop: stop, pending: w.kindsIn(namespace)}
		go func() {
			if err := informers.Start(watching); err != nil {
				ctrl.LoggerFrom(ctx).Error(err, "the watches of policies have ended", "namespace", namespace)
			}
		}()
	}
	watched := w.watched[namespace]
	var pending []policyInput
	var failure error
	for _, input := range watched.pending {
		informer, err := watched.informers.GetInformer(ctx, input.kind, cache.BlockUntilSynced(false))
		if err == nil {
			_, err = informer.AddEventHandler(wakeOnChange(ctx, input.changed, namespace))
		}
		if _, isApplication := input.kind.(*argocd.Application); isApplication && err == nil {
			_, err = informer.AddEventHandler(w.overrides.Handler(ctx, watched.informers))
		}
		if err != nil {
			pending = append(pending, input)
		}
		if err != nil && !meta.IsNoMatchError(err) {
			failure = err
		}
	}
	watched.pending = pending
	return failure
}

// wakeOnChange wakes the policies of a namespace if an object comes, goes, or can change their plans.
func wakeOnChange(ctx context.Context, changed controller.Wakes, namespace string) toolscache.ResourceEventHandler {
	wake := func(old, next any) {
		for _, name := range namespacesToWake(old, next, namespace) {
			changed.Wake(ctx, types.NamespacedName{Namespace: name})
		}
	}
	return toolscache.ResourceEventHandlerFuncs{
		AddFunc:    func(o any) { wake(nil, o) },
		DeleteFunc: func(o any) { wake(o, o) },
		UpdateFunc: func(old, next any) {
			if changesPlan(old, next) {
				wake(old, next)
			}
		},
	}
}

// trimInput keeps of roles and HelmReleases only what shows a change, because a cluster can have thousands.
func trimInput(o any) (any, error) {
	switch o := o.(type) {
	case *unstructured.Unstructured:
		return trimRelease(o), nil
	case *metav1.PartialObjectMetadata:
		o.ManagedFields, o.Annotations, o.Labels = nil, nil, nil
	}
	return o, nil
}

// stop ends the watches of a namespace. Those of the whole cluster end with the last namespace.
func (w *policyInputs) stop(namespace string) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.end(namespace)
	if len(w.watched) == 1 {
		w.end(metav1.NamespaceAll)
	}
}

// end needs the lock.
func (w *policyInputs) end(namespace string) {
	if watched := w.watched[namespace]; watched != nil {
		watched.stop()
		delete(w.watched, namespace)
	}
}
