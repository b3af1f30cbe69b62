package controller

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	fluxgit "github.com/fluxcd/pkg/git"
	"k8s.io/apimachinery/pkg/types"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/gitmirror/apply"
	"github.com/holdfast-gitops/holdfast/gitmirror/apply/run"
	"github.com/holdfast-gitops/holdfast/gitmirror/branch/history"
	"github.com/holdfast-gitops/holdfast/gitmirror/conditions"
	"github.com/holdfast-gitops/holdfast/gitmirror/ledger"
	"github.com/holdfast-gitops/holdfast/gitmirror/pullrequest"
	core "github.com/holdfast-gitops/holdfast/gitmirror/target"
	"github.com/holdfast-gitops/holdfast/gitmirror/undo"
	"github.com/holdfast-gitops/holdfast/internal/binding"
	"github.com/holdfast-gitops/holdfast/internal/repourl"
	"github.com/holdfast-gitops/holdfast/internal/status"
)

// targets are the GitTargets whose edits an apply could undo, with the state of their branches.
type targets struct {
	bound     []core.Report // those that bind the trigger
	others    []core.Report
	names     []types.NamespacedName // of all these GitTargets
	commits   history.Commits        // of one of the bound ones
	takeBacks undo.Plans             // of the bound ones
	unpushed  []v1alpha1.WaitingEdit // objects with edits that are not in Git yet

	boundNames []types.NamespacedName
	stuck      []ledger.StuckObject // the edited objects of those that can push nothing
	inReview   []ledger.StuckObject
	requests   pullrequest.State     // has the open ones of all
	blocked    *pullrequest.Request  // one that takes no edit while edits are stuck; may be nil
	unmirrored []ledger.Undeployed   // the edits in review of the bound ones that do not run
	merges     []pullrequest.Arrival // the newest of each that has pull requests
	arrivals   []pullrequest.Arrival // all of them
	pushed     []string              // the newest commit of each; "" if it has made none
	unfetched  *apply.Unfetched      // nil if that one can fetch its branch

	starting      bool      // a bound one is not mirrored yet
	hurry         bool      // a CommitRequest waits for the apply of its commit
	deploys       bool      // that is no undo
	saving        bool      // a CommitRequest is not finished
	repairPending bool      // an apply has undone an edit that is in Git, or will be soon
	repairSince   time.Time // since when an edit is undone that the newest commit has; zero if there is none
}

// targets returns the GitTargets whose edits an apply of the trigger could undo.
func (r *RequestReconciler) targets(ctx context.Context, t v1alpha1.Trigger) (targets, error) {
	found, last := targets{commits: history.Reader{}}, t.Reported().Operation
	near, err := targetsNear(ctx, r, t)
	if err != nil {
		return found, err
	}
	for _, target := range near {
		provider, err := get(ctx, r, target.Namespace, target.Spec.GitProviderRef.Name, &v1alpha1.GitProvider{})
		if err != nil {
			return found, err
		}
		clusters, err := providersOf(ctx, r, t, target)
		if err != nil {
			return found, err
		}
		into := &found.others
		if conditions.Binds(t, target, provider, clusters).Bound {
			into = &found.bound
		} else if !overlaps(ctx, r, t, target, provider) {
			continue
		}
		name := client.ObjectKeyFromObject(target)
		if into == &found.bound && last != nil && last.Phase.Final() {
			r.Mirror.Ran(name, run.RunOf(t.Reported()))
		}
		state, ok := r.Mirror.State(name)
		if !ok {
			found.starting = found.starting || into == &found.bound
			found.addUnmirrored(target, into == &found.bound)
			continue
		}
		if into == &found.bound {
			// The target may learn of the hold later than this pass. After long health checks, no quiet period covers that.
			if state.Unlisted && beganWithoutRun(t) && status.IsTrue(t.Reported().Conditions, v1alpha1.ConditionHeld) {
				state.Blind = true
			}
			found.commits, found.boundNames = r.Mirror.Commits(name), append(found.boundNames, name)
			found.takeBacks = slices.Concat(found.takeBacks, undo.OfRecords(state.Unwanted, target.Spec.OnRefusal, last), undo.OfRequest(state.Proposal, last))
		}
		state.Name, state.Suspended = target.Spec.Branch, paused(target, state)
		found.addProposal(state.Proposal, len(state.Stuck) > 0)
		var saves v1alpha1.CommitRequestList
		if err := r.List(ctx, &saves, client.MatchingFields{byTarget: name.String()}); err != nil {
			return found, fmt.Errorf("list CommitRequests: %w", err)
		}
		requests := saves.Items
		if clusters.Mirrored.Remote() {
			requests = slices.DeleteFunc(r.Sources.Of(clusters.Mirrored.Name), func(c v1alpha1.CommitRequest) bool { return c.Spec.GitTargetRef.Namespace == "" })
		}
		for _, c := range requests {
			if into == &found.bound && targetOf(&c) == name {
				found.hurry = found.hurry || conditions.AwaitsApply(&c)
				if c.Spec.Undo == nil && conditions.AwaitsApply(&c) {
					found.deploys = true
				}
				found.saving = found.saving || !conditions.Finished(c.Status)
				if c.Status.Undo != nil && conditions.AwaitsApply(&c) {
					found.takeBacks = append(found.takeBacks, undo.OfUndo(*c.Status.Undo, conditions.EndedAt(c.Status)))
				}
			}
		}
		*into = append(*into, state)
		found.names = append(found.names, name)
		unseen := r.addTrouble(target, state, into == &found.bound, &found) // then a push would be taken for an undone edit
		if !unseen && (into == &found.bound || target.Spec.ApplyTriggerRef == nil) {
			r.repair(ctx, t, target, state.Tip, &found)
		}
		found.unpushed = append(found.unpushed, state.Unpushed...)
	}
	return found, nil
}

// repair adds to found what must be done for the edits of a target that applies have undone. It writes an Event for
// each new one. tip is the newest commit of the target's branch.
func (r *RequestReconciler) repair(ctx context.Context, t v1alpha1.Trigger, target *v1alpha1.GitTarget, tip string, found *targets) {
	commit, ended := applied(t.Reported().Operation)
	if beganWithoutRun(t) {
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
					when = "when this trigger holds its applier, and neither the trigger nor its source is suspended or in a sync window"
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
				r.warn(ctx, "GitTarget", target, v1alpha1.ReasonEditOverridden, note)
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

// applied returns the commit that the last operation applied, and when it ended. The commit is empty during an operation.
func applied(op *v1alpha1.Operation) (commit string, ended time.Time) {
	if op == nil || op.InFlight() {
		return "", time.Time{}
	}
	if op.FinishedAt != nil {
		ended = op.FinishedAt.Time
	}
	return cmp.Or(fluxgit.ExtractHashFromRevision(op.AppliedRevision).String(), op.Commit), ended
}

// warn writes a Warning about obj, an object of Holdfast of that kind.
func (r *RequestReconciler) warn(ctx context.Context, kind string, obj client.Object, reason v1alpha1.Reason, note string) {
	ctx, cancel := context.WithTimeout(ctx, eventBound)
	defer cancel()
	if err := warn(ctx, r.Client, r.NewID(), kind, obj, reason, note, nil); err != nil {
		ctrl.LoggerFrom(ctx).Error(err, "an Event could not be written", "reason", reason, "note", note)
	}
}

// overlaps reports whether the target writes files that the trigger's applier applies to the target's cluster, so that an apply could
// undo its edits. provider is the target's GitProvider, or nil if it does not exist. A target whose credentials were
// never accepted does not count, because otherwise any team could delay the applies of all others.
func overlaps(ctx context.Context, c client.Reader, trigger v1alpha1.Trigger, target *v1alpha1.GitTarget, provider *v1alpha1.GitProvider) bool {
	source := trigger.Reported().Source
	if !sharesFolder(trigger, target) || writesOnlyValues(target) || isOfChild(ctx, c, target) {
		return false
	}
	if provider == nil || !binding.Accepted(provider) || !repourl.Same(provider.Spec.URL, source.URL) {
		return false
	}
	clusters, _ := providersOf(ctx, c, trigger, target) // it fails only while the cache stops
	return clusters.Reaches(trigger, target, source.Destination)
}

// writesOnlyValues reports whether the Application of a target has only charts. Its edits go to values files that no other
// Application reads, so the Applications whose files are in the same folder need not wait for them.
func writesOnlyValues(target *v1alpha1.GitTarget) bool {
	return target.Status.FileCount == 0 && len(target.Status.Files) > 0
}

// sharesFolder is overlaps, if both have the same repository and cluster.
func sharesFolder(trigger v1alpha1.Trigger, target *v1alpha1.GitTarget) bool {
	source := binding.Published(trigger)
	return source != nil && target.Spec.Branch == source.Branch && source.Overlaps(target.Spec.Path)
}
