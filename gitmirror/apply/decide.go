package apply

import (
	"cmp"
	"slices"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/gitmirror/apply/run"
	"github.com/holdfast-gitops/holdfast/internal/backoff"
	"github.com/holdfast-gitops/holdfast/internal/status"
)

// Retries after an apply that failed or could not start: the first wait, doubled each time up to the longest.
const (
	firstRetry   = 15 * time.Second
	longestRetry = 10 * time.Minute
)

// pushWithin is how long a late apply waits for the edits in hand to be pushed.
const pushWithin = 10 * time.Second

// lineWithin is how long no edit takes a late request back. It covers two rounds of the holder.
const lineWithin = time.Minute

// bystanderDelay is added to the quiet period of an applier that a commit of live edits does not concern. Its request
// only brings the status up to date, and must not delay the others.
const bystanderDelay = 5 * time.Second

// skipDelay is added to the push delay of an applier that skips a push, for the same reason.
const skipDelay = time.Second

// briefWait is the longest wait in which a prefetch is not worth a write of each trigger. A webhook starts one all the same.
const briefWait = time.Second

// Branch is the state of a trigger's branch. Fold makes it.
type Branch struct {
	Name         string    // short name, such as main
	Tip          string    // full hash; "" while unknown
	Busy         bool      // an edit is in hand
	Blind        bool      // a resource is not watched, so gitmirror may miss an edit
	Suspended    bool      // edits are not written to Git, so an apply would undo them
	Stuck        bool      // edits cannot be pushed, and delay no commit any more
	EditedAt     time.Time // when the newest edit of what the applier applies came or was pushed, UTC
	Delays       bool      // a write of the applier is delayed if it would undo a fresh edit
	UnkeptAt     time.Time // as EditedAt, for the edits that such a delay could not keep
	MovedAt      time.Time // when the tip last moved, UTC
	ForeignMoves int       // how many pushes of others were seen since the start

	TakeBack run.TakeBack // the newest; zero if there is none
	Review   Review       // of all targets

	Edited string // names an object with an edit that waits or is in review; "" if there is none

	FetchErr string // why gitmirror cannot fetch; "" if it can
	OfSource bool   // Tip is the commit of the applier's own source, which gitmirror has not fetched
}

// Parent is the state of the Application that applies the manifest of a child, and so brings its inline values.
type Parent struct {
	Name   string // with its kind
	Behind bool   // the child lacks the manifest of the tip
	Outrun bool   // a run of the child has come before its values
}

// Seen is the input of Decide.
type Seen struct {
	Now         time.Time // UTC
	Branch      Branch
	Held        bool // the trigger holds its Kustomization, by its status
	Missing     bool // no holder is running, so the trigger's status is out of date
	Operation   *v1alpha1.Operation
	Started     bool // the applier has begun to apply the newest request
	Recreated   bool // the Kustomization was created again since that operation
	QuietPeriod time.Duration
	MaxWait     time.Duration
	Request     *v1alpha1.ApplyRequest   // the newest request; nil if there never was one
	Handled     *v1alpha1.HandledRequest // the newest answer
	Memory      Memory                   // as Saw returned it
	Hurry       bool                     // a user waits for the apply of the tip
	Saving      bool                     // a user is saving edits, and decides when their commit is complete
	RepairSince time.Time                // since when an edit is undone that the tip has; zero if there is none
	RewoundAt   time.Time                // when the cluster last went back to an earlier state; may be zero
	NewID       string                   // the id for a new request
	Due         v1alpha1.ApplyReason     // why the applier would run alone, as the holder says
	SameAs      string                   // the applied commit, if the applier provably reads the same at the tip
	HasPush     bool                     // the history has a push after the commit of Request, perhaps from before the start

	PushDelay    *metav1.Duration // nil: QuietPeriod counts
	ArgoCD       bool             // the applier is an Application
	RunIfTouched bool             // the applier does not run for a push if the request has SameAs
	MayBeListed  bool             // the GitProvider's list of skips can name the trigger
	DeployAnyway string           // the command with which a user asks for an apply

	Parent Parent // zero unless the trigger has spec.parentRef

	LiveSince string // the commit of the last run, if the cluster has the tip already
	Owed      bool   // the newest request has left edits undeployed that need a run now

	RevertNeedsHolder bool // if a newer commit than the tip reverted an edit, the run of that commit alone would not take it back

	Protection      *run.Protection // nil unless an edit is in review or cannot be pushed
	NotSpared       bool            // the holder could not spare the objects of the newest answered request
	ManualNotSpared bool            // the same for a user's request
}

// Decision is what to do. The zero Decision waits for an event.
type Decision struct {
	Ask      *v1alpha1.ApplyRequest // write a request for this commit and reason; run.Plan.Orders adds its objects
	Listed   bool                   // write Ask into the list of skips, and not into the trigger
	TakeBack bool                   // remove the request that waits
	Push     bool                   // push the edits in hand, then decide again
	Wait     time.Duration          // decide again after this time; 0 means at the next event
}

// Decide returns the next action for a trigger. Edits that a run can spare do not count as in hand. The first matching rule wins:
//
//	a request waits, and an edit is newer or could go unseen                   take it back, unless it is late
//	the trigger does not hold, the tip is unknown, edits could go unseen,
//	or they are not written to Git                                             nothing
//	gitmirror could not fetch the tip, and the run could undo edits            nothing
//	an operation is in flight                                                  nothing
//	a request waits, and nothing has changed for the applier since             nothing
//	a request waits that has replaced another, and takes a newer commit        nothing
//	an edit is to be taken back, and none is in hand                           ask; for a refusal, once in a quiet period
//	a commit of edits needs no run                                             say so
//	the tip is applied, and nothing else is due                                nothing
//	the last apply of the tip failed, and not for its kept fields              wait for the next try
//	a commit has waited for MaxWait, or an edit is undone that the tip
//	brings back and no user is saving edits, and                               (it is late)
//	    a request has no answer yet                                            nothing
//	    edits are in hand, for pushWithin at most                              push them
//	    else                                                                   ask
//	edits are in hand                                                          wait, until it is late at most
//	the quiet period or the push delay is not over, and no user waits          the same
//	else                                                                       ask
//
// It never asks for an apply that would undo an edit in review, or for one of a child that lacks its values.
func Decide(s Seen) Decision {
	s.Branch.Busy = s.Branch.Busy && !s.keepsEdits()
	if d, overtaken := s.takeBack(); overtaken {
		return d
	}
	if !s.Held || s.Missing || s.Branch.Tip == "" || s.Branch.Blind || s.Branch.Suspended {
		return Decision{}
	}
	if s.Branch.OfSource && (s.Branch.Busy || s.Branch.Stuck) && !s.keepsEdits() {
		return Decision{}
	}
	if s.Operation.InFlight() {
		return Decision{} // its result decides what is still to be applied
	}
	if s.unanswered() && (s.asked() || !s.Memory.touchedAt.After(s.Memory.askedAt) || s.awaitsFetch()) {
		return Decision{}
	}
	if !s.Branch.Busy && s.owesTakeBack() {
		// A program may repeat the same edit after each apply.
		if wait := s.Memory.takenBackAt.Add(s.QuietPeriod).Sub(s.Now); wait > 0 && !s.Hurry && s.Branch.TakeBack.Cause == v1alpha1.EditRefused {
			return Decision{Wait: wait}
		}
		return s.ask(v1alpha1.ApplyRefusal)
	}
	if s.needsNoRun() && s.Memory.touchedAt.After(s.Memory.askedAt) {
		return s.ask(s.reason())
	}
	next, wanted := s.nextTry()
	switch {
	case !wanted:
		return Decision{}
	case next.After(s.Now):
		return Decision{Wait: next.Sub(s.Now)}
	}
	late, quiet := s.late(next), s.quietAt().Sub(s.Now)
	pushing := min(late, s.Now.Sub(cmp.Or(s.Memory.pushingSince, s.Now)))
	switch {
	case late >= 0 && s.unanswered():
		return Decision{} // a newer request would delay the apply again
	case late >= 0 && pushing < pushWithin && s.Branch.Busy:
		return Decision{Push: true, Wait: pushWithin - pushing}
	case late < 0 && s.Branch.Busy:
		return Decision{Wait: -late}
	case late < 0 && quiet > 0 && !s.Hurry:
		return Decision{Wait: min(quiet, -late)}
	case s.reason() == v1alpha1.ApplyDrift && (s.Branch.Busy || s.Branch.Stuck || s.Protection != nil && s.Branch.Review.Request == ""): // the drift may be these edits
		return Decision{}
	}
	return s.ask(s.reason())
}

// takeBack reports whether a request could start over a newer edit, and what to do about it. A new gitmirror is blind at first, so it
// takes back all that the last one has left.
func (s Seen) takeBack() (Decision, bool) {
	edited := s.Branch.Busy || s.Branch.Blind || s.Branch.EditedAt.After(s.Memory.askedAt)
	if !s.unanswered() || !edited || s.Started || s.Request.NoRun {
		return Decision{}, false
	}
	left := s.Request.RequestedAt.Add(lineWithin).Sub(s.Now)
	if left > 0 && s.Memory.askedLate && !s.Branch.Suspended && !s.Branch.Review.Proposes {
		return Decision{Wait: left}, true
	}
	return Decision{TakeBack: true}, true
}

// awaitsFetch reports whether the request that waits must stay although the branch has moved again. Each request waits for a
// fetch of its own, so pushes that come faster than Flux fetches would otherwise replace each one before its run.
func (s Seen) awaitsFetch() bool { return s.Memory.askedAgain && s.Request.OrNewer && !s.ArgoCD }

// keepsEdits reports whether edits are in hand or in review, and a run of the tip would undo none of them.
func (s Seen) keepsEdits() bool { return s.Protection != nil && s.Protection.Obstacle == "" }

// owesTakeBack reports whether no request has followed the newest TakeBack.
func (s Seen) owesTakeBack() bool { return s.Branch.TakeBack.At.After(s.Memory.takenBackAt) }

// nextTry reports whether the tip needs an apply, and the earliest time for it.
func (s Seen) nextTry() (at time.Time, wanted bool) {
	if s.owesRun() || s.RewoundAt.After(s.Memory.askedAt) {
		return at, true
	}
	if s.fallsBack() {
		return s.Operation.FinishedAt.Time, true
	}
	if op := s.failure(); op != nil {
		if op.Retry.After == nil {
			return at, false
		}
		return op.FinishedAt.Add(op.Retry.After.Duration), true
	}
	if !s.asked() {
		return at, true
	}
	switch s.Handled.Outcome {
	case v1alpha1.OutcomeSucceeded, v1alpha1.OutcomeCurrent:
		return at, s.Recreated || s.Due != ""
	case v1alpha1.OutcomeRejected: // the trigger did not hold, and holds now
		return at, true
	case v1alpha1.OutcomeDeferred:
		return s.Memory.failedAt.Add(firstRetry), true
	case v1alpha1.OutcomeFailed:
		if s.Due != "" { // it is not the same apply
			return at, true
		}
	case v1alpha1.OutcomeStale, v1alpha1.OutcomeRequestFailed:
	}
	return s.Memory.failedAt.Add(Backoff(s.Memory.failures)), true
}

// fallsBack reports whether the run of the newest request has failed for its kept fields. The next run is another one, so it does
// not wait for the applier's retry, which may never come.
func (s Seen) fallsBack() bool {
	op := s.Operation
	return s.Protection != nil && s.Protection.FallsBack && s.asked() && op != nil && op.RequestID == s.Request.ID && op.FinishedAt != nil
}

// failure returns the last operation if it failed with the tip, and the applier's settings decide about the next try.
func (s Seen) failure() *v1alpha1.Operation {
	op := s.Operation
	switch {
	case op == nil, op.Retry == nil, op.FinishedAt == nil, s.Due != "", s.Recreated:
	case s.asked() && s.Request.ID == op.RequestID, s.asked() && s.Request.NoRun:
		return op
	case op.Commit == s.Branch.Tip && (!s.asked() || !s.Request.RequestedAt.After(op.RequestedAt.Time)):
		return op
	}
	return nil
}

// late returns how much longer than it may the apply has waited. from is the earliest time for it.
func (s Seen) late(from time.Time) time.Duration {
	late := s.Now.Sub(later(s.Memory.behindSince, from).Add(max(s.MaxWait, s.QuietPeriod)))
	if !s.RepairSince.IsZero() && !s.Saving {
		late = max(late, s.Now.Sub(s.RepairSince), 0)
	}
	return late
}

// quietAt returns when the applier is quiet. An edit or its commit starts the quiet period. The first push that waits starts the push
// delay, so steady pushes cannot hold an apply off. Commits that change nothing for the applier extend neither.
func (s Seen) quietAt() time.Time {
	edited := later(s.Branch.EditedAt, s.Memory.publishedAt)
	if s.Branch.Delays && s.servesPush() {
		edited = s.Branch.UnkeptAt
	}
	if s.wasOutrun() {
		return edited.Add(s.QuietPeriod)
	}
	pushed := s.Memory.touchedAt
	if since := s.Memory.behindSince; !since.IsZero() && since.Before(pushed) {
		pushed = since
	}
	at := later(edited.Add(s.QuietPeriod), pushed.Add(s.pushDelay()))
	if s.SameAs != "" && s.Due == "" && !s.asked() {
		at = later(at, s.Memory.behindSince.Add(s.collectFor()))
	}
	return at
}

// servesPush reports whether somebody waits for the apply who has edited nothing. A push may also reach the applier through its spec,
// or need it as a dependency.
func (s Seen) servesPush() bool {
	return slices.Contains([]v1alpha1.ApplyReason{v1alpha1.ApplyForeignCommit, v1alpha1.ApplySpecChanged, v1alpha1.ApplyDependency}, s.reason())
}

// wasOutrun reports whether a push came before the run of a request with kept fields, which can take no newer commit. The next
// request follows the fetch at once. After another delay, steady pushes would outrun that one too.
func (s Seen) wasOutrun() bool {
	return s.Request != nil && len(s.Request.Keep) > 0 && !s.unanswered() && s.Handled.Outcome == v1alpha1.OutcomeStale
}

// collectFor returns how long commits are collected that change nothing for the applier. If it runs for them, they come
// together with the commits of the appliers that they concern. If it does not, they come later.
func (s Seen) collectFor() time.Duration {
	switch reason := s.reason(); {
	case s.skipsByList():
		return listDelay
	case reason == v1alpha1.ApplyPublish:
		return s.QuietPeriod + bystanderDelay
	case reason != v1alpha1.ApplyForeignCommit:
		return s.QuietPeriod
	case s.skipsPush(), s.RunIfTouched && s.needsNoRun():
		// These appliers wait even after a first push. Otherwise their status writes would slow down the one that must run.
		return s.fullPushDelay() + skipDelay
	}
	return s.pushDelay()
}

// pushDelay returns how long an apply waits after a push. The quiet time before a first push is that of the whole branch, so that
// all appliers of a source decide alike, and share one round.
func (s Seen) pushDelay() time.Duration {
	if s.Memory.quietBefore >= s.fullPushDelay() {
		return 0
	}
	return s.fullPushDelay()
}

// fullPushDelay returns the trigger's spec.pushDelay, or its quiet period if that is shorter or the field is not set.
func (s Seen) fullPushDelay() time.Duration {
	if s.PushDelay == nil {
		return s.QuietPeriod
	}
	return min(s.PushDelay.Duration, s.QuietPeriod)
}

// skipsPush reports whether the applier needs no run for a push. Equal files do not prove that: a push may revert a live
// edit that was never applied, and only a run then takes the edit out of the cluster.
func (s Seen) skipsPush() bool {
	return s.RunIfTouched && s.SameAs != "" && !s.quietSince().After(s.Memory.appliedAt)
}

// quietSince returns the time of the last edit or commit that touched what the applier applies.
func (s Seen) quietSince() time.Time { return later(s.Branch.EditedAt, s.Memory.touchedAt) }

// Prefetch returns the tip if it has a push that waits for its apply, and not only briefly, else "".
func Prefetch(s Seen, d Decision) string {
	isBrief := d.Wait <= briefWait && s.quietAt().Sub(s.Memory.touchedAt) <= briefWait
	if !isBrief && !s.needsNoRun() && d.Wait > 0 && s.Held && s.SameAs == "" && s.Branch.ForeignMoves > s.Memory.foreign {
		return s.Branch.Tip
	}
	return ""
}

// TakesCommits reports whether the trigger holds its applier, neither the trigger nor its source is suspended, and no sync
// window blocks it.
func TakesCommits(st v1alpha1.TriggerStatus) bool {
	held := status.Get(st.Conditions, v1alpha1.ConditionHeld)
	return held != nil && held.Status == metav1.ConditionTrue && held.Reason != string(v1alpha1.ReasonBlockedByWindow) &&
		held.Reason != string(v1alpha1.ReasonTriggerSuspended) && held.Reason != string(v1alpha1.ReasonSourceSuspended)
}

// ask returns a request for the tip, unless a review or a parent is in its way.
func (s Seen) ask(reason v1alpha1.ApplyReason) Decision {
	noRun := s.needsNoRun()
	hindered := s.Parent.Behind || s.undoesReview(reason)
	if !noRun && hindered {
		return Decision{}
	}
	sameAs := s.SameAs
	if reason == v1alpha1.ApplyForeignCommit && s.RunIfTouched && !s.skipsPush() {
		sameAs = ""
	}
	request := &v1alpha1.ApplyRequest{
		ID:          s.NewID,
		Reason:      reason,
		Commit:      s.Branch.Tip,
		Revision:    s.Branch.Name + "@sha1:" + s.Branch.Tip,
		SameAs:      sameAs,
		RequestedAt: metav1.NewTime(s.Now),
	}
	if noRun {
		request.NoRun, request.EditedSince = true, s.LiveSince
	}
	return Decision{Ask: request, Listed: s.skipsByList()}
}

// asked reports whether the newest request is for the tip.
func (s Seen) asked() bool { return s.Request != nil && s.Request.Commit == s.Branch.Tip }

// unanswered reports whether there is a request without an answer.
func (s Seen) unanswered() bool {
	return s.Request != nil && (s.Handled == nil || s.Handled.ID != s.Request.ID)
}

// reason returns the strongest reason to ask. A request that repeats or replaces another keeps its reason, unless there
// is a stronger one. A run that a user or an edit waits for outranks drift, because the holder starts none if the drift has ended.
func (s Seen) reason() v1alpha1.ApplyReason {
	open := s.unanswered() || s.asked() && !Applied(s.Handled.Outcome)
	switch {
	case !s.RepairSince.IsZero():
		return v1alpha1.ApplyRepair
	case s.Request != nil && s.Request.Reason == v1alpha1.ApplyRefusal && (s.unanswered() || s.Handled.Outcome == v1alpha1.OutcomeStale):
		return v1alpha1.ApplyRefusal
	case s.Branch.ForeignMoves > s.Memory.foreign, s.Branch.OfSource && !s.asked():
		return v1alpha1.ApplyForeignCommit
	case s.Recreated:
		return v1alpha1.ApplyCatchUp
	case s.Due == v1alpha1.ApplySpecChanged, s.Due == v1alpha1.ApplyDrift && s.asked() && !open && !s.owesRun():
		return s.Due
	// For this reason the holder takes any commit that the source has, so all since the applied one must be the same.
	case s.Due == v1alpha1.ApplyDependency && !s.quietSince().After(s.Memory.appliedAt), s.Due == v1alpha1.ApplyDependency && s.LiveSince != "":
		return s.Due
	case open && (s.asked() || s.Request.Reason == v1alpha1.ApplyForeignCommit):
		return s.Request.Reason
	case s.failure() != nil:
		return s.Operation.Reason
	case s.Request == nil && s.Branch.Tip == s.Memory.first:
		return v1alpha1.ApplyCatchUp
	case s.HasPush:
		return v1alpha1.ApplyForeignCommit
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
	return backoff.Wait(firstRetry, 2, failures-1, longestRetry)
}
