package flux

import (
	"github.com/fluxcd/pkg/apis/meta"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/internal/ownership"
	"github.com/holdfast-gitops/holdfast/internal/status"
	"github.com/holdfast-gitops/holdfast/sidecar/hold"
	"github.com/holdfast-gitops/holdfast/sidecar/round"
)

// Flux cannot pin a commit. So a gated run starts only while its source is suspended at the planned artifact.

// Halt lets a deleted trigger go, and leaves of its hold only spec.suspend.
const Halt hold.Verb = "Halt"

// refresh returns how the source fetches before a gated hand-back. A round has just fetched, and needs its own token.
func (s State) refresh() hold.Refresh {
	g := s.Seen.GitRepository
	if g == nil || g.Spec.Suspend {
		return hold.Refresh{}
	}
	fetches := g.Status.LastHandledReconcileAt != g.Annotations[meta.ReconcileRequestAnnotation]
	return hold.Refresh{Verb: hold.Fetch, Running: fetches || s.copyLags()}
}

// isStill reports whether the artifact stays as it is. Once source-controller has observed the generation of a round's freeze, no
// fetch is under way. A token could not show that, because a Receiver replaces it at each push.
func (s State) isStill() bool {
	g := s.Seen.GitRepository
	return g != nil && g.Spec.Suspend && (ownership.Round(g) == "" || g.Status.ObservedGeneration == g.Generation)
}

// pinsCommit reports whether op must apply no other commit than its own.
func (s State) pinsCommit(op v1alpha1.Operation) bool {
	return s.Enforces() || op.Sparing != nil || len(op.Keep) > 0
}

// needsStillSource reports whether the source must be suspended until the run of op has started. Under a local hold, kept fields alone
// do not need that. They can last for a day of review, and `flux reconcile --with-source` refuses a suspended source. If a push slips
// in, the fields are still kept, and another run follows.
func (s State) needsStillSource(op v1alpha1.Operation) bool {
	if s.Local {
		return s.Enforces() || op.Sparing != nil
	}
	return s.pinsCommit(op)
}

// willNeedStillSource reports whether the run for ask protects edits in a way that needs a suspended source.
func (s State) willNeedStillSource(ask *hold.Ask) bool {
	if s.Local {
		return len(ask.Spare) > 0 || s.skipsChanged(ask)
	}
	return s.protectsEdits(ask)
}

// record records op, if the gate lets it pass.
func (s State) record(ask *hold.Ask, op v1alpha1.Operation) hold.Action {
	act := hold.Action{Reason: v1alpha1.ReasonApplying, Report: s.ReportOn(&op), Again: true}
	pinned := s.needsStillSource(op) || s.willNeedStillSource(ask)
	moves := pinned && !s.isStill()
	if !s.Gated() {
		if moves && op.FreezeToken == "" {
			return s.awaitTurn()
		}
		return act
	}
	plan, wait := s.Plan(ask.ID, op.Commit, s.Report())
	if plan == nil {
		return wait
	}
	if manager := ownership.Applier(s.Seen.GitRepository); moves && manager != "" {
		plan = s.Unplannable(op.Commit, "the source cannot be kept at it, because field manager "+manager+" applies spec.suspend of the GitRepository; remove the field there")
	}
	switch {
	case plan.Verdict == v1alpha1.PlanBlocked:
		return s.WithPlan(s.Answer(ask, v1alpha1.OutcomeRequestFailed, s.Explain(plan)), plan)
	case moves && op.FreezeToken == "":
		return s.awaitTurn()
	}
	op.Plan = &plan.PlanRecord
	return s.WithPlan(act, plan)
}

// lostVerdict reports whether op, which has not started, may no longer apply what was planned or judged.
func (s State) lostVerdict(op v1alpha1.Operation) bool {
	if !s.pinsCommit(op) || op.SourceRef == "" {
		return false
	}
	if !s.needsStillSource(op) {
		return !status.IsAt(s.Applier.Tip, op.Commit)
	}
	return s.Enforces() && !s.Passed(op) || hasMarks(op, v1alpha1.MarksRemoved) || op.FreezeToken == "" && (!s.isStill() || s.Since(op.RequestedAt) >= round.Bound)
}

// gateDeletion records op, which lets Flux prune a deleted Kustomization, or keeps its objects.
func (s State) gateDeletion(op v1alpha1.Operation) hold.Action {
	act := hold.Action{Reason: v1alpha1.ReasonApplierDeleted, Report: s.ReportOn(&op), Again: true}
	if !s.Gated() {
		return act
	}
	plan, wait := s.Judge("deletion", op.Commit, s.Report())
	switch {
	case !s.suspended():
		return s.suspend()
	case plan == nil:
		return wait
	case plan.Verdict == v1alpha1.PlanBlocked:
		return s.orphan(plan.Message)
	}
	op.Plan = &plan.PlanRecord
	return s.WithPlan(act, plan)
}

// HandOverOf returns the edited objects of the operation that the gate plans.
func HandOverOf(seen Seen) []v1alpha1.HandedObject {
	s := Observe(seen)
	ask, _ := s.nextAsk()
	if ask == nil || s.Leaving() || s.Applier.Deleted {
		return nil
	}
	return hold.HandedBy(s.OperationFor(ask, ask.Commit))
}
