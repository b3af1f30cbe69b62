package main

import (
	"context"
	"errors"
	"fmt"
	"sync/atomic"

	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/dynamic"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/cluster"
	"sigs.k8s.io/controller-runtime/pkg/metrics"

	fluxapplier "github.com/holdfast-gitops/holdfast/internal/applier/flux"
	"github.com/holdfast-gitops/holdfast/internal/chat"
	"github.com/holdfast-gitops/holdfast/internal/gate/observe"
	"github.com/holdfast-gitops/holdfast/internal/remote"
	"github.com/holdfast-gitops/holdfast/sidecar/alerts"
	"github.com/holdfast-gitops/holdfast/sidecar/controller"
	fieldclient "github.com/holdfast-gitops/holdfast/sidecar/fields/client"
	"github.com/holdfast-gitops/holdfast/sidecar/fields/keep"
	holdflux "github.com/holdfast-gitops/holdfast/sidecar/flux"
	"github.com/holdfast-gitops/holdfast/sidecar/hold"
	"github.com/holdfast-gitops/holdfast/sidecar/leader"
	"github.com/holdfast-gitops/holdfast/sidecar/statuspage"
)

// holder has the parts of a running holder.
type holder struct {
	settings
	mgr       ctrl.Manager
	home      string        // uid of the cluster of the triggers
	triggers  client.Client // cached; it has only the triggers of this holder
	kind      controller.Kind
	counts    *controller.Metrics
	heartbeat *leader.Heartbeat

	sender *chat.Sender

	strictVariables *bool // as in resolved

	driving atomic.Pointer[controller.Reconciler] // nil until the cluster of the appliers has answered
}

// newHolder returns the parts that need only the cluster of the triggers.
func newHolder(ctx context.Context, mgr ctrl.Manager, s settings, flags resolved) (_ *holder, err error) {
	h := &holder{settings: s, mgr: mgr, strictVariables: flags.strictVariables, kind: controller.ArgoCD{Namespaces: s.argoCDNamespaces()}}
	if h.home, err = remote.UID(ctx, mgr.GetConfig()); err != nil {
		return nil, err
	}
	if h.heartbeat, err = leader.NewHeartbeat(mgr.GetClient(), s.leaseNamespace(), s.identity, now); err != nil {
		return nil, err
	}
	h.triggers = controller.Scoped(mgr.GetClient(), mgr.GetClient(), hold.Place{Home: h.home, Provider: s.provider})
	if s.applier == flux {
		h.kind = &controller.Flux{
			Shard: flags.shard, Watched: flags.watched, CancelsHealthChecks: flags.cancelsHealthChecks, CachesSources: flags.cachesSources, Namespace: s.namespace,
			Lockdown: holdflux.Lockdown{NoCrossNamespaceRefs: s.noCrossNamespaceRefs},
			Proxy:    controller.ProxyIn(s.proxyDir, now),

			AdditiveReadyExpr: flags.additiveReadyExpr,
		}
	}
	if h.counts, err = controller.NewMetrics(metrics.Registry, h.triggers, h.kind); err != nil {
		return nil, fmt.Errorf("register metrics: %w", err)
	}
	h.sender, err = chat.NewSender(chat.Options{
		Reporter: "holdfast-holder", EventsAddress: h.eventsAddr, Scheme: h.mgr.GetScheme(), Posts: h.counts.Posts, Log: ctrl.LoggerFrom(ctx),
		WebhookSecret: types.NamespacedName{Namespace: h.ownNamespace, Name: h.webhookSecret}, Secrets: h.mgr.GetAPIReader(), Events: h.mgr.GetClient(),
	})
	return h, err
}

// watchAlerts follows Flux's Alerts in the cluster of the appliers, once the manager starts.
func (h *holder) watchAlerts(appliers cluster.Cluster) (*alerts.Watcher, error) {
	c, err := dynamic.NewForConfigAndClient(appliers.GetConfig(), appliers.GetHTTPClient())
	if err != nil {
		return nil, fmt.Errorf("make a client for Alerts: %w", err)
	}
	watcher := alerts.NewWatcher(c)
	return watcher, h.mgr.Add(watcher)
}

// drive starts the reconciler for the appliers of a cluster. uid is that cluster's, or "" if it has the triggers too.
func (h *holder) drive(ctx context.Context, appliers cluster.Cluster, uid string) error {
	liveHome, err := uncached(h.mgr)
	if err != nil {
		return err
	}
	liveAway, err := uncached(appliers)
	if err != nil {
		return err
	}
	surveyor, err := newSurveyor(ctx, appliers.GetConfig(), uid != "")
	if err != nil {
		return err
	}
	surveyor.Bases = h.remoteBases(sharedMemory)
	surveyor.StrictVariables = h.strictVariables
	if driver, ok := h.kind.(*controller.Flux); ok {
		watcher, pod := leader.Off(), h.identity
		if uid != "" {
			pod = leader.AnyPod
		}
		if h.election {
			if watcher, err = leader.Watch(ctx, appliers.GetCache(), leader.LeaseOf(h.namespace, h.selector), pod); err != nil {
				return err
			}
		}
		if driver.Alerts, err = h.watchAlerts(appliers); err != nil {
			return err
		}
		driver.Applier, driver.Leader, driver.Changes = fluxapplier.New(appliers.GetClient()), watcher, watcher.Changes()
		driver.Accounts, driver.DryRuns = surveyor, surveyor
		driver.Readers = observe.NewReaders(surveyor, liveAway, holdflux.DriftCheckWithin)
	}
	cached, place := h.mgr.GetClient(), hold.Place{Home: h.home, Provider: h.provider, Cluster: uid}
	r := &controller.Reconciler{
		Surveys:        controller.NewSurveys(surveyor),
		Kind:           h.kind,
		Client:         controller.Scoped(remote.Split(cached, appliers.GetClient()), cached, place),
		Live:           controller.Scoped(remote.Split(liveHome, liveAway), cached, place),
		ClusterUID:     h.home,
		ApplierCluster: uid,
		Now:            now,
		NewToken:       controller.NewToken,
		Metrics:        h.counts,
		Heartbeat:      h.heartbeat.Name(),

		GitmirrorNamespace: h.ownNamespace,
		SendToChat:         h.sender.Send,
	}
	if err := r.SetupWithManager(ctx, h.mgr, appliers); err != nil {
		return fmt.Errorf("set up: %w", err)
	}
	keeping := &keep.Keeper{Appliers: keptAppliers(r), Client: r.Client, Live: r.Live, Now: now}
	dryRuns := &keep.DryRunner{Appliers: keeping.Appliers, Client: r.Client}
	if err := errors.Join(keeping.SetupWithManager(h.mgr), dryRuns.SetupWithManager(h.mgr)); err != nil {
		return fmt.Errorf("set up: %w", err)
	}
	if driver, ok := h.kind.(controller.ArgoCD); ok && uid == "" {
		if err := h.mgr.Add(controller.NamePublisher{Client: cached, ArgoCD: driver.Reach(r)}); err != nil {
			return fmt.Errorf("set up: %w", err)
		}
	}
	h.driving.Store(r)
	return nil
}

// keptAppliers returns how the keeper finds the appliers that this holder acts for.
func keptAppliers(r *controller.Reconciler) keep.Appliers {
	if driver, ok := r.Kind.(controller.ArgoCD); ok {
		return keep.ArgoCD{Cache: r.Client, Live: r.Live, Reach: driver.Reach(r), Watches: driver.Namespaces.Contains, GitmirrorAbsent: r.GitmirrorAbsent}
	}
	driver := r.Kind.(*controller.Flux)
	return keep.Flux{
		Cache: r.Client, Reach: fieldclient.Flux{Accounts: driver.Accounts}, ClusterUID: r.ClusterUID,
		Leads:   func() bool { return driver.Leader.State().Leads },
		InShard: driver.InShard,
	}
}

func uncached(c cluster.Cluster) (client.Client, error) {
	return client.New(c.GetConfig(), client.Options{Scheme: c.GetScheme(), HTTPClient: c.GetHTTPClient(), Mapper: c.GetRESTMapper()})
}

// leadership returns whether this holder acts. Beside a kustomize-controller it does while that leads. Else the manager elects one.
func (h *holder) leadership() statuspage.Leadership {
	l := statuspage.Leadership{Holder: h.heartbeat.Name(), CutOff: h.heartbeat.Failing()}
	if driver, ok := h.kind.(*controller.Flux); ok && h.provider == "" {
		state := driver.Leader.State()
		l.Leads, l.Controller = state.Leads, state.Controller
		return l
	}
	select {
	case <-h.mgr.Elected():
		l.Leads = true
	default:
	}
	return l
}

// stop suspends what is resumed. Argo CD ends a sync without the holder.
func (h *holder) stop(ctx context.Context) error {
	driver, ok := h.kind.(*controller.Flux)
	if r := h.driving.Load(); ok && r != nil {
		return driver.Stop(ctx, r)
	}
	return nil
}
