package apply

import "github.com/holdfast-gitops/holdfast/api/v1alpha1"

// needsNoRun reports whether the next request only tells the holder that the cluster has the tip. What else is due follows that.
func (s Seen) needsNoRun() bool {
	if s.LiveSince == "" || s.Hurry || s.Recreated || s.owesTakeBack() || s.reason().ChangesLive() {
		return false
	}
	skipsPushes := s.RunIfTouched || s.ArgoCD
	switch {
	case s.reason() == v1alpha1.ApplyForeignCommit && !skipsPushes:
		return false
	case s.Request == nil && s.Operation == nil: // the holder decides how a hold begins
		return s.LiveSince != s.Branch.Tip
	case s.unanswered():
		return s.Request.NoRun
	case s.asked():
		return s.Request.NoRun && !Applied(s.Handled.Outcome)
	}
	return true
}

// owesRun reports whether the tip needs a run, although its request has its answer.
func (s Seen) owesRun() bool {
	if !s.asked() || s.unanswered() || !Applied(s.Handled.Outcome) {
		return false
	}
	foundNoDrift := s.Request.Reason == v1alpha1.ApplyDrift && s.Handled.Outcome == v1alpha1.OutcomeCurrent
	userWaits := s.Hurry && (s.Request.NoRun || foundNoDrift)
	return s.Owed || userWaits
}

// WaitsBehindRun reports whether a push or a take-back would be asked for, if the operation in flight had ended. same reports whether
// the applier reads the same at two commits. If the operation has frozen its source, each push counts, because other appliers may need it.
func WaitsBehindRun(s Seen, same func(a, b string) bool) bool {
	op, b := s.Operation, s.Branch
	if !op.InFlight() || op.Commit == "" || b.Tip == "" || b.Blind || b.Suspended || s.undoesReview(v1alpha1.ApplyForeignCommit) {
		return false
	}
	if b.Busy && !s.keepsEdits() {
		return false
	}
	skips := s.RunIfTouched && op.FreezeToken == "" && same(op.Commit, b.Tip)
	pushed := b.ForeignMoves > s.Memory.foreign && op.Commit != b.Tip && !skips
	return pushed || s.owesTakeBack()
}
