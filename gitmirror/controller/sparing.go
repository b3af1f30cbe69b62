package controller

import (
	"cmp"
	"errors"
	"slices"
	"time"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/gitmirror/apply"
	"github.com/holdfast-gitops/holdfast/gitmirror/apply/run"
	"github.com/holdfast-gitops/holdfast/gitmirror/branch/history"
	"github.com/holdfast-gitops/holdfast/gitmirror/conditions"
	"github.com/holdfast-gitops/holdfast/gitmirror/ledger"
	core "github.com/holdfast-gitops/holdfast/gitmirror/target"
	"github.com/holdfast-gitops/holdfast/internal/binding"
	"github.com/holdfast-gitops/holdfast/internal/object"
)

// sparing returns how an apply of b's tip can keep the edits in hand. It returns nil if there are none, or if one can be pushed.
// It also returns b's Review, with the request that is in the way.
func (r *RequestReconciler) sparing(st *v1alpha1.TriggerStatus, of targets, b apply.Branch, kept run.Keeping, now time.Time) (*apply.Sparing, apply.Review) {
	if atOnce := apply.Fold(of.bound, of.others, now); atOnce.Busy || len(of.stuck)+len(of.inReview) == 0 || b.Suspended || st.Source == nil || st.AtRest == nil {
		return nil, b.Review
	}
	without := func(objects []ledger.StuckObject, safe []v1alpha1.ObjectReference) []ledger.StuckObject {
		return slices.DeleteFunc(slices.Clone(objects), func(o ledger.StuckObject) bool {
			return b.FetchErr == "" && slices.Contains(safe, o.Object.Reference())
		})
	}
	inReview := without(of.inReview, kept.SafeInReview)
	of.stuck = slices.Concat(inReview, without(of.stuck, kept.Safe))
	if len(of.stuck) == 0 {
		return &apply.Sparing{Kept: kept.Needed, ReviewsKept: true}, b.Review
	}
	reviewsKept := len(of.inReview) > 0 && len(inReview) == 0 && of.blocked == nil
	stuck := apply.Stuck{Spares: st.Source.Spares, Due: st.Due}
	var edited, changed []object.Identity
	for _, o := range of.stuck {
		edited = append(edited, o.Object)
	}
	switch {
	case b.FetchErr != "":
		stuck.Unjudged = errors.New("it cannot fetch the branch")
	case stuck.Spares && len(edited) <= v1alpha1.MaxObjects:
		changed, stuck.Unjudged = r.changed(st, of, b.Tip, edited)
	}
	for _, o := range of.stuck {
		stuck.Edits = append(stuck.Edits, apply.StuckEdit{
			Object: o.Object, Deleted: o.Gone, Changed: slices.Contains(changed, o.Object),
			Dangling: slices.Contains(kept.Dangling, o.Object.Reference()),
		})
	}
	sparing := apply.Spare(stuck)
	sparing.Kept, sparing.ReviewsKept = kept.Needed, reviewsKept
	if sparing.Obstacle != "" && st.Kept != nil && st.Kept.Message != "" {
		sparing.Obstacle += ", and " + st.Kept.Message
	}
	if request := cmp.Or(of.requests.With(stuck.Blamed().Reference()), of.blocked); request != nil {
		b.Review.Request, b.Review.Branch = request.String(), request.Branch
	}
	return sparing, b.Review
}

// changed returns those of the edited objects that an apply of tip must change. An apply that failed may have changed them too,
// and tip may revert that.
func (r *RequestReconciler) changed(st *v1alpha1.TriggerStatus, of targets, tip string, edited []object.Identity) ([]object.Identity, error) {
	asked := history.Comparison{From: st.AtRest.Commit, To: tip, Objects: edited, Writers: of.names, Arrivals: of.arrivals}
	changed, err := of.commits.Changed(asked)
	op := st.Operation
	if err != nil || op == nil || op.Phase != v1alpha1.OperationFailed || op.Commit == "" {
		return changed, err
	}
	asked.From = op.Commit
	reverted, err := of.commits.Changed(asked)
	return append(changed, reverted...), err
}

// addTrouble adds to found what a target cannot do with Git. It reports whether the applier may have a commit that gitmirror
// has not seen.
func (r *RequestReconciler) addTrouble(target *v1alpha1.GitTarget, state core.Report, bound bool, found *targets) bool {
	name := client.ObjectKeyFromObject(target)
	found.stuck = append(found.stuck, state.Stuck...)
	found.pushed = append(found.pushed, cmp.Or(state.Pushed, target.Status.Commit))
	u := r.Mirror.Unfetched(name)
	if bound {
		found.unfetched = u // of the same target as the tip
	}
	return u != nil && u.Commit != ""
}

// unfetched returns what Branch.Follow needs, or nil if gitmirror can fetch the branch.
func (r *RequestReconciler) unfetched(t v1alpha1.Trigger, of targets) *apply.Unfetched {
	u, st := of.unfetched, t.Reported()
	if u == nil {
		return nil
	}
	lacks := func(pushed string) bool { return !of.commits.Includes(st.AtRest.Commit, pushed) }
	if u.Commit != "" && st.AtRest != nil {
		tip := of.bound[len(of.bound)-1].Tip
		defers := binding.EffectiveSettings(t).RunsOnlyIfNeeded()
		isLive := defers && of.commits.AreEdits(of.between(st.AtRest.Commit, tip))
		u.Applied = isLive || of.commits.Same(st.AtRest.Commit, tip) || !slices.ContainsFunc(of.pushed, lacks)
	}
	return u
}

// paused reports whether a target keeps its applier from all commits. One that only waits for a signature does not.
func paused(target *v1alpha1.GitTarget, state core.Report) bool {
	return state.Suspended && !conditions.WaitsForSignature(target)
}

// notSpared reports whether an answer says that the holder cannot spare objects. The answer may be nil.
func notSpared(answer *v1alpha1.HandledRequest) bool { return answer != nil && answer.NotSpared }

// endangered returns the objects with edits that are not in Git, and that a request neither spares nor keeps.
func endangered(unpushed []v1alpha1.WaitingEdit, ask *v1alpha1.ApplyRequest, safe []v1alpha1.ObjectReference) []string {
	var names []string
	for _, e := range unpushed {
		if e.State == v1alpha1.EditWaiting && !slices.Contains(slices.Concat(ask.Spare, ask.Keep, safe), e.Object) {
			names = append(names, object.Referred(e.Object).String())
		}
	}
	return names
}
