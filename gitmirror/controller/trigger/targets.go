package trigger

import (
	"context"
	"fmt"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/gitmirror/apply"
	"github.com/holdfast-gitops/holdfast/gitmirror/apply/run"
	"github.com/holdfast-gitops/holdfast/gitmirror/branch/history"
	"github.com/holdfast-gitops/holdfast/gitmirror/conditions"
	"github.com/holdfast-gitops/holdfast/gitmirror/controller"
	"github.com/holdfast-gitops/holdfast/gitmirror/controller/notify"
	"github.com/holdfast-gitops/holdfast/gitmirror/ledger"
	"github.com/holdfast-gitops/holdfast/gitmirror/pullrequest"
	core "github.com/holdfast-gitops/holdfast/gitmirror/target"
	"github.com/holdfast-gitops/holdfast/internal/binding"
	"github.com/holdfast-gitops/holdfast/internal/status"
)

// targets are the GitTargets whose edits an apply could undo, with the state of their branches.
type targets struct {
	bound  []core.Report          // of the GitTargets that bind the trigger
	others []core.Report          // of those that only write files which the applier reads
	all    []core.Report          // of both, in the order of their names
	names  []types.NamespacedName // of all that are mirrored

	// These are of the bound GitTargets.
	boundNames []types.NamespacedName
	lastBound  *v1alpha1.GitTarget // nil if there is none; it must not be changed
	edits      []ledger.Undeployed
	shortStays []ledger.ShortStay
	takeBacks  run.TakeBacks
	commits    history.Commits
	unfetched  *apply.Unfetched // nil if gitmirror can fetch the branch
	starting   bool             // one of them is not mirrored yet
	hurry      bool             // a CommitRequest waits for the apply of its commit
	deploys    bool             // such a CommitRequest is a save, not an undo
	saving     bool             // a CommitRequest is not finished

	repairPending bool      // an apply has undone an edit that is in Git, or will be soon
	repairSince   time.Time // since when an edit is undone that the newest commit has; zero if there is none
	rewoundAt     time.Time // when the cluster last went back to an earlier state, as after a restore of etcd; may be zero
}

// targets returns the GitTargets whose edits an apply of the trigger could undo.
func (r *Reconciler) targets(ctx context.Context, t v1alpha1.Trigger) (targets, error) {
	found, last := targets{commits: history.Reader{}}, t.Reported().Operation
	near, err := controller.TargetsNear(ctx, r, t)
	if err != nil {
		return found, err
	}
	for _, target := range near {
		provider, err := controller.Get(ctx, r, target.Namespace, target.Spec.GitProviderRef.Name, &v1alpha1.GitProvider{})
		if err != nil {
			return found, err
		}
		clusters, err := controller.ProvidersOf(ctx, r, t, target)
		if err != nil {
			return found, err
		}
		bound := conditions.Binds(t, target, provider, clusters).Bound
		if !bound && !controller.Overlaps(ctx, r, t, target, provider) {
			continue
		}
		name := client.ObjectKeyFromObject(target)
		if bound && last != nil && last.Phase.Final() {
			r.Mirror.Ran(name, run.Last(t.Reported()))
		}
		unfetched := r.Mirror.Unfetched(name) // before State, because it learns the secrets that the paths of edits must not show
		state, ok := r.Mirror.State(name)
		if !ok {
			found.addUnmirrored(target, bound)
			continue
		}
		state.Name = target.Spec.Branch
		state.Suspended = state.Suspended && !conditions.WaitsForSignature(target) && !binding.ReportsSourceMismatch(target) // those waits stop no apply
		found.all = append(found.all, state)
		found.names = append(found.names, name)
		if bound {
			found.commits, found.unfetched = r.Mirror.Commits(name), unfetched
			found.addBound(t, target, state)
			if err := r.addSaves(ctx, name, clusters, &found); err != nil {
				return found, err
			}
		} else {
			found.others = append(found.others, state)
		}
		hasUnseenPush := unfetched != nil && unfetched.Commit != "" // its changes would be taken for undone edits
		hasOtherTrigger := !bound && target.Spec.ApplyTriggerRef != nil
		if !hasUnseenPush && !hasOtherTrigger {
			r.repair(ctx, t, target, state.Tip, &found)
		}
	}
	return found, nil
}

// addBound adds a mirrored GitTarget that binds the trigger.
func (of *targets) addBound(t v1alpha1.Trigger, target *v1alpha1.GitTarget, state core.Report) {
	// The target may learn of the hold later than this pass. After long health checks, no quiet period covers that.
	if state.Unlisted && controller.BeganWithoutRun(t) && status.IsTrue(t.Reported().Conditions, v1alpha1.ConditionHeld) {
		state.Blind = true
	}
	state.Blind = state.Blind || state.SourceMismatch // it has yet to learn that the app has come to it, and to take over the edits
	last := t.Reported().Operation
	of.bound = append(of.bound, state)
	of.lastBound = target
	of.boundNames = append(of.boundNames, client.ObjectKeyFromObject(target))
	of.edits = append(of.edits, state.Undeployed...)
	of.shortStays = append(of.shortStays, state.ShortStays...)
	of.takeBacks = append(of.takeBacks, run.TakeBacksOfRecords(state.Unwanted, target.Spec.OnRefusal, last)...)
	of.takeBacks = append(of.takeBacks, run.TakeBackOfReviews(state.Proposal, last))
	if state.RewoundAt.After(of.rewoundAt) {
		of.rewoundAt = state.RewoundAt
	}
}

// addUnmirrored adds a GitTarget that is not mirrored, as just after gitmirror has started. Its status says which edits are in review.
func (of *targets) addUnmirrored(target *v1alpha1.GitTarget, bound bool) {
	of.starting = of.starting || bound
	if target.Status.PullRequest == nil {
		return
	}
	for _, edit := range ledger.Open(target.Status).Undeployed(nil) {
		decidesKeptFields := edit.State == v1alpha1.EditInReview || edit.State == v1alpha1.EditTemporary
		if bound && decidesKeptFields {
			of.edits = append(of.edits, edit)
		}
	}
	state := core.Report{Branch: core.Branch{Proposal: new(pullrequest.Stored(target.Status))}}
	of.others = append(of.others, state)
	of.all = append(of.all, state)
}

// addSaves adds to found what the CommitRequests of a bound GitTarget wait for.
func (r *Reconciler) addSaves(ctx context.Context, target types.NamespacedName, clusters binding.Providers, found *targets) error {
	var saves v1alpha1.CommitRequestList
	if err := r.List(ctx, &saves, client.MatchingFields{controller.ByTarget: target.String()}); err != nil {
		return fmt.Errorf("list CommitRequests: %w", err)
	}
	if clusters.Mirrored.Remote() {
		saves.Items = slices.DeleteFunc(r.Sources.Of(clusters.Mirrored.Name), func(c v1alpha1.CommitRequest) bool { return c.Spec.GitTargetRef.Namespace == "" })
	}
	for _, save := range saves.Items {
		if controller.TargetOfRequest(&save) != target {
			continue
		}
		found.saving = found.saving || !conditions.Finished(save.Status)
		if !conditions.AwaitsApply(&save) {
			continue
		}
		found.hurry = true
		found.deploys = found.deploys || save.Spec.Undo == nil
		if save.Status.Undo != nil {
			found.takeBacks = append(found.takeBacks, run.TakeBackOfUndo(*save.Status.Undo, conditions.EndedAt(save.Status)))
		}
	}
	return nil
}

// repair adds to found what must be done for the edits of a target that applies have undone. It writes an Event for
// each new one. tip is the newest commit of the target's branch.
func (r *Reconciler) repair(ctx context.Context, t v1alpha1.Trigger, target *v1alpha1.GitTarget, tip string, found *targets) {
	commit, ended := controller.Applied(t.Reported().Operation)
	if controller.BeganWithoutRun(t) {
		commit = t.Reported().AtRest.Commit
	}
	for _, u := range r.Mirror.Undone(client.ObjectKeyFromObject(target), commit, ended) {
		switch u.State {
		case v1alpha1.EditOvertaken:
			found.repairPending = true
			if found.repairSince.IsZero() || u.Since.Before(found.repairSince) {
				found.repairSince = u.Since
			}
			if u.New {
				cause, when := "the applied commit did not have the edit", "at once"
				switch op := t.Reported().Operation; {
				case u.ByHelm && op != nil && op.Phase == v1alpha1.OperationFailed && op.Commit == tip:
					cause, when = "no upgrade with it has succeeded", "with the next upgrade that succeeds"
				case wasRun(t.Reported(), tip) && !u.ByHelm: // a user went back to an older commit
					when = "with the next commit. To stay at the older one, set spec.suspend of this trigger"
				case !apply.TakesCommits(*t.Reported()):
					when = "when the app gets pushes again; holdfast status says what it waits for"
				}
				by := "an apply"
				if u.ByHelm {
					by = "helm-controller"
				}
				r.warn(ctx, v1alpha1.KindOf(t), t, v1alpha1.ReasonEditOvertaken, fmt.Sprintf(
					"%s has undone an edit of %s (%s), because %s. The edit is in Git now and is applied again %s", by, u.Object, u.Field, cause, when))
			}
		case v1alpha1.EditOverridden:
			note := fmt.Sprintf("an edit of %s (%s) is in Git, but %s sets another value; see %s", u.Object, u.Field, t.Applier(), overrides(t))
			if u.Field == ledger.Deleted {
				note = fmt.Sprintf("an apply created %s again before its deletion was in Git, and %s does not prune. To delete it for good, run: %s",
					u.Object, t.Applier(), status.DeleteCommand(u.Object.Reference()))
			}
			if u.New {
				edit := fmt.Sprintf("%s (%s)", u.Object, u.Field)
				n := notify.Notice{ID: r.NewID(), Kind: "GitTarget", About: target, Reason: v1alpha1.ReasonEditOverridden, Note: note, Edit: edit}
				notify.TellOrLog(ctx, r.Client, r.Chat, n)
			}
		default:
			found.repairPending = true
		}
	}
}

// overrides returns the fields of the applier that can replace values of Git.
func overrides(t v1alpha1.Trigger) string {
	if _, argocd := t.(*v1alpha1.ArgoCDTrigger); argocd {
		return "its spec.source.kustomize and spec.source.helm"
	}
	return "its spec.images and spec.patches"
}

// warn writes an Event about obj, an object of Holdfast of that kind: a Warning, unless it is good news.
func (r *Reconciler) warn(ctx context.Context, kind string, obj client.Object, reason v1alpha1.Reason, note string) {
	notify.TellOrLog(ctx, r.Client, r.Chat, notify.Notice{ID: r.NewID(), Kind: kind, About: obj, Reason: reason, Note: note})
}

// listTriggersOfTarget lists the triggers of a kind whose applies could undo the edits of a GitTarget.
func listTriggersOfTarget(kind string) controller.Lister {
	return func(ctx context.Context, c client.Client, obj client.Object) (found []types.NamespacedName) {
		var t v1alpha1.GitTarget
		if err := c.Get(ctx, client.ObjectKeyFromObject(obj), &t, client.UnsafeDisableDeepCopy); err != nil {
			return nil // the GitTarget is deleted, or the cache is stopping
		}
		provider, errProvider := controller.Get(ctx, c, t.Namespace, t.Spec.GitProviderRef.Name, &v1alpha1.GitProvider{})
		sharing, errTriggers := controller.TriggersSharing(ctx, c, &t)
		if errProvider != nil || errTriggers != nil {
			return nil // the cache is stopping
		}
		if ref := t.Spec.ApplyTriggerRef; ref != nil && ref.Kind == kind {
			found = append(found, types.NamespacedName{Namespace: t.Namespace, Name: ref.Name})
		}
		for _, trigger := range sharing {
			if v1alpha1.KindOf(trigger) == kind && !binding.Names(&t, trigger) && controller.Overlaps(ctx, c, trigger, &t, provider) {
				found = append(found, client.ObjectKeyFromObject(trigger))
			}
		}
		return found
	}
}
