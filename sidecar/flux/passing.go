package flux

import (
	"time"

	"k8s.io/apimachinery/pkg/api/equality"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/sidecar/hold"
)

// passesWithin is how long a step may take without a status write. The record's time lacks up to a second.
const passesWithin = 2500 * time.Millisecond

// behindWithin is how long behindSince may wait for another write. Until then, gitmirror usually asks for a push, or says that a
// commit does not touch the Kustomization.
const behindWithin = 5 * time.Second

// WithoutPassing returns an action of Decide without its status, if that only names a step that usually ends at once. The
// effect stays. If the step lasts, a later pass writes the status.
func WithoutPassing(seen Seen, act hold.Action) hold.Action {
	if act.Status == nil || act.Event != nil || !differsOnlyInProgress(seen.Trigger.Status, *act.Status) {
		return act
	}
	began, within := stepOf(seen, act)
	age := seen.Now.Sub(began)
	if age < 0 || age >= within { // a negative age says that a clock is wrong
		return act
	}
	act.Report, act.Status = nil, nil
	act.RecheckWithin(within - age)
	return act
}

// stepOf returns when the step began that act reports, and how long it may stay unreported. That is 0 if a program needs the report.
//
// No program needs Running: the Kustomization has the token of the resume. But gitmirror needs Settling, and Running with a
// frozen source. It would otherwise take back the request of a run that has started.
func stepOf(seen Seen, act hold.Action) (began time.Time, within time.Duration) {
	s, op := Observe(seen), act.Status.Operation
	if s.Leaving() {
		return began, 0
	}
	if !s.InFlight() {
		if s.Pending() != nil && act.Reason == v1alpha1.ReasonProgressing { // it waits for a fetch, a plan or a dependency
			return seen.Turn.Since, passesWithin
		}
		if s.onlyFallsBehind(*act.Status) {
			return seen.Now.Add(-seen.BehindFor), behindWithin
		}
		return began, 0
	}
	resumes := s.Trigger.Status.Operation.Phase == v1alpha1.OperationRequested && op != nil && op.Phase == v1alpha1.OperationRunning
	switch {
	case !resumes, op.FreezeToken != "", op.Origin == v1alpha1.OriginDeletion:
		return began, 0
	case seen.Controller.CachesSources:
		return op.RequestedAt.Time, cacheTime + passesWithin
	}
	return op.RequestedAt.Time, passesWithin
}

// NewlyBehind reports whether the source has a commit that is not applied, and the status does not say so.
func NewlyBehind(seen Seen) bool {
	return seen.Trigger != nil && seen.Trigger.Status.BehindSince == nil && Observe(seen).Behind(&seen.Trigger.Status)
}

// onlyFallsBehind reports whether next only adds behindSince and the deadline's clock. A gate needs behindSince at once, to keep an earlier policy.
func (s State) onlyFallsBehind(next v1alpha1.TriggerStatus) bool {
	if s.Gated() || next.BehindSince == nil {
		return false
	}
	next.BehindSince, next.Deadline = nil, nil
	return equality.Semantic.DeepEqual(hold.Own(s.Trigger.Status), hold.Own(next))
}

// differsOnlyInProgress reports whether two statuses are equal, apart from the operation, the conditions, behindSince and a deadline
// that has not passed.
func differsOnlyInProgress(was, is v1alpha1.TriggerStatus) bool {
	is.Operation, is.Conditions, is.BehindSince = was.Operation, was.Conditions, was.BehindSince
	if is.Deadline == nil || is.Deadline.RequestID == "" {
		is.Deadline = was.Deadline
	}
	return equality.Semantic.DeepEqual(hold.Own(was), hold.Own(is))
}
