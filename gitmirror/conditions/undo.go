package conditions

import (
	"fmt"
	"slices"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/internal/object"
	"github.com/holdfast-gitops/holdfast/internal/status"
	"github.com/holdfast-gitops/holdfast/internal/status/presence"
)

// undoAskedWithin is how long after an undo gitmirror has asked for its apply, unless something holds that back.
const undoAskedWithin = 3 * time.Second

// awaited returns what a finished request waits for while its result is not applied.
func (s RequestSeen) awaited(st v1alpha1.CommitRequestStatus) Fault {
	if st.Undo != nil && s.Target != nil && s.Now.Sub(EndedAt(st)) >= undoAskedWithin {
		if reason, cause := s.undoObstacle(st.Undo); cause != "" {
			return Fault{Reason: reason, Message: "the apply must wait, so set the value with kubectl if it is urgent: " + cause, Unknown: true}
		}
	}
	return Fault{Reason: v1alpha1.ReasonApplying, Message: "waiting for the apply", Unknown: true}
}

// undoObstacle returns what holds the apply of an undo back. cause is "" if an apply is under way, or no cause is known.
func (s RequestSeen) undoObstacle(plan *v1alpha1.UndoPlan) (_ v1alpha1.Reason, cause string) {
	trigger := s.Trigger.Reported()
	held, ready := status.Get(trigger.Conditions, v1alpha1.ConditionHeld), status.Get(trigger.Conditions, v1alpha1.ConditionReady)
	paused := []v1alpha1.Reason{v1alpha1.ReasonTriggerSuspended, v1alpha1.ReasonSourceSuspended}
	asked := trigger.Request != nil && (trigger.LastHandledRequest == nil || trigger.LastHandledRequest.ID != trigger.Request.ID)
	switch {
	case held != nil && (held.Status == metav1.ConditionFalse || slices.Contains(paused, v1alpha1.Reason(held.Reason))):
		return v1alpha1.Reason(held.Reason), held.Message
	case status.BehindRun(trigger.Conditions) != "":
		return v1alpha1.ReasonProgressing, status.BehindRun(trigger.Conditions)
	case asked, trigger.Operation != nil && trigger.Operation.FinishedAt == nil:
		return "", ""
	}
	pushed := status.Get(s.Target.Status.Conditions, v1alpha1.ConditionPushed)
	for _, edit := range s.Target.Status.Waiting {
		undone := slices.ContainsFunc(plan.Objects, func(o v1alpha1.UndoneObject) bool { return o.Object == edit.Object })
		if !undone && pushed != nil && pushed.Status == metav1.ConditionFalse && pushed.Reason != string(v1alpha1.ReasonProgressing) {
			return v1alpha1.Reason(pushed.Reason), fmt.Sprintf("it would undo an edit of %s that cannot be pushed: %s", object.Referred(edit.Object), pushed.Message)
		}
	}
	if ready != nil && ready.Status == metav1.ConditionFalse && presence.Absence(trigger) == nil {
		return v1alpha1.Reason(ready.Reason), ready.Message
	}
	return "", ""
}
