package hold

import (
	"cmp"
	"slices"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/internal/status"
)

// Report is what a rule decides about the status. Everything else in the status follows from the State.
type Report struct {
	Operation       *v1alpha1.Operation // nil if there is none
	History         []v1alpha1.Operation
	Answer          *v1alpha1.HandledRequest // to gitmirror's newest request that has one
	ManualAnswer    *v1alpha1.HandledRequest // to a user's
	ReconcileAnswer *v1alpha1.HandledRequest // to a user's request on the applier itself
	Plan            *v1alpha1.Plan           // the newest one of the gate
	Deadline        *v1alpha1.Deadline       // as it was, or nil if its clock starts over
	Progress        string                   // what the holder waits for, if the State does not say it
	Forbidden       string                   // which permission the holder lacks
}

// Report returns the report of an action that changes nothing about operations and requests.
func (s State) Report() *Report { return s.ReportOn(s.Trigger.Status.Operation) }

// ReportOn returns the report with op as the newest operation. Nil: there is none.
func (s State) ReportOn(op *v1alpha1.Operation) *Report {
	st := s.Trigger.Status
	r := &Report{Operation: op, History: slices.Clone(st.History), Answer: st.LastHandledRequest, ManualAnswer: st.LastHandledManual, Deadline: st.Deadline}
	r.ReconcileAnswer = st.LastHandledReconcile
	if st.Gate != nil {
		r.Plan = st.Gate.Plan.DeepCopy()
	}
	return r
}

// handle answers the request that an operation of that origin carries out. Others have no request.
func (r *Report) handle(origin v1alpha1.OperationOrigin, answer v1alpha1.HandledRequest) {
	open := r.Plan != nil && (r.Plan.Verdict == v1alpha1.PlanBlocked || r.Plan.Verdict == v1alpha1.PlanPending)
	if open && origin != v1alpha1.OriginExternal && (answer.Outcome == v1alpha1.OutcomeCurrent || answer.Outcome == v1alpha1.OutcomeSucceeded) {
		r.Plan = nil // a revert has left nothing to apply
	}
	switch origin {
	case v1alpha1.OriginRequest:
		r.Answer, r.Deadline = &answer, nil
	case v1alpha1.OriginManual:
		if status.IsReconcileID(answer.ID) {
			r.ReconcileAnswer = &answer
		} else {
			r.ManualAnswer = &answer
		}
	case v1alpha1.OriginDeadline:
		r.restartDeadline(answer)
	case v1alpha1.OriginExternal, v1alpha1.OriginDeletion:
	}
}

// answer answers the request of a finished operation.
func (r *Report) answer(op v1alpha1.Operation) {
	outcome := v1alpha1.OutcomeSucceeded
	if op.Phase == v1alpha1.OperationFailed {
		outcome = v1alpha1.OutcomeFailed
	}
	r.handle(op.Origin, v1alpha1.HandledRequest{ID: op.RequestID, Outcome: outcome, Token: op.Token, Message: op.Message})
}

// reject answers a request that waits for a trigger that does not hold. Nil is no request.
func (r *Report) reject(req *v1alpha1.ApplyRequest, why string) {
	if req != nil {
		r.Answer = &v1alpha1.HandledRequest{ID: req.ID, Outcome: v1alpha1.OutcomeRejected, Message: why}
	}
}

// lastFinished returns the newest operation that has ended, or nil.
func (r Report) lastFinished() *v1alpha1.Operation {
	if r.Operation != nil && r.Operation.Phase.Final() {
		return r.Operation
	}
	if len(r.History) > 0 {
		return &r.History[0]
	}
	return nil
}

// following returns the operation that has not ended, or nil.
func (r Report) following() *v1alpha1.Operation {
	if r.Operation == nil || r.Operation.Phase.Final() {
		return nil
	}
	return r.Operation
}

// own are the conditions of the holder, in the order in which users read them.
var own = []v1alpha1.ConditionType{
	v1alpha1.ConditionReady, v1alpha1.ConditionReconciling, v1alpha1.ConditionStalled,
	v1alpha1.ConditionConfigured, v1alpha1.ConditionHeld,
}

// Own returns the part of st that the holder writes: everything except the fields and the condition of gitmirror,
// and kept and dryRuns, which have a field manager of their own.
func Own(st v1alpha1.TriggerStatus) v1alpha1.TriggerStatus {
	all := st.Conditions
	st.Request, st.RepairPending, st.Conditions = nil, false, nil
	st.Prefetch, st.NoticedAt, st.Clearance, st.Obstacle = "", nil, nil, nil
	st.Keep, st.Kept, st.DryRuns = nil, nil, nil
	for _, t := range own {
		if c := status.Get(all, t); c != nil {
			st.Conditions = append(st.Conditions, *c)
		}
	}
	return st
}

// WithOwn returns st after the holder has written own. It lacks the condition of gitmirror, which no rule reads.
func WithOwn(st, own v1alpha1.TriggerStatus) v1alpha1.TriggerStatus {
	own.Request, own.RepairPending = st.Request, st.RepairPending
	own.Prefetch, own.NoticedAt = st.Prefetch, st.NoticedAt
	own.Clearance, own.Obstacle = st.Clearance, st.Obstacle
	own.Keep, own.Kept, own.DryRuns = st.Keep, st.Kept, st.DryRuns
	return own
}

// Write returns the action with its report as a status. No other function builds a status.
func (s State) Write(a Action) Action {
	if a.Report == nil {
		return a
	}
	r := *a.Report
	configured, held := s.configured(r), s.held(r)
	st := *s.Trigger.Status.DeepCopy()
	st.ObservedGeneration = s.Trigger.Generation
	st.Operation, st.History = r.Operation, r.History
	if op := r.Operation; op != nil {
		bounded := *op
		bounded.Message = status.Message("%s", op.Message)
		st.Operation = &bounded
	}
	st.LastHandledRequest, st.LastHandledManual = bounded(r.Answer), bounded(r.ManualAnswer)
	st.LastHandledReconcile = bounded(r.ReconcileAnswer)
	st.Pause, st.OverruledBy = s.effectivePause(), s.Applier.OverruledBy
	a.PauseChange = s.pauseChange()
	s.writeGate(&st, r, &a)
	st.Source = nil
	if configured.status == metav1.ConditionTrue {
		st.Source = s.Applier.Source
	}
	switch {
	case s.Applier.UID == "":
		st.Holder = "" // no controller selects it, so each of several holders would write its own name
	case s.Lease != "":
		st.Holder = s.Lease
	}
	s.remember(&st, r, held)
	st.Due, st.DriftAt, st.ClearanceRequest = "", nil, s.clearanceRequest(r)
	if held.status == metav1.ConditionTrue {
		var wait time.Duration
		st.Due, wait = s.due(r)
		a.RecheckWithin(wait)
		wait, _ = s.requestDue(r)
		a.RecheckWithin(wait)
	}

	var untilDeadline time.Duration
	st.Deadline, untilDeadline = s.deadline(r)
	a.RecheckWithin(untilDeadline)

	ready := s.withDeadline(s.ready(r, configured, held), r, st.Deadline)
	conditions := map[v1alpha1.ConditionType]claim{
		v1alpha1.ConditionReady:       s.withAbsence(ready, configured, held),
		v1alpha1.ConditionReconciling: {metav1.ConditionTrue, v1alpha1.ReasonProgressing, s.progress(r, configured, held)},
		v1alpha1.ConditionStalled:     {metav1.ConditionTrue, configured.reason, configured.message},
		v1alpha1.ConditionConfigured:  configured,
		v1alpha1.ConditionHeld:        held,
	}
	for _, t := range own {
		c := conditions[t]
		if t == v1alpha1.ConditionReconciling && c.message == "" || t == v1alpha1.ConditionStalled && configured.status != metav1.ConditionFalse {
			status.Clear(&st.Conditions, t)
			continue
		}
		status.Set(&st.Conditions, t, c.status, c.reason, s.Trigger.Generation, s.Now, "%s", c.message)
	}
	st = Own(st)
	a.Status = &st
	return a
}

// bounded returns a copy of the answer whose message is not too long for the status. Nil stays nil.
func bounded(answer *v1alpha1.HandledRequest) *v1alpha1.HandledRequest {
	if answer == nil {
		return nil
	}
	b := *answer
	b.Message = status.Message("%s", b.Message)
	return &b
}

// remember updates what the next passes need: the applier's status at rest, since when it is being handed back, and since when
// its source is ahead of it.
func (s State) remember(st *v1alpha1.TriggerStatus, r Report, held claim) {
	// The end of an operation is rest too, even if the trigger may not hold then: the applier's status is the result of that
	// operation, and not of an apply without a record.
	op := r.Operation
	ended := s.InFlight() && op != nil && op.Token == s.Trigger.Status.Operation.Token && op.Phase.Final() && s.OnApplier(op)
	atRest := held.status == metav1.ConditionTrue && held.reason != v1alpha1.ReasonApplying
	switch {
	case atRest, ended, !s.InFlight() && !s.WasHeld() && !s.Leaving() && s.Applier.Hold == Held:
		rest := v1alpha1.Rest{ApplierUID: s.Applier.UID, Baseline: s.Applier.Baseline, Commit: status.CommitOf(s.Applier.Applied), FirstSpecDigest: s.Applier.SpecDigest}
		rest.FirstInputsDigest = s.Applier.FirstInputsDigest
		if s.inheritsRun(r) { // without a commit, gitmirror cannot find the changes from before the hold
			rest.Commit = cmp.Or(rest.Commit, status.CommitOf(s.Applier.Written))
		}
		if failure := s.inheritedFailure(r); failure != nil { // gitmirror must not take that commit for a new push
			rest.Commit = failure.Commit
		}
		if ended {
			rest.Commit = status.CommitOf(op.AppliedRevision)
		}
		if s.WasHeld() {
			rest.FirstSpecDigest = cmp.Or(st.AtRest.FirstSpecDigest, rest.FirstSpecDigest)
			rest.FirstInputsDigest = cmp.Or(st.AtRest.FirstInputsDigest, rest.FirstInputsDigest)
		}
		st.AtRest = &rest
	case !s.WasHeld(), held.reason == v1alpha1.ReasonReleasing && !s.InFlight(), held.reason == v1alpha1.ReasonNotReferenced:
		st.AtRest = nil
	}
	now := status.Moment(s.Now)
	switch {
	case held.reason != v1alpha1.ReasonReleasing:
		st.ReleasingSince = nil
	case st.ReleasingSince == nil:
		st.ReleasingSince = &now
	}
	switch {
	case st.BehindSince != nil && r.following() != nil: // the verdict follows, so this saves a write
	case !s.Behind(st):
		st.BehindSince = nil
	case st.BehindSince == nil:
		st.BehindSince = new(status.Moment(s.Now.Add(-s.BehindFor)))
	}
}

// Behind reports whether the source has a commit that is not applied. st has the source and the newest answer.
func (s State) Behind(st *v1alpha1.TriggerStatus) bool {
	return (st.Source != nil || s.deploysUnfit()) && s.lacksTip(st.LastHandledRequest, st.Operation)
}

// lacksTip reports whether the source's commit is neither applied nor known to need no apply. answer and op are the newest ones, or nil.
func (s State) lacksTip(answer *v1alpha1.HandledRequest, op *v1alpha1.Operation) bool {
	tip := s.Applier.Tip
	return s.Applier.UID != "" && tip != "" && tip != s.Applier.Applied && !s.answeredCurrent(tip, answer, op)
}

// answeredCurrent reports whether a request for tip has left nothing to apply, although another commit was applied last.
func (s State) answeredCurrent(tip string, answer *v1alpha1.HandledRequest, op *v1alpha1.Operation) bool {
	ask := s.Trigger.Status.Request
	if ask == nil || answer == nil || answer.ID != ask.ID {
		return false
	}
	if op != nil && op.Origin == v1alpha1.OriginDeadline && op.Phase.Final() && ask.RequestedAt.Before(&op.RequestedAt) {
		return false // the answer was about what the applier had before that operation
	}
	if answer.Outcome == v1alpha1.OutcomeSucceeded {
		return ask.Reason == v1alpha1.ApplyDependency && status.IsAt(tip, ask.Commit)
	}
	followsFailedPush := ask.NoRun && op != nil && op.Phase == v1alpha1.OperationFailed && !status.IsAt(s.Applier.Applied, ask.EditedSince)
	return answer.Outcome == v1alpha1.OutcomeCurrent && s.coversTip(ask) && !followsFailedPush
}
