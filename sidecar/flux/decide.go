package flux

import (
	"time"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/internal/ownership"
	"github.com/holdfast-gitops/holdfast/internal/status"
	"github.com/holdfast-gitops/holdfast/sidecar/hold"
)

// lagsFor is how long observedGeneration may lag before the holder sends a new token. After a change of the spec, it
// lags for a moment.
const lagsFor = 2 * time.Second

// Decide returns the next action. The first case that matches wins; the package comment explains the order.
func Decide(seen Seen) hold.Action {
	if seen.Trigger == nil || seen.ClusterUID == "" || seen.FreshToken == "" {
		return hold.Action{}
	}
	s := Observe(seen)
	act := s.Write(s.decide())
	polled := len(seen.InputVersions) > 0 || seen.Copy != nil || seen.Destination.Address != ""
	if polled && s.acts() {
		act.RecheckWithin(RecheckInputs)
	}
	if seen.Trigger.Spec.Hold == v1alpha1.HoldLocal && seen.Controller.Proxy == ProxyUnproven {
		act.RecheckWithin(recheckProxy)
	}
	if s.awaitsDriftCheck() {
		act.RecheckWithin(s.untilInterval())
	}
	if s.Applier.Hold == hold.Held && lags(seen.Kustomization) {
		act.RecheckWithin(lagsFor - seen.Waited)
	}
	return act
}

func (s State) decide() hold.Action {
	if !s.acts() {
		if act, waits := s.standBy(); waits {
			return act
		}
	}
	switch refusal := s.Refusal(); {
	case s.resumedDuringPause():
		return s.unpause()
	case s.InFlight():
		return s.follow()
	case s.Applier.Deleted && s.Marked() && !s.Overdue():
		return s.delete()
	case s.Leaving() && s.forgetsResume():
		return s.recordTakenBack(s.untold(), requested(s.Seen.Kustomization))
	case s.Leaving():
		return s.leave()
	case s.Adopted() && s.Applier.Hold == hold.ResumedByOther && !s.Contested:
		return s.takeBack()
	case s.mustSwitch():
		return s.switchHold()
	case refusal != nil && s.Local:
		return s.refuseLocally(*refusal)
	case refusal != nil:
		return s.refuse(*refusal)
	case !s.Adopted():
		return hold.Action{Verb: hold.AddFinalizer, Reason: v1alpha1.ReasonSuspending}
	case !s.HeldByThis() && s.choice.hold == "":
		return s.awaitChoice()
	case s.beginningWouldCancelRun():
		return hold.Action{Reason: v1alpha1.ReasonSuspending, Report: s.Report()}
	case s.Seen.UninstallWait > 0:
		return hold.Action{Reason: v1alpha1.ReasonSuspending, Recheck: s.Seen.UninstallWait}
	case !s.suspended(), s.overwritten():
		return s.suspend()
	case s.Applier.Hold == hold.Suspending:
		return s.awaitHold()
	case s.Trace == RunTrace && s.Local:
		return s.recordRunAlone()
	case s.Trace == RunTrace:
		return s.recordUnseen()
	case lags(s.Seen.Kustomization) && s.Seen.Waited >= lagsFor, !s.Local && s.NeedsFence() != s.Applier.Fenced:
		return s.suspend()
	case !s.Local && s.pauseAnnotationsDiffer():
		return s.annotate()
	}
	return s.serve()
}

// suspended reports whether the whole hold is on the Kustomization, handled or not.
func (s State) suspended() bool {
	return s.Applier.Hold == hold.Suspending || s.Applier.Hold == hold.Held
}

// suspend puts the whole hold on the Kustomization: when the trigger adopts it, and when a part of the hold is missing. The
// first suspend is guarded: if two triggers adopt at the same time, the second one reads again.
func (s State) suspend() hold.Action {
	return hold.Action{
		Verb:      hold.Suspend,
		Token:     s.FreshToken,
		ResumedBy: s.untold(),
		Guarded:   !s.HeldByThis(),
		Reason:    v1alpha1.ReasonSuspending,
		Report:    s.Report(),
	}
}

// awaitHold waits until kustomize-controller has handled the suspend. After a while it suspends again, because an old
// controller may have written over the handled token.
func (s State) awaitHold() hold.Action {
	left := hold.ResolveDeadline - s.Seen.Waited
	if left <= 0 {
		return s.suspend()
	}
	return hold.Action{Reason: v1alpha1.ReasonSuspending, Report: s.Report(), Recheck: left}
}

// overwritten reports whether the suspend of the newest operation was handled, and an old controller has written an older
// token over that. No controller would handle that suspend again.
func (s State) overwritten() bool {
	op := s.Trigger.Status.Operation
	return op != nil && op.SuspendToken != "" && requested(s.Seen.Kustomization) == op.SuspendToken && s.Applier.Hold != hold.Held
}

// unwatched is how long a Kustomization may stay resumed while no holder follows it.
const unwatched = time.Minute

// standBy returns what a holder does if the holder in another pod acts. If that one has not acted for so long that it cannot
// be there, this holder suspends what an operation left resumed. It also hands back; then standBy returns false, and the
// usual rules apply.
func (s State) standBy() (act hold.Action, waits bool) {
	act = hold.Action{Reason: v1alpha1.ReasonStandby}
	op := s.Trigger.Status.Operation
	if at := s.LeavingSince(); at != nil {
		act.Recheck = unwatched - s.Since(*at)
		return act, act.Recheck > 0
	}
	if !s.InFlight() || op.Origin == v1alpha1.OriginDeletion || !ResumedByHolder(s.Seen.Trigger, s.Seen.Kustomization) {
		return act, true
	}
	bound := startDeadline + unwatched
	if op.FreezeToken != "" {
		bound += s.Seen.Kustomization.GetTimeout() // the holder that follows it waits for its health checks
	}
	if act.Recheck = bound - s.Since(resumedAt(op)); act.Recheck <= 0 {
		act.Verb, act.Token, act.Recheck = hold.Suspend, s.FreshToken, 0
	}
	return act, true
}

// refuse says why the Kustomization is not held. If another manager applies spec.suspend, an Event says it once.
func (s State) refuse(refusal hold.Refusal) hold.Action {
	act := s.ReportRefusal(refusal)
	c := status.Get(s.Trigger.Status.Conditions, v1alpha1.ConditionConfigured)
	if refusal.Reason == v1alpha1.ReasonSuspendOwnedElsewhere && (c == nil || c.Reason != string(refusal.Reason)) {
		act.Event = hold.Warn(refusal.Reason, "%s", refusal.Message)
	}
	if s.HeldByThis() && ownership.Note(s.Seen.Kustomization) != "" { // the holder neither deploys nor pauses now; its next suspend brings the note back
		act.Verb = RemoveNote
	}
	return act
}
