package flux

import (
	"time"

	"k8s.io/apimachinery/pkg/api/equality"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/sidecar/hold"
)

// passesWithin is how long a step may take without a status write. The record's time lacks up to a second.
const passesWithin = 2500 * time.Millisecond

// queuedWithin is how long a run for a push or for drift may wait for a worker of kustomize-controller without a status write. After a
// push to many Kustomizations, most runs wait, and their writes would slow the API server down when it is busiest.
const queuedWithin = 10 * time.Second

// WithoutPassing returns an action of Decide without its status, if that only names a step that usually ends at once. The
// effect stays. If the step lasts, a later pass writes the status.
func WithoutPassing(seen Seen, act hold.Action) hold.Action {
	if act.Status == nil || act.Event != nil {
		return act
	}
	began, within := stepOf(seen, act)
	age := seen.Now.Sub(began)
	if age < 0 || age >= within { // a negative age says that a clock is wrong
		return act
	}
	if op := act.Status.Operation; op != nil && op.Phase == v1alpha1.OperationSettling {
		act.Unwritten = op
	}
	act.Report, act.Status = nil, nil
	act.RecheckWithin(within - age)
	return act
}

// WithUnwritten returns seen with the operation that WithoutPassing has kept out of the status. op may be nil. If a holder loses op,
// the next one finds what it finds after a crash between the suspend and its status.
func WithUnwritten(seen Seen, op *v1alpha1.Operation) Seen {
	stored := seen.Trigger.Status.Operation
	if op == nil || stored == nil || stored.Token != op.Token || stored.Phase != v1alpha1.OperationRequested {
		return seen
	}
	settling := *seen.Trigger
	settling.Status.Operation = op
	seen.Stored, seen.Trigger = seen.Trigger, &settling
	return seen
}

// stepOf returns when the step began that act reports, and how long it may stay unreported. That is 0 if a program needs the report.
//
// No program needs Running: the Kustomization has the token of the resume. Without Settling, or Running with a frozen source,
// gitmirror would take back the request of a run that prunes, because a deletion counts as an edit until its author is known. A
// correction of drift prunes nothing.
func stepOf(seen Seen, act hold.Action) (began time.Time, within time.Duration) {
	s, op := Observe(seen), act.Status.Operation
	switch {
	case s.Leaving():
		return began, 0
	case NewlyGone(seen) && act.Verb == hold.Wait: // the trigger usually follows at once
		return seen.Now.Add(-seen.GoneFor), passesWithin
	case !differsOnlyInProgress(seen.Trigger.Status, *act.Status):
		return began, 0
	}
	if !s.InFlight() {
		if s.Pending() != nil && act.Reason == v1alpha1.ReasonProgressing { // it waits for a fetch, a plan or a dependency
			return seen.Turn.Since, passesWithin
		}
		if s.OnlyFallsBehind(*act.Status) {
			return seen.Now.Add(-seen.BehindFor), hold.BehindWithin
		}
		return began, 0
	}
	resumes := s.Trigger.Status.Operation.Phase == v1alpha1.OperationRequested && op != nil && op.Phase == v1alpha1.OperationRunning
	switch {
	case s.settlesDrift(act):
		return op.StartedAt.Time, passesWithin
	case !resumes, op.FreezeToken != "", op.Origin == v1alpha1.OriginDeletion:
		return began, 0
	case s.isRoutine(*op):
		return op.RequestedAt.Time, queuedWithin
	case seen.Controller.CachesSources:
		return op.RequestedAt.Time, cacheTime + passesWithin
	}
	return op.RequestedAt.Time, passesWithin
}

// settlesDrift reports whether act suspends a routine correction of drift that has started, or waits for its end. The status must
// still say Requested, and must lack nothing else than that suspend.
func (s State) settlesDrift(act hold.Action) bool {
	op, next := *s.Trigger.Status.Operation, act.Status.Operation
	if next == nil || next.StartedAt == nil || op.Reason != v1alpha1.ApplyDrift || !s.isRoutine(op) {
		return false
	}
	if s.Seen.Stored != nil {
		return act.Verb == hold.Wait && equality.Semantic.DeepEqual(op, *next)
	}
	if op.Phase != v1alpha1.OperationRequested || act.Verb != hold.Suspend || s.Run != Started && s.Run != Ended {
		return false
	}
	op.Phase, op.SuspendToken = v1alpha1.OperationSettling, next.SuspendToken
	op.StartedAt, op.Message = next.StartedAt, next.Message
	return equality.Semantic.DeepEqual(op, *next)
}

// NewlyBehind reports whether the source has a commit that is not applied, and the status does not say so.
func NewlyBehind(seen Seen) bool {
	return seen.Trigger != nil && Observe(seen).NewlyBehind()
}

// NewlyGone reports whether a Kustomization at rest was deleted, and the status does not say so.
func NewlyGone(seen Seen) bool {
	return seen.Trigger != nil && seen.Kustomization == nil && seen.Trigger.Status.AtRest != nil && !seen.Trigger.Status.Operation.InFlight()
}

// differsOnlyInProgress reports whether two statuses are equal, apart from the operation, the conditions, behindSince, and a deadline
// that has not passed.
func differsOnlyInProgress(was, is v1alpha1.TriggerStatus) bool {
	is.Operation, is.Conditions, is.BehindSince = was.Operation, was.Conditions, was.BehindSince
	if is.Deadline == nil || is.Deadline.RequestID == "" {
		is.Deadline = was.Deadline
	}
	return equality.Semantic.DeepEqual(hold.Own(was), hold.Own(is))
}
