package controller

import (
	"context"
	"time"

	kustomizev1 "github.com/fluxcd/kustomize-controller/api/v1"
	sourcev1 "github.com/fluxcd/source-controller/api/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/util/workqueue"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/cluster"
	"sigs.k8s.io/controller-runtime/pkg/controller"
	"sigs.k8s.io/controller-runtime/pkg/event"
	"sigs.k8s.io/controller-runtime/pkg/handler"
	"sigs.k8s.io/controller-runtime/pkg/log"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"
	"sigs.k8s.io/controller-runtime/pkg/source"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/internal/applier"
	"github.com/holdfast-gitops/holdfast/sidecar/round"
)

// +kubebuilder:rbac:groups=source.toolkit.fluxcd.io,resources=helmcharts,verbs=list

// chartsLast is how long a list of HelmCharts is used.
const chartsLast = time.Minute

type queue = workqueue.TypedRateLimitingInterface[reconcile.Request]

// charts are the HelmCharts of one GitRepository. helm-controller makes one for each HelmRelease.
type charts struct {
	names  []v1alpha1.ObjectReference
	known  bool // false if they could not be listed
	readAt time.Time
}

// ReconcileSource does with one GitRepository what its round needs: it freezes, thaws or prefetches. It also runs for a
// source without triggers, which a holder may have left frozen.
func (f *Flux) ReconcileSource(ctx context.Context, r *Reconciler, name types.NamespacedName) (ctrl.Result, error) {
	g, plan, err := f.planSource(ctx, r, name, chartsLast)
	if plan.Prefetch { // a HelmRelease may be new
		g, plan, err = f.planSource(ctx, r, name, 0)
	}
	if err != nil || g == nil {
		return ctrl.Result{}, err
	}
	target := applier.Target{NamespacedName: name, UID: g.UID, ResourceVersion: g.ResourceVersion}
	switch {
	case plan.Thaw:
		err = f.Applier.Thaw(ctx, target)
	case plan.Freeze != "":
		err = f.Applier.Freeze(ctx, target, plan.Freeze, "")
	case plan.Prefetch:
		if err = f.Applier.Fetch(ctx, target, r.NewToken()); err == nil {
			f.rounds.with(name, func(l *line) { l.Prefetched() })
		}
	}
	if err != nil && !isMoved(err) { // the watch reports a source that has changed
		return ctrl.Result{}, err
	}
	return ctrl.Result{RequeueAfter: plan.Recheck}, nil
}

// planSource steps the line of a source, with a list of HelmCharts that is younger than maxAge.
func (f *Flux) planSource(ctx context.Context, r *Reconciler, name types.NamespacedName, maxAge time.Duration) (g *sourcev1.GitRepository, plan round.Plan, err error) {
	var listed charts
	var members int
	f.rounds.with(name, func(l *line) { listed, members = l.charts, l.Len() })
	if members > 0 && r.Now().Sub(listed.readAt) >= maxAge {
		listed = listCharts(ctx, r, name)
	}
	f.rounds.with(name, func(l *line) {
		l.charts = listed
		if g, plan, err = f.step(ctx, r, name, l); g == nil && l.Len() == 0 {
			delete(f.rounds.lines, name)
		}
	})
	return g, plan, err
}

func listCharts(ctx context.Context, r *Reconciler, source types.NamespacedName) charts {
	var list sourcev1.HelmChartList
	err := r.Live.List(ctx, &list, client.InNamespace(source.Namespace))
	if err != nil {
		log.FromContext(ctx).V(1).Info("cannot list HelmCharts, so the source is not prefetched", "error", err.Error())
	}
	found := charts{known: err == nil, readAt: r.Now()}
	for _, c := range list.Items {
		if ref := c.Spec.SourceRef; ref.Kind == sourcev1.GitRepositoryKind && ref.Name == source.Name {
			found.names = append(found.names, v1alpha1.ObjectReference{Kind: sourcev1.HelmChartKind, Namespace: c.Namespace, Name: c.Name})
		}
	}
	return found
}

// setUpSources registers ReconcileSource.
func (f *Flux) setUpSources(r *Reconciler, mgr ctrl.Manager, appliers cluster.Cluster) error {
	return ctrl.NewControllerManagedBy(mgr).Named("round").
		WatchesRawSource(in(appliers, &sourcev1.GitRepository{}, &handler.EnqueueRequestForObject{})).
		WatchesRawSource(in(appliers, &kustomizev1.Kustomization{}, f.consumerChanged())).
		WatchesRawSource(f.connect(&f.WakeSource)).
		WithOptions(controller.Options{
			MaxConcurrentReconciles: workers,
			RateLimiter:             workqueue.NewTypedItemExponentialFailureRateLimiter[reconcile.Request](50*time.Millisecond, 5*time.Second),
		}).
		Complete(reconcile.Func(func(ctx context.Context, req ctrl.Request) (ctrl.Result, error) {
			return f.ReconcileSource(ctx, r, req.NamespacedName)
		}))
}

// consumerChanged reconciles the source of a Kustomization, at the pace of its line.
func (f *Flux) consumerChanged() handler.EventHandler {
	wake := func(k client.Object, q queue) {
		source := f.repositoryOf(k.(*kustomizev1.Kustomization))
		f.rounds.with(source, func(l *line) { q.AddAfter(reconcile.Request{NamespacedName: source}, l.Pace()) })
	}
	return handler.Funcs{
		CreateFunc: func(_ context.Context, e event.CreateEvent, q queue) { wake(e.Object, q) },
		DeleteFunc: func(_ context.Context, e event.DeleteEvent, q queue) { wake(e.Object, q) },
		UpdateFunc: func(_ context.Context, e event.UpdateEvent, q queue) {
			wake(e.ObjectOld, q)
			wake(e.ObjectNew, q)
		},
	}
}

// connect returns a source of events that points wake to the queue of its controller.
func (f *Flux) connect(wake *Wake) source.Func {
	return func(_ context.Context, q queue) error {
		f.rounds.mu.Lock()
		defer f.rounds.mu.Unlock()
		*wake = func(name types.NamespacedName, after time.Duration) {
			q.AddAfter(reconcile.Request{NamespacedName: name}, after)
		}
		return nil
	}
}
