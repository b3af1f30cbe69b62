package apply

import (
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/internal/status"
)

// Retries after an apply that failed or could not start: the first wait, doubled each time up to the longest.
const (
	firstRetry   = 15 * time.Second
	longestRetry = 10 * time.Minute
)

// pushWithin is how long a late apply waits for the edits in hand to be pushed.
const pushWithin = 10 * time.Second

// Branch is the state of a trigger's branch. Fold makes it.
type Branch struct {
	Name         string    // short name, such as main
	Tip          string    // full hash; "" while unknown
	Busy         bool      // an edit is in hand
	Blind        bool      // a resource is not watched, so gitmirror may miss an edit
	Suspended    bool      // edits are not written to Git, so an apply would undo them
	QuietSince   time.Time // time of the last edit, push or foreign commit, UTC
	ForeignMoves int       // how many pushes of others were seen since the start
	RefusedAt    time.Time // time of the newest refused edit that an apply must undo; zero if there is none
}

// Seen is the input of Decide.
type Seen struct {
	Now         time.Time // UTC
	Branch      Branch
	Held        bool // the trigger holds its Kustomization, by its status
	Missing     bool // no holder is running, so the trigger's status is out of date
	Operation   *v1alpha1.Operation
	Recreated   bool // the Kustomization was created again since that operation
	QuietPeriod time.Duration
	MaxWait     time.Duration
	Request     *v1alpha1.ApplyRequest   // the newest request; nil if there never was one
	Handled     *v1alpha1.HandledRequest // the newest answer
	Memory      Memory                   // as Saw returned it
	Hurry       bool                     // a user waits for the apply of the tip
	Saving      bool                     // a user is saving edits, and decides when their commit is complete
	RepairSince time.Time                // since when an edit is undone that the tip has; zero if there is none
	NewID       string                   // the id for a new request
}

// Decision is what to do. The zero Decision waits for an event.
type Decision struct {
	Ask  *v1alpha1.ApplyRequest // write this request
	Push bool                   // push the edits in hand, then decide again
	Wait time.Duration          // decide again after this time; 0 means at the next event
}

// Decide returns the next action for a trigger. The first matching rule wins:
//
//	the trigger does not hold, the tip is unknown, edits could go unseen,
//	or they are not written to Git                                             nothing
//	another operation than gitmirror's is in flight                            nothing
//	the tip is asked for                                                       nothing
//	a refused edit is to be put back, and no edit is in hand                   ask, once in a quiet period
//	the tip is applied                                                         nothing
//	the last apply of the tip failed                                           wait for the next try
//	a commit has waited for MaxWait, or an edit is undone that the tip
//	brings back and no user is saving edits, and                               (it is late)
//	    a request has no answer yet                                            nothing
//	    edits are in hand, for pushWithin at most                              push them
//	    else                                                                   ask
//	edits are in hand                                                          wait, until it is late at most
//	the quiet period is not over, and no user waits for the apply              the same
//	else                                                                       ask
func Decide(s Seen) Decision {
	if !s.Held || s.Missing || s.Branch.Tip == "" || s.Branch.Blind || s.Branch.Suspended {
		return Decision{}
	}
	if InFlight(s.Operation) && s.Operation.Origin != v1alpha1.OriginRequest {
		return Decision{} // its result decides what is still to be applied
	}
	asked := s.Request != nil && s.Request.Commit == s.Branch.Tip
	if asked && !s.answered() {
		return Decision{}
	}
	if !s.Branch.Busy && s.Branch.RefusedAt.After(s.Memory.refusedAt) {
		// A program may repeat the same edit after each apply.
		if wait := s.Memory.refusedAt.Add(s.QuietPeriod).Sub(s.Now); wait > 0 {
			return Decision{Wait: wait}
		}
		return s.ask(v1alpha1.ApplyRefusal)
	}
	if asked {
		switch s.Handled.Outcome {
		case v1alpha1.OutcomeSucceeded, v1alpha1.OutcomeCurrent:
			if !s.Recreated {
				return Decision{}
			}
		case v1alpha1.OutcomeRejected:
			// A holder rejects a request only if its trigger does not hold. The trigger holds now, so ask again.
		default:
			if wait := s.Memory.failedAt.Add(Backoff(s.Memory.failures)).Sub(s.Now); wait > 0 {
				return Decision{Wait: wait}
			}
		}
	}
	late := s.Now.Sub(s.Memory.behindSince.Add(max(s.MaxWait, s.QuietPeriod)))
	if !s.RepairSince.IsZero() && !s.Saving {
		late = max(late, s.Now.Sub(s.RepairSince), 0)
	}
	quiet := s.Branch.QuietSince.Add(s.QuietPeriod).Sub(s.Now)
	switch {
	case late >= 0 && s.Request != nil && !s.answered():
		return Decision{} // a newer request would delay the apply again
	case late >= 0 && late < pushWithin && s.Branch.Busy:
		return Decision{Push: true, Wait: pushWithin - late}
	case late < 0 && s.Branch.Busy:
		return Decision{Wait: -late}
	case late < 0 && quiet > 0 && !s.Hurry:
		return Decision{Wait: min(quiet, -late)}
	}
	return s.ask(s.reason(asked))
}

// TakesCommits reports whether the trigger holds its applier, neither the trigger nor its source is suspended, and no sync
// window blocks it.
func TakesCommits(st v1alpha1.TriggerStatus) bool {
	held := status.Get(st.Conditions, v1alpha1.ConditionHeld)
	return held != nil && held.Status == metav1.ConditionTrue && held.Reason != string(v1alpha1.ReasonBlockedByWindow) &&
		held.Reason != string(v1alpha1.ReasonTriggerSuspended) && held.Reason != string(v1alpha1.ReasonSourceSuspended)
}

// ask returns a request for the tip.
func (s Seen) ask(reason v1alpha1.ApplyReason) Decision {
	return Decision{Ask: &v1alpha1.ApplyRequest{
		ID:          s.NewID,
		Reason:      reason,
		Commit:      s.Branch.Tip,
		Revision:    s.Branch.Name + "@sha1:" + s.Branch.Tip,
		RequestedAt: metav1.NewTime(s.Now),
	}}
}

// answered reports whether the newest request has its answer.
func (s Seen) answered() bool { return s.Handled != nil && s.Handled.ID == s.Request.ID }

// reason returns the strongest reason to ask. A repeated request keeps its reason, unless there is a stronger one.
func (s Seen) reason(again bool) v1alpha1.ApplyReason {
	switch {
	case !s.RepairSince.IsZero():
		return v1alpha1.ApplyRepair
	case s.Branch.ForeignMoves > s.Memory.foreign:
		return v1alpha1.ApplyForeignCommit
	case s.Recreated:
		return v1alpha1.ApplyCatchUp
	case again:
		return s.Request.Reason
	case s.Request == nil && s.Branch.Tip == s.Memory.first:
		return v1alpha1.ApplyCatchUp
	default:
		return v1alpha1.ApplyPublish
	}
}

// Backoff returns how long to wait after a number of failures in a row: 15s, doubled each time, at most 10m. It is 0
// without failures.
func Backoff(failures int) time.Duration {
	if failures <= 0 {
		return 0
	}
	wait := firstRetry
	for i := 1; i < failures && wait < longestRetry; i++ {
		wait *= 2
	}
	return min(wait, longestRetry)
}
