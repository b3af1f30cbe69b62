package flux

import (
	"k8s.io/apimachinery/pkg/api/equality"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/sidecar/hold"
)

// CacheSuffices reports whether act may be performed although seen is from the cache. That is so for a report of progress or of drift,
// and three steps of an undisturbed trigger without a gate. None of them starts an apply.
//
// If the trigger in the cache is old, the write of its status fails. If the Kustomization is old, the guarded suspend fails.
// The other two steps need a Kustomization that has handled the newest suspend. A later change of it is found afterwards.
func CacheSuffices(seen Seen, act hold.Action) bool {
	if seen.Trigger == nil || act.Status == nil && act.Unwritten == nil {
		return false
	}
	s := Observe(seen)
	op := s.Trigger.Status.Operation
	if op == nil || !s.undisturbed(*op) {
		return false
	}
	if act.Verb == hold.Suspend {
		return s.Seen.Followed && (s.Run == Started || s.Run == Ended)
	}
	if act.Verb != hold.Wait || act.Status == nil {
		return false
	}
	if s.onlyReportsProgress(act) || s.onlyReportsDrift(act) {
		return true
	}
	if requested(seen.Kustomization) != op.SuspendToken || s.Applier.Hold != hold.Held {
		return false
	}
	if s.InFlight() {
		return AwaitsVerdict(seen) && s.succeeds(*op, act.Status.Operation)
	}
	return s.answersCurrent(act.Status.LastHandledRequest)
}

// onlyReportsProgress reports whether act only says that a request waits in line, or that a routine run goes on.
func (s State) onlyReportsProgress(act hold.Action) bool {
	op, next := s.Trigger.Status.Operation, act.Status.Operation
	if act.Event != nil || next == nil || next.Token != op.Token || !differsOnlyInProgress(s.Trigger.Status, *act.Status) {
		return false
	}
	if !s.InFlight() {
		return s.Pending() != nil && act.Reason == v1alpha1.ReasonProgressing
	}
	return s.Seen.Followed && s.isRoutine(*op) && next.InFlight() && (s.Run == Resumed || s.Run == Suspended)
}

// onlyReportsDrift reports whether act only says that drift is due. The holder reads again before it serves the request for that.
func (s State) onlyReportsDrift(act hold.Action) bool {
	drifted := s.Trigger.Status
	drifted.Due = v1alpha1.ApplyDrift
	return act.Event == nil && s.Trigger.Status.Due == "" && equality.Semantic.DeepEqual(hold.Own(drifted), *act.Status)
}

// AfterRecord returns seen as it is after act, if act has recorded a routine run that can be resumed at once. seen must be from the
// API server. No second read is needed then: the trigger was current at the write of the record, the resume fails if the
// Kustomization has changed, and the request accepts a newer commit.
func AfterRecord(seen Seen, act hold.Action) (Seen, bool) {
	if act.Verb != hold.Wait || act.Status == nil || !act.Status.Operation.InFlight() || seen.Trigger.Status.Operation.InFlight() {
		return seen, false
	}
	recorded := *seen.Trigger
	recorded.Status = hold.WithOwn(recorded.Status, *act.Status)
	seen.Trigger, seen.Followed = &recorded, true
	if !Observe(seen).isRoutine(*act.Status.Operation) {
		return seen, false
	}
	next := WithoutPassing(seen, Decide(seen))
	return seen, next.Verb == hold.Resume && next.Status == nil // a status would need the trigger's new resourceVersion
}

// isRoutine reports whether op is an undisturbed run for a push or for drift: it protects no edit, and takes none back.
func (s State) isRoutine(op v1alpha1.Operation) bool {
	isAsked := op.Origin == v1alpha1.OriginRequest && s.TakesNewer(op) && !op.Reason.ChangesLive()
	return isAsked && s.undisturbed(op) && !s.pinsCommit(op)
}

// AwaitsVerdict reports whether kustomize-controller has handled the suspend of an operation that this process follows.
// The Lease must then be read from the API server, also if all else is from the cache.
func AwaitsVerdict(seen Seen) bool {
	op, k := seen.Trigger.Status.Operation, seen.Kustomization
	return seen.Followed && op.InFlight() && k != nil && runOf(op, k) == Settled
}

// undisturbed reports whether only the holder has suspended and resumed the Kustomization, and nothing hands it back or
// gates it. op is the newest operation, and must have changed no other object.
func (s State) undisturbed(op v1alpha1.Operation) bool {
	holds := s.HeldByThis() && s.Applier.Owned && s.Applier.Manager == "" && s.OnApplier(&op)
	stays := !s.Leaving() && !s.Applier.Deleted && !s.Gated()
	plain := op.By == "" && op.Abandoned == "" && op.FreezeToken == "" && op.Sparing == nil && op.HandOver == nil
	return holds && stays && plain
}

// succeeds reports whether next is the verdict Succeeded on op. A source with another revision may be older than the run.
func (s State) succeeds(op v1alpha1.Operation, next *v1alpha1.Operation) bool {
	return next != nil && next.Token == op.Token && next.Phase == v1alpha1.OperationSucceeded && s.Applier.Tip == s.Applier.Applied
}

// answersCurrent reports whether answer is Current for the request that waits. A Kustomization with inputs does not count,
// because the holder reads their versions again only together with the other objects.
func (s State) answersCurrent(answer *v1alpha1.HandledRequest) bool {
	request := s.Pending()
	return request != nil && answer != nil && answer.ID == request.ID && answer.Outcome == v1alpha1.OutcomeCurrent && len(s.Seen.InputVersions) == 0
}
