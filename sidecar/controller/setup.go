package controller

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	kustomizev1 "github.com/fluxcd/kustomize-controller/api/v1"
	sourcev1 "github.com/fluxcd/source-controller/api/v1"
	admissionv1 "k8s.io/api/admissionregistration/v1"
	corev1 "k8s.io/api/core/v1"
	eventsv1 "k8s.io/api/events/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/util/workqueue"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/builder"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/cluster"
	"sigs.k8s.io/controller-runtime/pkg/controller"
	"sigs.k8s.io/controller-runtime/pkg/event"
	"sigs.k8s.io/controller-runtime/pkg/handler"
	"sigs.k8s.io/controller-runtime/pkg/predicate"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"
	"sigs.k8s.io/controller-runtime/pkg/source"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/internal/app/gitsource"
	"github.com/holdfast-gitops/holdfast/internal/argocd"
)

// +kubebuilder:rbac:groups=holdfast.dev,resources=fluxtriggers;argocdtriggers,verbs=get;list;watch;patch
// +kubebuilder:rbac:groups=holdfast.dev,resources=fluxtriggers/status;argocdtriggers/status,verbs=patch
// +kubebuilder:rbac:groups=holdfast.dev,resources=gittargets;gitproviders;holdpolicies;kubeproviders,verbs=get;list;watch
// +kubebuilder:rbac:groups=kustomize.toolkit.fluxcd.io,resources=kustomizations,verbs=get;list;watch;patch
// +kubebuilder:rbac:groups=source.toolkit.fluxcd.io,resources=gitrepositories,verbs=get;list;watch;patch
// +kubebuilder:rbac:groups=argoproj.io,resources=applications,verbs=get;list;watch;patch
// +kubebuilder:rbac:groups=argoproj.io,resources=appprojects,verbs=get
// +kubebuilder:rbac:groups="",resources=namespaces,verbs=get;list;watch
// +kubebuilder:rbac:groups=events.k8s.io,resources=events,verbs=create

// Names of the cache's indexes.
const (
	triggersByApplier = "applier"              // namespace/name
	targetsByTrigger  = "spec.applyTriggerRef" // name, in the same namespace
	targetsByProvider = "spec.gitProviderRef"  // name, in the same namespace
	appliersBySource  = "spec.sourceRef"       // namespace/name of a GitRepository, or a copyKey
)

// workers is how many triggers of one cluster are reconciled at the same time.
const workers = 8

// AddToScheme registers every kind that the holder reads or writes.
func AddToScheme(s *runtime.Scheme) error {
	kinds := runtime.NewSchemeBuilder(v1alpha1.AddToScheme, argocd.AddToScheme, kustomizev1.AddToScheme, sourcev1.AddToScheme,
		corev1.AddToScheme, eventsv1.AddToScheme, admissionv1.AddToScheme)
	return kinds.AddToScheme(s)
}

// NewToken returns a new unique token. The time in it is for people; programs must not parse it.
func NewToken() string {
	return "holdfast-" + time.Now().UTC().Format(time.RFC3339Nano) + "-" + rand.Text()[:8]
}

// SetupWithManager registers the reconciler, its indexes and its watches. A trigger at rest needs a timer only for its
// inputs and for drift correction. appliers is the cluster of the appliers, which may be mgr.
func (r *Reconciler) SetupWithManager(ctx context.Context, mgr ctrl.Manager, appliers cluster.Cluster) error {
	if err := addIndexes(ctx, mgr, indexes(r.Kind)); err != nil {
		return err
	}
	r.gitmirror = gitmirrorLease{
		live: mgr.GetAPIReader(), namespace: r.GitmirrorNamespace, gauge: r.Metrics.gitmirrorAbsent, turned: make(chan event.GenericEvent, 1),
	}
	if err := mgr.Add(&r.gitmirror); err != nil {
		return err
	}
	trigger := r.Kind.empty()
	specOrWithdrawal := predicate.Or[client.Object](predicate.GenerationChangedPredicate{}, predicate.AnnotationChangedPredicate{})
	each := handler.EnqueueRequestsFromMapFunc
	b := ctrl.NewControllerManagedBy(mgr).
		Named(strings.ToLower(v1alpha1.KindOf(trigger))).
		For(trigger).
		Watches(r.Kind.empty(), r.siblings()).
		Watches(&v1alpha1.GitTarget{}, each(r.ofTarget), builder.WithPredicates(predicate.Or[client.Object](specOrWithdrawal, editsOverwritten))).
		Watches(&v1alpha1.GitOpsSource{}, each(ofGitOpsSource)).
		WatchesRawSource(source.Channel(r.Surveys.ended, &handler.EnqueueRequestForObject{})).
		WatchesRawSource(source.Channel(r.gitmirror.turned, each(r.all))).
		Watches(&v1alpha1.GitProvider{}, each(r.ofGitProvider)).
		Watches(&v1alpha1.KubeProvider{}, each(r.all), builder.WithPredicates(predicate.Or[client.Object](predicate.GenerationChangedPredicate{}, identityChanged))).
		Watches(&corev1.Namespace{}, each(r.ofNamespace), builder.OnlyMetadata, builder.WithPredicates(predicate.LabelChangedPredicate{})).
		WithOptions(controller.Options{
			MaxConcurrentReconciles: triggersInLanes,
			RateLimiter:             workqueue.NewTypedItemExponentialFailureRateLimiter[reconcile.Request](50*time.Millisecond, 30*time.Second),
		})
	if err := r.Kind.watch(ctx, r, mgr, appliers, b); err != nil {
		return err
	}
	byCluster, err := newLanes(r, mgr.GetCache(), r.Kind)
	if err != nil {
		return err
	}
	return b.Complete(byCluster)
}

// identityChanged passes a KubeProvider whose cluster has become known, has another address or name, or has gained or lost local holds.
var identityChanged = predicate.Funcs{UpdateFunc: func(e event.UpdateEvent) bool {
	was, is := e.ObjectOld.(*v1alpha1.KubeProvider).Status, e.ObjectNew.(*v1alpha1.KubeProvider).Status
	return was.ClusterUID != is.ClusterUID || was.Server != is.Server || was.LocalHold != is.LocalHold || was.FluxLocalHold != is.FluxLocalHold ||
		!slices.Equal(was.ArgoCDNames, is.ArgoCDNames)
}}

// in returns the events of a kind in a cluster.
func in(c cluster.Cluster, kind client.Object, h handler.EventHandler) source.Source {
	return source.Kind(c.GetCache(), kind, h)
}

// watch watches Kustomizations and GitRepositories, and reconciles every trigger if another kustomize-controller leads, or an Alert
// changes.
func (f *Flux) watch(ctx context.Context, r *Reconciler, mgr ctrl.Manager, appliers cluster.Cluster, b *builder.Builder) error {
	each := handler.EnqueueRequestsFromMapFunc
	b.WatchesRawSource(in(appliers, &kustomizev1.Kustomization{}, each(r.ofApplier))).
		WatchesRawSource(in(appliers, &sourcev1.GitRepository{}, f.sourceChanged(r))).
		WatchesRawSource(f.connect(&f.WakeTrigger)).
		WatchesRawSource(source.Channel(f.Changes, each(r.all)))
	if f.Alerts != nil {
		b.WatchesRawSource(source.Channel(f.Alerts.Changes(), each(r.all)))
	}
	return errors.Join(addIndexes(ctx, appliers, fluxIndexes), f.setUpSources(r, mgr, appliers), f.watchUnheldSecrets(r, mgr),
		mgr.Add(&abandonedHolds{r: r, flux: f, triggers: mgr.GetAPIReader()}), mgr.Add(postponedRuns{r: r, flux: f}))
}

func addIndexes(ctx context.Context, c cluster.Cluster, all []index) error {
	for _, ix := range all {
		if err := c.GetFieldIndexer().IndexField(ctx, ix.of, ix.name, ix.keys); err != nil {
			return fmt.Errorf("index %T by %s: %w", ix.of, ix.name, err)
		}
	}
	return nil
}

// index lets the cache find objects by one of their references.
type index struct {
	of   client.Object
	name string
	keys client.IndexerFunc
}

// indexes returns the indexes that every kind of trigger needs.
func indexes(k Kind) []index {
	return []index{
		{k.empty(), triggersByApplier, func(o client.Object) []string {
			return []string{types.NamespacedName(o.(v1alpha1.Trigger).Applier().NamespacedReference).String()}
		}},
		{&v1alpha1.GitTarget{}, targetsByTrigger, func(o client.Object) []string {
			if ref := o.(*v1alpha1.GitTarget).Spec.ApplyTriggerRef; ref != nil {
				return []string{ref.Name}
			}
			return nil
		}},
		{&v1alpha1.GitTarget{}, targetsByProvider, func(o client.Object) []string {
			return []string{o.(*v1alpha1.GitTarget).Spec.GitProviderRef.Name}
		}},
	}
}

var fluxIndexes = []index{
	{&kustomizev1.Kustomization{}, appliersBySource, func(o client.Object) []string {
		switch k := o.(*kustomizev1.Kustomization); k.Spec.SourceRef.Kind {
		case sourcev1.GitRepositoryKind:
			return []string{gitsource.SourceOf(k).String()}
		case sourcev1.ExternalArtifactKind:
			return []string{copyKey(gitsource.SourceOf(k))}
		}
		return nil
	}},
}
