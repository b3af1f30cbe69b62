package controller

import (
	"cmp"
	"context"
	"fmt"
	"strings"

	kustomizev1 "github.com/fluxcd/kustomize-controller/api/v1"
	sourcev1 "github.com/fluxcd/source-controller/api/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/event"
	"sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/internal/app/gitsource"
	"github.com/holdfast-gitops/holdfast/internal/applier"
	"github.com/holdfast-gitops/holdfast/internal/binding"
	"github.com/holdfast-gitops/holdfast/internal/ownership"
	"github.com/holdfast-gitops/holdfast/sidecar/alerts"
	fieldclient "github.com/holdfast-gitops/holdfast/sidecar/fields/client"
	"github.com/holdfast-gitops/holdfast/sidecar/flux"
	"github.com/holdfast-gitops/holdfast/sidecar/hold"
	"github.com/holdfast-gitops/holdfast/sidecar/leader"
	"github.com/holdfast-gitops/holdfast/sidecar/perform"
	"github.com/holdfast-gitops/holdfast/sidecar/round"
)

// Flux drives FluxTriggers, beside a kustomize-controller. All fields but Accounts, DryRuns, Readers, Alerts, Proxy and Changes are required.
type Flux struct {
	// Applier suspends and resumes Kustomizations.
	Applier applier.Applier

	// Accounts reaches the objects that a run must skip. Nil: no run skips any.
	Accounts fieldclient.Accounts

	// DryRuns finds the hot-fixes that only remove a field. It is required with Accounts.
	DryRuns DryRuns

	// Readers reaches the objects for drift checks. Nil: each interval ends with a run.
	Readers Readers

	// Leader says which kustomize-controller leads.
	Leader Leader

	// Changes has an event when another kustomize-controller leads. Then every trigger is reconciled.
	Changes <-chan event.GenericEvent

	// Alerts knows which Kustomizations get a commit status. Nil: none does.
	Alerts *alerts.Watcher

	// Shard selects the Kustomizations that the controller of this pod reconciles.
	Shard labels.Selector

	// Watched is the namespace whose Kustomizations that controller reconciles. It is empty if the controller watches all
	// namespaces.
	Watched string

	// CancelsHealthChecks reports whether that controller runs with the feature gate CancelHealthCheckOnNewRevision.
	CancelsHealthChecks bool

	// AdditiveReadyExpr reports whether that controller runs with the feature gate AdditiveCELDependencyCheck.
	AdditiveReadyExpr bool

	// CachesSources reports whether that controller runs without the feature gate DirectSourceFetch.
	CachesSources bool

	// Proxy says whether that controller uses the proxy. Nil: its pod has none.
	Proxy func() flux.Proxy

	// Namespace is the namespace of that controller.
	Namespace string

	// Lockdown says which sources that controller denies.
	Lockdown flux.Lockdown

	// WakeTrigger and WakeSource have Reconcile and ReconcileSource called. SetupWithManager sets them.
	WakeTrigger, WakeSource Wake

	rounds       rounds
	inputs       inputs
	copies       copies
	destinations destinations
	driftChecks  driftChecks
}

// Leader says which kustomize-controller leads.
type Leader interface {
	// State returns the last known leader.
	State() leader.State

	// Look reads the leader again, from live.
	Look(ctx context.Context, live client.Reader) error
}

func (f *Flux) empty() v1alpha1.Trigger    { return &v1alpha1.FluxTrigger{} }
func (f *Flux) List() v1alpha1.TriggerList { return &v1alpha1.FluxTriggerList{} }

// fluxSeen is what was read about a FluxTrigger.
type fluxSeen struct {
	flux.Seen
	binding.Joined
	flux   *Flux
	client client.Client
}

func (s fluxSeen) trigger() v1alpha1.Trigger {
	if s.Trigger == nil { // a nil pointer in an interface is not nil
		return nil
	}
	return cmp.Or(s.Stored, s.Trigger)
}

func (s fluxSeen) applierVersion() string {
	if s.Kustomization == nil {
		return ""
	}
	return s.Kustomization.ResourceVersion
}

func (s fluxSeen) decide() hold.Action { return flux.WithoutPassing(s.Seen, flux.Decide(s.Seen)) }

func (s fluxSeen) cacheSuffices(a hold.Action) bool { return flux.CacheSuffices(s.Seen, a) }

func (s fluxSeen) afterRecord(a hold.Action) seen {
	var resumes bool
	if s.Seen, resumes = flux.AfterRecord(s.Seen, a); !resumes {
		return nil
	}
	return s
}

func (s fluxSeen) denied(a hold.Action, why string, forbidden bool) hold.Action {
	return flux.Denied(s.Seen, a, why, forbidden)
}

func (s fluxSeen) source() *binding.Source { return applied(s.Seen) }

func (s fluxSeen) reach() fieldclient.Applier {
	return fieldclient.Flux{Accounts: s.flux.Accounts}.For(s.Kustomization)
}

func (s fluxSeen) perform(ctx context.Context, a hold.Action) error {
	if a.Verb == hold.Mark || a.Verb == hold.Unmark {
		return s.performMarks(ctx, a)
	}
	if a.Verb == hold.Resume {
		s.flux.driftChecks.update(client.ObjectKeyFromObject(s.Trigger), func(checks *checksOfTrigger) { checks.NoteResume(a.Token) })
	}
	if a.Verb == hold.Fetch {
		s.flux.rounds.with(client.ObjectKeyFromObject(s.GitRepository), func(l *line) { l.Fetching(a.Token) })
	}
	return perform.Action(ctx, s.client, s.flux.Applier, s.Seen, a)
}

func (f *Flux) observe(ctx context.Context, r *Reconciler, trigger types.NamespacedName, live bool) (seen, error) {
	var joined binding.Joined
	s, err := f.see(ctx, r, trigger, live, &joined)
	if err == nil && f.Readers != nil {
		s.Drift = f.driftChecks.recall(trigger, s)
		err = f.checkDrift(ctx, r, trigger, s)
	}
	if err == nil {
		s.BehindFor = r.memory.behind.elapsed(trigger, flux.NewlyBehind(s), s.Now)
		s.GoneFor = r.memory.gone.elapsed(trigger, flux.NewlyGone(s), s.Now)
		isStripped := flux.LostAllFinalizers(s)
		if since := r.memory.stripped.elapsed(trigger, isStripped, s.Now); isStripped {
			s.UninstallWait = flux.UninstallWithin - since
		}
		err = f.join(ctx, r, trigger, &s)
	}
	if err == nil && live {
		f.readChanged(ctx, r, &s)
	}
	if err == nil && live && s.Turn.May(round.Start) && s.Kustomization != nil && flux.Observe(s).IsOverdue() {
		s.Look = r.look(ctx, s.Trigger, func(ctx context.Context, secretNamespaces []string) ([]hold.LiveObject, error) {
			return f.liveObjects(ctx, s.Kustomization, secretNamespaces)
		})
	}
	return fluxSeen{s, joined, f, r.Client}, err
}

// see reads the objects that flux.Decide needs. It reads no Flux objects from the API server for a trigger that no GitTarget names
// and that holds nothing. It leaves out objects that the trigger's namespace has no access to, and a source that Flux denies.
// It sets joined if the trigger skips a commit.
func (f *Flux) see(ctx context.Context, r *Reconciler, key types.NamespacedName, live bool, joined *binding.Joined) (flux.Seen, error) {
	read := client.Reader(r.Client)
	if live {
		read = r.Live
	}
	s := flux.Seen{Now: r.Now().UTC(), FreshToken: r.NewToken(), ClusterUID: r.ClusterUID}
	trigger, err := get(ctx, read, key, &v1alpha1.FluxTrigger{})
	if err != nil || trigger == nil {
		return s, err
	}
	candidates, err := r.candidates(ctx, trigger)
	if err != nil {
		return s, err
	}
	*joined = binding.JoinSkips(trigger, binding.SkipsFor(trigger, candidates))
	s.Trigger, s.Followed, s.Controller = trigger, r.memory.follows(trigger), f.controller(r, nil)
	s = flux.WithUnwritten(s, r.memory.unwritten(key))
	trigger = s.Trigger
	s.GitmirrorAbsent, s.GitmirrorSilence = r.gitmirror.absent(trigger), r.gitmirror.silence()
	if s.Gate, err = r.gate(ctx, trigger); err != nil {
		return s, err
	}
	if s, err = mayHold(ctx, r, s, candidates); err != nil {
		return s, err
	}
	applier := types.NamespacedName(trigger.Spec.KustomizationRef)
	if s.Binding.Reason == v1alpha1.ReasonNotReferenced {
		cached := s
		named, err := get(ctx, r.Client, applier, &kustomizev1.Kustomization{})
		if cached.Kustomization = flux.Visible(s, named); err != nil || flux.HoldsNothing(cached) {
			return s, err
		}
	}
	named, err := get(ctx, read, applier, &kustomizev1.Kustomization{})
	if err != nil {
		return s, err
	}
	s.Kustomization = flux.Visible(s, named)
	if k := s.Kustomization; k != nil && !k.DeletionTimestamp.IsZero() && ownership.Finalized(k) {
		if s.Appliers, err = appliersSince(ctx, r, k); err != nil {
			return s, fmt.Errorf("list Kustomizations that may apply the same objects: %w", err)
		}
	}
	if s.Kustomization != nil && r.ApplierCluster == "" { // else the cache has only the namespaces of the triggers' cluster
		ns, err := get(ctx, r.Client, types.NamespacedName{Name: applier.Namespace}, namespaceMetadata())
		if err != nil {
			return s, err
		}
		s.NamespaceDeleted = ns != nil && !ns.DeletionTimestamp.IsZero()
	}
	// The Lease must be read after the suspend was handled; only then does it say which controller handled it. If the Lease
	// cannot be read, the leader is unknown. Decide then ends no operation, but still suspends.
	known := true
	if op := trigger.Status.Operation; live && op.InFlight() && op.SuspendToken != "" || flux.AwaitsVerdict(s) {
		if err := f.Leader.Look(ctx, r.Live); err != nil {
			log.FromContext(ctx).Error(err, "cannot read which kustomize-controller leads; operations do not end meanwhile")
			known = false
		}
	}
	s.Waited = r.memory.waiting.elapsed(key, flux.Unhandled(s.Kustomization), s.Now)
	s.Controller = f.controller(r, s.Kustomization)
	if !known {
		s.Controller.Leader, s.Controller.LedFor = "", 0
	}
	if err := f.readSource(ctx, r, read, &s, live); err != nil {
		return s, err
	}
	s.CommitStatusAlert = f.commitStatusAlert(trigger, s.Kustomization)
	if s.GitRepository != nil {
		s.InputVersions = f.inputs.versions(ctx, r, flux.Inputs(s.Kustomization), live && !trigger.Reported().Operation.InFlight())
	}
	s.Destination = f.destinations.of(ctx, r.Live, s.Kustomization, live && !trigger.Reported().Operation.InFlight())
	if op := trigger.Status.Operation; op != nil && op.FreezeToken != "" && !op.Phase.Final() {
		if s.Frozen, err = get(ctx, read, nameOf(op.SourceRef), &sourcev1.GitRepository{}); err != nil {
			return s, err
		}
	}
	if s, err = mayHold(ctx, r, s, candidates); err != nil {
		return s, err
	}
	others, err := r.others(ctx, trigger)
	if err != nil {
		return s, err
	}
	for _, t := range others {
		if candidates, err = r.candidates(ctx, t); err != nil {
			return s, err
		}
		o := s
		o.Trigger, o.Others = t.(*v1alpha1.FluxTrigger), nil
		if o, err = mayHold(ctx, r, o, candidates); err != nil {
			return s, err
		}
		s.Others = append(s.Others, o)
	}
	return s, nil
}

// commitStatusAlert names an Alert that sets a commit status for k, which may be nil. Until the Alerts have been read, the one in the
// trigger's status counts.
func (f *Flux) commitStatusAlert(trigger *v1alpha1.FluxTrigger, k *kustomizev1.Kustomization) string {
	if f.Alerts == nil || k == nil {
		return ""
	}
	name, known := f.Alerts.AlertFor(k)
	if !known && trigger.Status.Source != nil {
		return trigger.Status.Source.CommitStatusAlert
	}
	return name
}

// appliersSince returns all Kustomizations, as they are at the deletion of k or later. The caller must not change them.
func appliersSince(ctx context.Context, r *Reconciler, k *kustomizev1.Kustomization) ([]kustomizev1.Kustomization, error) {
	var cached, live kustomizev1.KustomizationList
	if err := r.Client.List(ctx, &cached, client.UnsafeDisableDeepCopy); err != nil || flux.ShowsDeletion(cached.Items, k) {
		return cached.Items, err
	}
	err := r.Live.List(ctx, &live)
	return live.Items, err
}

// mayHold adds to s what decides whether its trigger may hold the applier.
func mayHold(ctx context.Context, r *Reconciler, s flux.Seen, candidates []binding.Candidate) (flux.Seen, error) {
	var err error
	s.KubeProvider, s.Admitted, err = r.provider(ctx, s.Trigger)
	s.Binding = binding.Judge(s.Trigger, applied(s), candidates)
	return s, err
}

// InShard reports whether the kustomize-controller of this holder reconciles k.
func (f *Flux) InShard(k *kustomizev1.Kustomization) bool {
	watched := f.Watched == "" || f.Watched == k.Namespace
	return watched && f.Shard.Matches(labels.Set(k.Labels))
}

// controller describes the kustomize-controller of this pod, and whether it reconciles k. k may be nil.
func (f *Flux) controller(r *Reconciler, k *kustomizev1.Kustomization) flux.Controller {
	state := f.Leader.State()
	c := flux.Controller{
		Leads:               state.Leads,
		Elsewhere:           k != nil && !f.InShard(k),
		Leader:              state.Controller,
		LedFor:              state.Since,
		Elected:             state.Elected,
		Lease:               state.Lease,
		Namespace:           f.Namespace,
		Lockdown:            f.Lockdown,
		CancelsHealthChecks: f.CancelsHealthChecks,
		CachesSources:       f.CachesSources,
		Marks:               k != nil && f.Accounts != nil && f.Accounts.Knows(k),
		HandsOver:           fieldclient.Flux{Accounts: f.Accounts}.Possible(k),
		Heartbeat:           r.Heartbeat,
		Proxy:               flux.ProxyMissing,
	}
	if f.Proxy != nil {
		c.Proxy = f.Proxy()
	}
	if c.Leader == "" && c.Leads {
		c.Leader = r.Heartbeat // without leader election, the controller of this pod leads
	}
	return c
}

// applied returns the source that the Kustomization applies, or nil if its GitRepository is missing or follows no branch.
func applied(s flux.Seen) *binding.Source {
	k, g := s.Kustomization, s.GitRepository
	if g == nil {
		return nil
	}
	branch, ok := gitsource.BranchOf(g)
	if !ok {
		return nil
	}
	return &binding.Source{URL: g.Spec.URL, Branch: branch, Path: gitsource.FolderOf(k, s.Copy), Destination: s.AppliesTo()}
}

// nameOf parses a reference of the form namespace/name.
func nameOf(ref string) types.NamespacedName {
	namespace, name, _ := strings.Cut(ref, "/")
	return types.NamespacedName{Namespace: namespace, Name: name}
}
