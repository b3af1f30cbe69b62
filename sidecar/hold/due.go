package hold

import (
	"cmp"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/internal/status"
)

// Due returns why the applier would run now if it were alone, although no commit asks for it; or "".
func (s State) Due() v1alpha1.ApplyReason {
	reason, _ := s.due(*s.Report())
	return reason
}

// due is Due after the report. If nothing is due, wait is the time until drift correction is; 0 if it never is.
func (s State) due(r Report) (reason v1alpha1.ApplyReason, wait time.Duration) {
	a, last := s.Applier, r.lastFinished()
	if last != nil && !s.OnApplier(last) {
		last = nil
	}
	deferred := r.Answer != nil && r.Answer.Outcome == v1alpha1.OutcomeDeferred // gitmirror asks again, with the reason it had
	switch {
	case !s.WasHeld(), r.following() != nil:
		return "", 0
	case s.specChanged(last), s.isOffTarget(last) && !s.Trigger.Suspend:
		return v1alpha1.ApplySpecChanged, 0
	case a.Needed && (a.Tip != a.Applied || a.Undecided) && !s.hasTriedTip(r, last),
		a.Needed && a.Ready && a.Tip != a.Applied && status.IsAt(a.Tip, status.CommitOf(a.Applied)), // Flux also compares the name of the branch
		a.Undecided && last != nil && last.Phase == v1alpha1.OperationSucceeded && (a.Needed || !deferred):
		return v1alpha1.ApplyDependency, 0
	case s.missedStart(last) && s.hasFailed(r, last): // the start also retries, whatever the trigger says about drift
	case s.inheritedFailure(r) != nil:
		return s.dueAfterRun(a.Failure.RetryAfter)
	case !s.Trigger.CorrectsDrift, a.DriftAfter == 0, last != nil && last.Phase == v1alpha1.OperationFailed, s.IsRollback(last):
		return "", 0
	case s.missedStart(last):
	case s.inheritsRun(r):
		return s.dueAtInterval(a.RanAt)
	case last != nil && keptFieldsUnchecked(*last): // a kept field may have hidden a part of the commit
	case last != nil && last.FinishedAt != nil:
		return s.dueAtInterval(*last.FinishedAt)
	}
	return v1alpha1.ApplyDrift, 0
}

// dueAtInterval is due for an applier that corrects drift, and whose last run ended at that time.
func (s State) dueAtInterval(ran metav1.Time) (v1alpha1.ApplyReason, time.Duration) {
	if wait := max(s.Applier.DriftAfter-s.Since(ran), s.Applier.NoDriftFor); wait > 0 {
		return "", wait
	}
	return v1alpha1.ApplyDrift, 0
}

// hasFailed reports whether the last run has failed, also if that was before the hold. last may be nil.
func (s State) hasFailed(r Report, last *v1alpha1.Operation) bool {
	if last == nil {
		return s.inheritedFailure(r) != nil
	}
	return last.Phase == v1alpha1.OperationFailed && !s.IsRollback(last)
}

// missedStart reports whether the start of the applier's controller would have corrected drift, and no operation has begun since.
// Example: a runbook stops kustomize-controller and an app, and then starts only the controller. last may be nil.
func (s State) missedStart(last *v1alpha1.Operation) bool {
	started := s.Applier.MissedStart
	return !started.IsZero() && (last == nil || last.RequestedAt.Time.Before(started))
}

// keptFieldsUnchecked reports whether op has kept fields with a commit of which gitmirror has not said that it leaves them alone.
func keptFieldsUnchecked(op v1alpha1.Operation) bool {
	applied := status.CommitOf(op.AppliedRevision)
	wasOutrun := op.SourceRef != "" && applied != "" && applied != op.Commit
	isUnchecked := op.Origin == v1alpha1.OriginDeadline || wasOutrun
	return isUnchecked && len(op.Keep) > 0
}

// isOffTarget reports whether the last run had another revision or source than the spec asks for. last may be nil.
func (s State) isOffTarget(last *v1alpha1.Operation) bool {
	if last != nil {
		return last.OffTarget
	}
	return s.Applier.OffTarget
}

// IsRollback reports whether, in op, a user applied other files than gitmirror has asked for last. op may be nil.
func (s State) IsRollback(op *v1alpha1.Operation) bool {
	ask := s.Trigger.Status.Request
	if op == nil || op.Origin != v1alpha1.OriginExternal || ask == nil {
		return false
	}
	editedSince := status.IsAt(op.AppliedRevision, ask.EditedSince)
	return !editedSince && !status.IsAt(op.AppliedRevision, ask.Commit) && !status.IsAt(op.AppliedRevision, ask.SameAs)
}

// specChanged reports whether the applier's spec or inputs differ from those of the last operation. If last is nil, the
// spec at the beginning of the hold counts.
func (s State) specChanged(last *v1alpha1.Operation) bool {
	if last == nil {
		rest := s.Trigger.Status.AtRest
		return rest.FirstSpecDigest != "" && rest.FirstSpecDigest != s.Applier.SpecDigest ||
			rest.FirstInputsDigest != "" && rest.FirstInputsDigest != cmp.Or(s.Applier.InputsDigest, NoInputs)
	}
	return last.SpecDigest != "" && (last.SpecDigest != s.Applier.SpecDigest || last.InputsDigest != s.Applier.InputsDigest)
}

// Last returns the newest operation on this applier that has ended, or nil.
func (s State) Last() *v1alpha1.Operation {
	st := s.Trigger.Status
	if last := (Report{Operation: st.Operation, History: st.History}).lastFinished(); last != nil && s.OnApplier(last) {
		return last
	}
	return nil
}

// RecheckWithin makes the holder decide again after wait at the latest. A wait of 0 changes nothing.
func (a *Action) RecheckWithin(wait time.Duration) {
	if wait > 0 && (a.Recheck == 0 || wait < a.Recheck) {
		a.Recheck = wait
	}
}
