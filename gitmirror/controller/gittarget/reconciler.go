package gittarget

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/cache"
	"k8s.io/utils/clock"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/gitmirror/cluster"
	"github.com/holdfast-gitops/holdfast/gitmirror/cluster/rights"
	"github.com/holdfast-gitops/holdfast/gitmirror/conditions"
	"github.com/holdfast-gitops/holdfast/gitmirror/controller"
	"github.com/holdfast-gitops/holdfast/gitmirror/controller/notify"
	"github.com/holdfast-gitops/holdfast/gitmirror/ledger"
	"github.com/holdfast-gitops/holdfast/gitmirror/ledger/bookmark"
	"github.com/holdfast-gitops/holdfast/gitmirror/mirror"
	core "github.com/holdfast-gitops/holdfast/gitmirror/target"
	"github.com/holdfast-gitops/holdfast/internal/binding"
	"github.com/holdfast-gitops/holdfast/internal/report"
)

// rereadAfter is when a GitTarget tries again to read its applier, or the resources of the cluster.
const rereadAfter = 2 * time.Second

// Mirror is what the reconciler needs of package mirror.
type Mirror interface {
	// Set starts mirroring a target, or changes how it is mirrored.
	Set(t mirror.Target) error
	// Remove stops mirroring a target. Edits that were captured before are still pushed.
	Remove(name types.NamespacedName)
	// Abandon stops mirroring a target that its applier has left. It returns the edits that wait or stay, and that no successor has got.
	Abandon(name types.NamespacedName) []ledger.Edit
	// Pause keeps the edits of a target out of Git until the next Set.
	Pause(name types.NamespacedName)
	// State returns the state of a target, and false if it is not mirrored.
	State(name types.NamespacedName) (core.Report, bool)
	// Reported says that the status of a target has the records of the Report with these marks.
	Reported(name types.NamespacedName, marks bookmark.Set)
}

// Reconciler mirrors each GitTarget as its spec and its WatchRules say, and writes its status.
type Reconciler struct {
	client.Client
	Secrets  client.Reader // without a cache
	Clusters controller.Clusters
	Mirror   Mirror
	Clock    clock.PassiveClock
	Chat     *notify.Chat // optional

	// DelaysWrites reports whether the admission webhook is on, which can delay an applier's write for a fresh edit.
	DelaysWrites bool

	// DigestSecret has the key for the digests of refused edits that stay.
	DigestSecret types.NamespacedName
	digests      storedKey

	specs *cache.Expiring // see recentSpecs
	rules resolvedRules

	lastSeen sync.Map // see remember
	written  report.OwnWrites
}

// +kubebuilder:rbac:groups=holdfast.dev,resources=gittargets,verbs=get;list;watch
// +kubebuilder:rbac:groups=holdfast.dev,resources=gittargets/status,verbs=get;patch
// +kubebuilder:rbac:groups="",resources=namespaces,verbs=get;list;watch
// +kubebuilder:rbac:groups="",resources=events,verbs=create;patch
// +kubebuilder:rbac:groups=events.k8s.io,resources=events,verbs=create;patch

// Reconcile starts, changes or stops what is mirrored for one target, and writes its status.
func (r *Reconciler) Reconcile(ctx context.Context, req ctrl.Request) (ctrl.Result, error) {
	var t v1alpha1.GitTarget
	err := r.Get(ctx, req.NamespacedName, &t)
	if client.IgnoreNotFound(err) != nil {
		return ctrl.Result{}, err
	}
	if apierrors.IsNotFound(err) || !t.DeletionTimestamp.IsZero() {
		r.written.Forget(req.NamespacedName)
		return ctrl.Result{}, r.stopMirroring(ctx, req.NamespacedName)
	}
	if wait := r.written.AwaitCache(req.NamespacedName, t.ResourceVersion, time.Now()); wait > 0 {
		return ctrl.Result{RequeueAfter: wait}, nil
	}
	if err := r.stopIfReplaced(ctx, req.NamespacedName, t.UID); err != nil {
		return ctrl.Result{}, err
	}
	seen, err := r.observe(ctx, &t)
	if err != nil {
		return ctrl.Result{}, err
	}
	in, unreachable := r.Clusters.Of(seen.KubeProvider)
	seen.Unreachable = unreachable
	resources, unresolved := r.resources(ctx, in, &seen)
	if unresolved != nil && unreachable == nil {
		return ctrl.Result{}, unresolved
	}
	if seen.Secrets, err = r.observeSecrets(ctx, in, seen); err != nil {
		return ctrl.Result{}, err
	}
	resources = append(resources, seen.Secrets.Resources()...)
	if was := t.Status.Protection; was != nil && seen.Trigger != nil && seen.Trigger.Reported().Source != nil {
		seen.Overrides = was.Overrides // in case the applier cannot be read now
	}
	var retry ctrl.Result
	switch fault := conditions.Validate(seen); {
	case fault.None() && (unresolved != nil || in == nil): // it stays as it is; it is woken when the cluster answers
	case fault.None() && t.Watches():
		if retry, err = r.watch(ctx, &seen, mirrored(seen, in, resources)); err != nil {
			return ctrl.Result{}, err
		}
	case fault.None():
		target := mirrored(seen, in, resources)
		if err := r.appliedElsewhere(ctx, seen, &target); err != nil {
			return ctrl.Result{}, err
		}
		if seen.Trigger != nil {
			var err error
			if seen.Trigger.Reported().Source == nil {
				retry.RequeueAfter = rewatchAfter
				err = r.readUnheldApplier(ctx, seen, &target)
			} else if err = r.readApplier(ctx, seen, &target); err == nil {
				seen.Overrides = target.Overrides
				seen.Rejection, err = r.rejection(ctx, seen)
			}
			if err != nil {
				if r.outlasts(seen, target, err) {
					retry.RequeueAfter = rereadAfter
					break
				}
				// Its settings decide where an edit may go, so the edits wait.
				seen.PathErr = fmt.Sprintf("cannot read how %s applies it: %v", seen.Trigger.Applier(), err)
				target.Suspended, target.Unheld, retry.RequeueAfter = true, true, rereadAfter
			}
		}
		if t.Spec.ApplyTriggerRef == nil {
			if seen.Rejection, err = r.rejectionElsewhere(ctx, seen); err != nil {
				return ctrl.Result{}, err
			}
		}
		if seen.Rejection != "" { // no watch reports a change of the applier's keys
			target.Suspended, retry.RequeueAfter = true, rereadAfter
		}
		r.addStays(ctx, seen, &target)
		if target.Predecessors, err = r.predecessors(ctx, seen); err != nil {
			return ctrl.Result{}, err
		}
		if err := r.Mirror.Set(target); err != nil {
			return ctrl.Result{}, err
		}
	case binding.Withdrawal(&t) != "":
		r.withdraw(ctx, &t)
	case fault.Reason == v1alpha1.ReasonGitProviderNotFound, fault.Reason == v1alpha1.ReasonKubeProviderNotFound,
		fault.Reason == v1alpha1.ReasonGitProviderReadOnly:
		r.Mirror.Pause(req.NamespacedName) // the provider may be back in a moment
	default:
		if err := r.stopMirroring(ctx, req.NamespacedName); err != nil {
			return ctrl.Result{}, err
		}
	}
	state, isMirrored := r.Mirror.State(req.NamespacedName)
	if isMirrored && t.Watches() && !state.Watches { // it cannot watch yet, and must not go on mirroring
		r.Mirror.Remove(req.NamespacedName)
		isMirrored = false
	}
	if isMirrored {
		state.PathErr = cmp.Or(seen.PathErr, state.PathErr)
		seen.Report = state
	}
	if seen.Unserved && in != nil {
		in.Mapper.Forget(seen.Now)
		retry.RequeueAfter = rereadAfter
	}
	next := conditions.Target(seen)
	news := notify.FollowTarget(t.Status, next, seen.Report)
	news.AddOverrides(&t, next)
	next.Announced = news.Announced
	r.remember(req.NamespacedName, seen, next)
	result, err := controller.Again(controller.WriteNotedStatus(ctx, r.Client, &r.written, "GitTarget", &t, t.Status, next))
	if err == nil && result.IsZero() {
		news.Announce(ctx, r.Client, r.Chat, "GitTarget", &t)
		result.RequeueAfter = retry.RequeueAfter
		if isMirrored {
			r.Mirror.Reported(req.NamespacedName, state.Bookmarks)
		}
	}
	return result, err
}

// outlasts reports whether a target goes on as it is, although its applier cannot be read. The applier's cluster is down then, so
// no new edit is seen. Those in hand are pushed with the settings from before, because they would not outlive a restart.
func (r *Reconciler) outlasts(s conditions.TargetSeen, target mirror.Target, err error) bool {
	var answered apierrors.APIStatus
	_, running := r.Mirror.State(target.Name)
	return running && s.ApplierIn.Remote() && !target.Suspended && !errors.As(err, &answered)
}

// readApplier adds to a target what its applier says, in whichever cluster that is.
func (r *Reconciler) readApplier(ctx context.Context, s conditions.TargetSeen, target *mirror.Target) error {
	in, err := applierCluster(r.Clusters, s.Trigger, s.ApplierIn)
	if err != nil {
		return err
	}
	target.ApplierIn = in
	if source := s.Trigger.Reported().Source; source != nil && source.HandsOver {
		target.Holder = rights.Holder{
			Client: r.Client, TriggerKind: v1alpha1.KindOf(s.Trigger), Trigger: client.ObjectKeyFromObject(s.Trigger), GitTarget: s.Target.Name,
		}
	}
	err = readAs(ctx, r.recentSpecsOf(s, in), r.imageUpdatersIn(in), s.Trigger, target)
	if _, ofFlux := s.Trigger.(*v1alpha1.FluxTrigger); ofFlux && err == nil && s.Target.Spec.Secrets != nil {
		target.SecretsInInventory, err = r.secretsOfKustomization(ctx, s, in)
	}
	if target.Applications != nil { // the search for an edit's Helm values needs the newest state
		target.Applications = in.Client
		target.Triggers = r.Client
	}
	if target.Fetcher != (mirror.Fetcher{}) {
		target.Fetcher.Cluster = in
	}
	return err
}

// observe reads the objects that the target refers to.
func (r *Reconciler) observe(ctx context.Context, t *v1alpha1.GitTarget) (conditions.TargetSeen, error) {
	seen := conditions.TargetSeen{Now: r.Clock.Now().UTC(), Target: t}
	seen.LeftOut, seen.Withheld, seen.Refused = t.Status.LeftOut, t.Status.Withheld, t.Status.Refused
	seen.Temporary, seen.TemporaryCount = t.Status.Temporary, t.Status.TemporaryCount
	seen.Trail.Existing, seen.Trail.Watched = t.Status.Existing, t.Status.Watched
	seen.Trail.Missed, seen.Trail.Debugging = t.Status.Missed, t.Status.Debugging
	seen.Trail.Committed, seen.Trail.Changes, seen.Trail.Undeployed = t.Status.Committed, t.Status.Changes, t.Status.Undeployed
	var err error
	if seen.Provider, err = controller.Get(ctx, r, t.Namespace, t.Spec.GitProviderRef.Name, &v1alpha1.GitProvider{}); err != nil {
		return seen, err
	}
	if seen.KubeProvider, err = controller.Get(ctx, r, "", t.Spec.KubeProviderRef.Name, &v1alpha1.KubeProvider{}); err != nil {
		return seen, err
	}
	namespace, err := controller.Get(ctx, r, "", t.Namespace, controller.NamespaceMetadata())
	if err != nil {
		return seen, err
	}
	if namespace != nil {
		seen.Labels = namespace.Labels
	}
	if ref := t.Spec.ApplyTriggerRef; ref != nil {
		if seen.Trigger, err = controller.TriggerOf(ctx, r, t.Namespace, *ref); err != nil {
			return seen, err
		}
	}
	if seen.Trigger != nil {
		seen.ApplierIn, err = controller.Get(ctx, r, "", seen.Trigger.Common().Cluster(), &v1alpha1.KubeProvider{})
	}
	return seen, err
}

// resources returns the resources that the target's WatchRules name in a cluster, which may be nil. It counts the rules in seen.
func (r *Reconciler) resources(ctx context.Context, in *cluster.Cluster, seen *conditions.TargetSeen) ([]core.Resource, error) {
	if in == nil {
		return nil, nil
	}
	rules, err := controller.RulesOf(ctx, r, seen.Target)
	if err != nil {
		return nil, err
	}
	mapper, err := in.Mapper.Get(seen.Now)
	if err != nil {
		return nil, err
	}
	var resources []core.Resource
	for i := range rules {
		rule := &rules[i]
		if !rule.DeletionTimestamp.IsZero() {
			continue
		}
		named, fault := r.rules.toWatch(in.UID, mapper, rule)
		if fault.Passing { // keep mirroring as before
			return nil, fmt.Errorf("resolve WatchRule %s: %s", rule.Name, fault.Message)
		}
		if !fault.None() || !sourceFault(rule, seen.KubeProvider).None() {
			continue
		}
		seen.Rules++
		for _, res := range named {
			if !slices.Contains(resources, res) {
				resources = append(resources, res)
			}
		}
	}
	// A watch of all namespaces has the events of each.
	all := slices.Clone(resources)
	resources = slices.DeleteFunc(resources, func(res core.Resource) bool {
		everywhere := res
		everywhere.Namespace = ""
		return res.Namespace != "" && slices.Contains(all, everywhere)
	})
	return resources, nil
}

// appliedElsewhere is for a target without a trigger. If the applier of another GitTarget's trigger applies this
// target's folder, it adds that to target. Otherwise gitmirror would take what that applier undoes for a user's
// edit.
func (r *Reconciler) appliedElsewhere(ctx context.Context, s conditions.TargetSeen, target *mirror.Target) error {
	if s.Target.Spec.ApplyTriggerRef != nil {
		return nil
	}
	all, err := controller.TriggersSharing(ctx, r, s.Target)
	if err != nil {
		return err
	}
	for _, trigger := range all {
		if controller.Overlaps(ctx, r, trigger, s.Target, s.Provider) {
			source := trigger.Reported().Source
			target.Triggered, target.Reading.Substitution, target.Ignored = true, source.Substitution, ignored(trigger)
			if source.Substitution != "" && !binding.Contains(source.Path, target.Folder) {
				target.Reading.Substitution = v1alpha1.SubstitutionMaybe // Flux replaces variables only in a part of the folder
			}
			return nil
		}
	}
	return nil
}
