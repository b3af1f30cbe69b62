package conditions

import (
	"cmp"
	"fmt"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/internal/binding"
	"github.com/holdfast-gitops/holdfast/internal/status"
)

// Left returns a fault if a held applier has left the repository, the branch or the folder of a GitTarget. The fault lasts until the
// GitTarget binds its trigger again. So it outlasts a hand-back, which must not send the waiting edits to the old place.
func Left(s TargetSeen) Fault {
	if s.Target.Spec.ApplyTriggerRef == nil {
		return Fault{}
	}
	var before Fault
	if HasLeft(s.Target) {
		before = Fault{Reason: v1alpha1.ReasonSourceMismatch, Message: status.Get(s.Target.Status.Conditions, v1alpha1.ConditionPushed).Message}
	}
	if s.Trigger == nil {
		return before
	}
	verdict := Binds(s.Trigger, s.Target, s.Provider, binding.Providers{Mirrored: s.KubeProvider, Applier: s.ApplierIn})
	if verdict.Bound {
		return Fault{}
	}
	// The status has a source only while some GitTarget binds the trigger. Otherwise the holder's refusal has the cause.
	configured := cmp.Or(status.Get(s.Trigger.Reported().Conditions, v1alpha1.ConditionConfigured), &metav1.Condition{})
	refusal := v1alpha1.Reason(configured.Reason)
	switch {
	case s.Trigger.Reported().AtRest == nil:
		return before
	case verdict.Reason == v1alpha1.ReasonSourceMismatch:
		return leftBecause(s, verdict.Message)
	case refusal == v1alpha1.ReasonSourceMismatch, refusal == v1alpha1.ReasonUnsupportedSource:
		return leftBecause(s, configured.Message)
	}
	return before
}

func leftBecause(s TargetSeen, cause string) Fault {
	return Fault{Reason: v1alpha1.ReasonSourceMismatch, Message: fmt.Sprintf(
		"edits wait, because %s no longer applies folder %s of branch %s in this repository: %s",
		s.Trigger.Applier(), s.Target.Spec.Path, s.Target.Spec.Branch, cause)}
}

// HasLeft reports whether the status of a GitTarget says that its applier has left it.
func HasLeft(t *v1alpha1.GitTarget) bool {
	pushed := status.Get(t.Status.Conditions, v1alpha1.ConditionPushed)
	return pushed != nil && pushed.Reason == string(v1alpha1.ReasonSourceMismatch)
}
