package main

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"os"
	"path/filepath"

	"github.com/go-logr/logr"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/utils/clock"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/metrics"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/gitmirror/authors"
	"github.com/holdfast-gitops/holdfast/gitmirror/authors/peer"
	"github.com/holdfast-gitops/holdfast/gitmirror/branch/webhook"
	"github.com/holdfast-gitops/holdfast/gitmirror/cluster"
	"github.com/holdfast-gitops/holdfast/gitmirror/cluster/lease"
	"github.com/holdfast-gitops/holdfast/gitmirror/controller"
	"github.com/holdfast-gitops/holdfast/gitmirror/controller/commitrequest"
	"github.com/holdfast-gitops/holdfast/gitmirror/controller/gittarget"
	"github.com/holdfast-gitops/holdfast/gitmirror/controller/holdpolicy"
	"github.com/holdfast-gitops/holdfast/gitmirror/controller/notify"
	"github.com/holdfast-gitops/holdfast/gitmirror/controller/provider"
	"github.com/holdfast-gitops/holdfast/gitmirror/controller/trigger"
	"github.com/holdfast-gitops/holdfast/gitmirror/helm"
	"github.com/holdfast-gitops/holdfast/gitmirror/mirror"
	core "github.com/holdfast-gitops/holdfast/gitmirror/target"
	"github.com/holdfast-gitops/holdfast/internal/chat"
	"github.com/holdfast-gitops/holdfast/internal/git/store"
	"github.com/holdfast-gitops/holdfast/internal/git/store/bases"
	"github.com/holdfast-gitops/holdfast/internal/helm/chart"
	"github.com/holdfast-gitops/holdfast/internal/helm/pull"
	"github.com/holdfast-gitops/holdfast/internal/kustomize"
	"github.com/holdfast-gitops/holdfast/internal/program/child"
	"github.com/holdfast-gitops/holdfast/internal/remedy"
	"github.com/holdfast-gitops/holdfast/internal/render"
)

// hostsSetting is where users list the hosts of charts and of remote bases.
const hostsSetting = "helm.chartHosts of Holdfast's chart"

// wire creates the parts and connects them.
func wire(ctx context.Context, mgr ctrl.Manager, s settings, term *lease.Term, ports *authors.Ports, sender *chat.Sender, log logr.Logger) error {
	self, err := os.Executable()
	if err != nil {
		return err
	}
	if err := controller.AddIndexes(ctx, mgr.GetFieldIndexer()); err != nil {
		return err
	}
	now := clock.RealClock{}
	targetMoved, savesMoved, authorsTurned := make(controller.Wakes), make(controller.Wakes), make(controller.Wakes)
	sourcesMoved := make(controller.Wakes)
	branchMoved, holderTurned := map[string]controller.Wakes{}, map[string]controller.Wakes{}
	kinds := []func() v1alpha1.Trigger{
		func() v1alpha1.Trigger { return &v1alpha1.FluxTrigger{} },
		func() v1alpha1.Trigger { return &v1alpha1.ArgoCDTrigger{} },
	}
	for _, kind := range kinds {
		name := v1alpha1.KindOf(kind())
		branchMoved[name], holderTurned[name] = make(controller.Wakes), make(controller.Wakes)
	}
	wakeTriggers := func(ctx context.Context, target types.NamespacedName) {
		for _, moved := range branchMoved {
			moved.Wake(ctx, target)
		}
	}
	holders := &trigger.Holders{Client: mgr.GetClient(), Clock: now, Turned: holderTurned}
	counts, requests := mirror.NewMetrics(), trigger.NewRequestCounter()
	var toChat *notify.Chat
	if s.eventsAddr != "" || s.webhookSecret != "" {
		toChat = notify.NewChat(mgr.GetClient(), mgr.GetAPIReader(), sender.Send)
	}
	events := notify.TargetEvents{Client: mgr.GetClient(), Chat: toChat, NewID: rand.Text, Log: log.WithName("mirror")}
	var clusters *cluster.Set
	secrets := controller.SecretReader{Reader: mgr.GetAPIReader(), User: remedy.UserOf(s.namespace, "holdfast-gitmirror")}
	pool := child.NewPool(self, s.memory)
	options := mirror.Options{
		DataDir: s.dataDir, Poll: s.poll, Pace: s.pace, MaxFetchBytes: s.dataSize.Value() / 2, Hosts: s.hosts,
		Build: func(team string) render.Build { return kustomize.Isolated(context.Background(), pool, team) },
		Log:   log.WithName("mirror"),
		Providers: func(ctx context.Context) ([]types.NamespacedName, error) {
			return provider.GitProviders(ctx, mgr.GetClient())
		},
		Credentials: func(ctx context.Context, name types.NamespacedName) (store.Credentials, error) {
			if err := term.Check(); err != nil { // each push and each call to a forge begins here
				return store.Credentials{}, err
			}
			return provider.CredentialsOf(ctx, mgr.GetClient(), secrets, name)
		},
		Signer: func(ctx context.Context, secret types.NamespacedName) (store.Signer, error) {
			return provider.Signer(ctx, secrets, secret)
		},
		Changed: func(ctx context.Context, target types.NamespacedName) {
			ports.Wake()
			sourcesMoved.Wake(ctx, target)
			targetMoved.Wake(ctx, target)
			savesMoved.Wake(ctx, target)
			wakeTriggers(ctx, target)
		},
		Refused:   events.Refused,
		Committed: events.Committed,
		EndApplies: func(ctx context.Context) {
			if err := trigger.EndApplies(ctx, mgr.GetAPIReader(), mgr.GetClient()); err != nil {
				log.Error(err, "an apply may undo edits that are made until gitmirror runs again")
			}
		},
		Ended: func(ctx context.Context, name types.NamespacedName, last core.Report) error {
			return trigger.StoreRecords(ctx, mgr.GetAPIReader(), mgr.GetClient(), name, last)
		},
		EndWatches: func() { clusters.EndWatches() },
		Metrics:    counts,
	}
	if options.Bases, err = newBases(s); err != nil {
		return err
	}
	puller := pull.New(s.charts, hostsSetting)
	puller.TempDir = fetchFolder(s)
	options.Charts = helm.NewCharts(&chart.Renderer{Pool: pool}, options.Build, s.artifacts, puller, secrets)
	secret := types.NamespacedName{Namespace: s.namespace, Name: s.backup}
	keyStore := newKeyStore(mgr, options, secret)
	options.ProofKey = keyStore.Key
	m, mirroring := newMirror(mgr, options, secret)
	adviser := m.Adviser(ports.Wake)
	leftOut := &holdpolicy.LeftOutApps{OfTargets: adviser, Changed: ports.Wake}
	hasWebhook := ports.Advise(leaderAdviser{leftOut, term}, leaderDelayer(adviser.Delays, term))
	if hasWebhook {
		if err := mgr.Add(adviser); err != nil {
			return err
		}
	}
	gauges := notify.Gauges{Cached: mgr.GetClient(), Mirror: m, Clock: now, Leads: term.Leads}
	if err := errors.Join(metrics.Registry.Register(counts), metrics.Registry.Register(requests), metrics.Registry.Register(gauges)); err != nil {
		return fmt.Errorf("register metrics: %w", err)
	}
	clusters, err = cluster.NewSet(ctx, mgr.GetConfig(), cluster.Options{
		Scheme: mgr.GetScheme(), Ports: ports, Watched: m.Watched, WatchTurned: m.WatchTurned, AccessEnded: m.Recheck, Guard: term.Guard,
		Masker:        s.authors.Admission.Masker,
		AuthorsTurned: func(ctx context.Context) { authorsTurned.Wake(ctx, types.NamespacedName{}) },
	})
	if err != nil {
		return err
	}
	notices := trigger.NewNotices(mgr.GetClient(), now, holderTurned[v1alpha1.KindOf(&v1alpha1.FluxTrigger{})])
	noticed := func(ctx context.Context, n authors.Notice) {
		m.Notice(n.Provider, n.OfRequest)
		if !n.OfRequest {
			notices.PassOn(ctx, n.Provider)
		}
	}
	if s.notices != nowhere {
		toLeader := func(provider types.NamespacedName, ofRequest bool) {
			ports.Notice(authors.Notice{Provider: provider, OfRequest: ofRequest})
		}
		receiver := webhook.NewReceiver(toLeader, func(ctx context.Context, name types.NamespacedName) ([]byte, error) {
			return provider.NoticeToken(ctx, mgr.GetClient(), secrets, name)
		})
		ports.Add(receiver.Server(s.notices))
		if err := metrics.Registry.Register(receiver.Calls); err != nil {
			return err
		}
	}
	saves := &commitrequest.Reconciler{Client: mgr.GetClient(), Mirror: m, Undoer: m, Clusters: clusters, Clock: now, Start: term.Began, Keep: s.keep}
	remoteSaves := &commitrequest.SourceRequests{Core: saves, Changed: wakeTriggers}
	skips := trigger.NewSkipWriter(mgr.GetClient())
	for _, kind := range kinds {
		name := v1alpha1.KindOf(kind())
		asks := &trigger.Reconciler{
			Client: mgr.GetClient(), New: kind, Mirror: m, Sources: remoteSaves, Clock: now, Lease: holders.Lease, NewID: rand.Text, Requests: requests,
			Skips: skips, Notices: notices, Chat: toChat,
		}
		stranded := &trigger.StrandedReconciler{Client: mgr.GetClient(), Uncached: mgr.GetAPIReader(), New: kind, Clock: now, Lease: holders.Lease}
		if err := errors.Join(asks.SetupWithManager(mgr, branchMoved[name], holderTurned[name]), stranded.SetupWithManager(mgr)); err != nil {
			return err
		}
	}
	providers := &provider.KubeReconciler{
		Client: mgr.GetClient(), Clock: now, Clusters: clusters, Requests: remoteSaves, Secrets: secrets, Namespace: s.namespace,
		LocalHold: s.localHold, FluxLocalHold: s.fluxLocalHold, Chat: toChat,
		Turned: func(ctx context.Context, targets []types.NamespacedName) {
			m.Recheck()
			for _, target := range targets {
				targetMoved.Wake(ctx, target)
			}
		},
	}
	sharers, err := holdpolicy.NewSharers(secrets, filepath.Join(s.dataDir, "policies"),
		store.Options{Hosts: s.hosts, MaxFetchBytes: options.MaxFetchBytes}, options.Build)
	if err != nil {
		return err
	}
	return errors.Join(
		mgr.Add(ports.Lead(mirroring, noticed)),
		mgr.Add(clusters),
		mgr.Add(keyStore),
		skips.SetupWithManager(mgr),
		providers.SetupWithManager(mgr, authorsTurned),
		(&provider.GitReconciler{Client: mgr.GetClient(), Secrets: secrets, Clock: now, Probe: m.Probe, Chat: toChat}).SetupWithManager(mgr),
		(&gittarget.WatchRuleReconciler{Client: mgr.GetClient(), Clusters: clusters, Clock: now}).SetupWithManager(mgr),
		(&gittarget.Reconciler{
			Client: mgr.GetClient(), Secrets: secrets, Clusters: clusters, Mirror: m, Clock: now, Chat: toChat, DelaysWrites: hasWebhook,
			DigestSecret: types.NamespacedName{Namespace: s.namespace, Name: s.digests},
		}).SetupWithManager(mgr, targetMoved),
		saves.SetupWithManager(mgr, savesMoved),
		remoteSaves.SetupWithManager(mgr),
		(&trigger.GitOpsSourceReconciler{
			Client: mgr.GetClient(), Secrets: secrets, Mirror: m, Clock: now, DataDir: filepath.Join(s.dataDir, "sources"), Hosts: s.hosts,
		}).SetupWithManager(mgr, sourcesMoved),
		(&holdpolicy.Reconciler{
			Client: mgr.GetClient(), Uncached: secrets, Clock: now, Sharers: sharers, LeftOut: leftOut, Clusters: clusters, Chat: toChat,
		}).SetupWithManager(mgr),
		holders.SetupWithManager(mgr),
	)
}

// fetchFolder returns where the repository of a remote base or of a chart is while it is read. newBases empties it at each start.
func fetchFolder(s settings) string { return filepath.Join(s.dataDir, "bases") }

// newBases returns the fetcher of remote bases. Its fetches outlast a stop, because the last push may need them.
func newBases(s settings) (*bases.Fetcher, error) {
	dir := fetchFolder(s)
	if err := errors.Join(os.RemoveAll(dir), os.MkdirAll(dir, 0o700)); err != nil {
		return nil, fmt.Errorf("make the folder for remote bases: %w", err)
	}
	return bases.New(context.Background(), s.charts, hostsSetting, dir), nil
}

// shareEvidence connects the ports with the other replicas and the next process, if there is a Secret for that.
func shareEvidence(ctx context.Context, mgr ctrl.Manager, c client.Client, s settings, ports *authors.Ports) error {
	if s.authors.Secret == "" {
		return nil
	}
	name := types.NamespacedName{Namespace: s.namespace, Name: s.authors.Secret}
	ready, err := ports.Share(ctx, s.identity, peer.Secret{Name: name, Client: c})
	if err != nil {
		return err
	}
	return mgr.AddReadyzCheck("evidence", ready)
}
