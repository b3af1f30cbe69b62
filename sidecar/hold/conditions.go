package hold

import (
	"fmt"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
)

// claim is what one condition says.
type claim struct {
	status  metav1.ConditionStatus
	reason  v1alpha1.Reason
	message string
}

// configured says whether the trigger may hold the applier.
func (s State) configured(r Report) claim {
	refusal := s.Refusal()
	switch {
	case r.Forbidden != "":
		return claim{metav1.ConditionFalse, v1alpha1.ReasonForbidden, r.Forbidden}
	case s.Binding.HandedBack:
		return claim{metav1.ConditionUnknown, v1alpha1.ReasonReleased, s.Binding.Message}
	case s.unreferenced():
		return claim{metav1.ConditionUnknown, v1alpha1.ReasonNotReferenced, s.Binding.Message}
	case refusal == nil && s.Unfit != nil:
		message := s.Unfit.Message + ". Until then, no edit reaches Git"
		if !s.isStoppedOnPurpose() && !s.Applier.Pinned && !s.Trigger.Status.Hold.IsLocal() {
			message += fmt.Sprintf(", and the holder applies each push after %s", s.allowance())
		}
		return claim{metav1.ConditionFalse, s.Unfit.Reason, message}
	case refusal == nil:
		return claim{metav1.ConditionTrue, v1alpha1.ReasonSucceeded, s.Binding.Message}
	case refusal.Passing:
		return claim{metav1.ConditionUnknown, refusal.Reason, refusal.Message}
	case s.HeldByThis() && s.Applier.Suspend && s.Applier.Manager == "" && !s.Trigger.Status.Hold.IsLocal():
		return claim{metav1.ConditionFalse, refusal.Reason, refusal.Message + ". No push is applied until then, or until you hand it back: " + s.Trigger.HandBackCommand()}
	}
	return claim{metav1.ConditionFalse, refusal.Reason, refusal.Message}
}

// held says whether the applier is held. An operation counts as held, because the holder controls it.
func (s State) held(r Report) claim {
	name, op := s.Applier.Name, r.following()
	switch {
	case s.Leaving() && (s.Adopted() || s.Marked()):
		return claim{metav1.ConditionFalse, v1alpha1.ReasonReleasing, name + " is being handed back"}
	case s.unreferenced():
		return claim{metav1.ConditionFalse, v1alpha1.ReasonNotReferenced, s.Binding.Message}
	case op != nil && op.Origin == v1alpha1.OriginExternal:
		return claim{metav1.ConditionFalse, v1alpha1.ReasonSuspending, op.Message + s.delays(*op)}
	case op != nil:
		return claim{metav1.ConditionTrue, v1alpha1.ReasonApplying, sentence(*op) + s.delays(*op)}
	case s.Refusal() != nil:
		return claim{metav1.ConditionFalse, v1alpha1.ReasonNotConfigured, s.left()}
	case s.Applier.Hold != Held && s.Applier.Awaits != "":
		return claim{metav1.ConditionFalse, v1alpha1.ReasonSuspending, "the hold on " + name + " waits for " + s.Applier.Awaits}
	case s.Applier.Hold != Held:
		return claim{metav1.ConditionFalse, v1alpha1.ReasonSuspending, "waiting until its controller has handled the hold on " + name}
	case s.Trigger.Suspend: // Ready stays True, as it does for suspended objects of Flux, so that no health check fails
		return claim{metav1.ConditionTrue, v1alpha1.ReasonTriggerSuspended, s.Trigger.pauseMessage()}
	case s.Applier.Blocked != "":
		return claim{metav1.ConditionTrue, v1alpha1.ReasonBlockedByWindow, s.Applier.Blocked}
	case s.Applier.Paused != "":
		return claim{metav1.ConditionTrue, v1alpha1.ReasonSourceSuspended, "drift is not corrected, and " + s.Applier.Paused}
	}
	return claim{metav1.ConditionTrue, s.Applier.Rest, fmt.Sprintf("%s is %s and applies nothing on its own", name, s.Applier.Halted)}
}

// delays returns the end of a message about op. It is empty unless the next apply waits behind a health check or a hook.
func (s State) delays(op v1alpha1.Operation) string {
	next := s.WaitsBehind(op)
	if next == "" || s.Applier.Awaits == "" {
		return ""
	}
	return "; " + next + " waits for " + s.Applier.Awaits
}

// left says how the applier is while the trigger may not hold it.
func (s State) left() string {
	a := s.Applier
	switch {
	case a.UID == "":
		return "nothing is held"
	case !s.HeldByThis():
		return a.Name + " is not changed"
	case !a.Suspend:
		return a.Name + " was held before, and applies on its own now"
	case a.Manager != "":
		return fmt.Sprintf("%s is left %s, because field manager %s decides that", a.Name, a.Halted, a.Manager)
	}
	return fmt.Sprintf("%s is left %s and applies nothing; correct what Configured says, or delete this trigger to hand it back. "+
		"If a HoldPolicy or Git has the trigger, hand it back with holdfast release", a.Name, a.Halted)
}

// progress says what the holder waits for. It is empty if a user must act, or if there is nothing to do.
func (s State) progress(r Report, configured, held claim) string {
	switch {
	case r.Progress != "":
		return r.Progress
	case held.reason == v1alpha1.ReasonReleasing, held.reason == v1alpha1.ReasonApplying, held.reason == v1alpha1.ReasonSuspending:
		return held.message
	case held.reason == v1alpha1.ReasonNotConfigured && configured.status == metav1.ConditionUnknown:
		return configured.message
	}
	return ""
}

// ready sums up the other conditions. A trigger that no GitTarget names is Ready: a health check for it must not block the
// apply that would create the GitTarget.
func (s State) ready(r Report, configured, held claim) claim {
	last, op := r.lastFinished(), r.following()
	due, _ := s.due(r)
	unapplied := s.unapplied(r, held)
	switch {
	case configured.reason == v1alpha1.ReasonNotReferenced, configured.reason == v1alpha1.ReasonReleased:
		return claim{metav1.ConditionTrue, configured.reason, configured.message}
	case configured.status != metav1.ConditionTrue:
		return configured
	case op != nil && op.Phase == v1alpha1.OperationUnresolved:
		return claim{metav1.ConditionFalse, v1alpha1.ReasonOperationUnresolved, sentence(*op)}
	case held.status != metav1.ConditionTrue:
		return held
	case s.Gated() && r.Plan != nil && r.Plan.Verdict == v1alpha1.PlanBlocked:
		return claim{metav1.ConditionFalse, v1alpha1.ReasonApplyBlocked, s.Explain(r.Plan)}
	case unapplied != nil:
		return *unapplied
	case last != nil && last.Phase == v1alpha1.OperationFailed:
		return claim{metav1.ConditionFalse, v1alpha1.ReasonApplyFailed, sentence(*last)}
	case due == v1alpha1.ApplySpecChanged && s.Trigger.Suspend:
		message := fmt.Sprintf("the spec of %s, or something that it refers to, has changed. The apply waits, because %s", s.Applier.Name, s.Trigger.pauseMessage())
		return claim{metav1.ConditionFalse, v1alpha1.ReasonSpecNotApplied, message}
	case due == v1alpha1.ApplySpecChanged:
		return claim{metav1.ConditionFalse, v1alpha1.ReasonSpecNotApplied, fmt.Sprintf(
			"the spec of %s, or something that it refers to, has changed, and is applied once the app's edits are in Git. To apply it now: %s", s.Applier.Name, s.Trigger.ApplyCommand())}
	}
	return claim{metav1.ConditionTrue, v1alpha1.ReasonSucceeded, s.Applier.Name + " is held"}
}

// sentence says how an operation is, and names its commit. An operation that another client began has none.
func sentence(op v1alpha1.Operation) string {
	if op.Commit == "" {
		return op.Message
	}
	return "commit " + op.Commit + ": " + op.Message
}
