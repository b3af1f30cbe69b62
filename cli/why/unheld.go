package why

import (
	"fmt"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/internal/capture"
	"github.com/holdfast-gitops/holdfast/internal/object/tracking"
	"github.com/holdfast-gitops/holdfast/internal/status"
	"github.com/holdfast-gitops/holdfast/internal/status/editstate"
)

// PlacedBy returns the applier that the marks of the live object name. Its name is empty if there is none. The marks of Argo CD
// lack the namespace of an Application beside the controller, so that may be empty too.
func (q Question) PlacedBy() (applier v1alpha1.ApplierReference) {
	if q.Live == nil {
		return applier
	}
	switch marks := tracking.Of(q.Live); {
	case marks.Kustomization.Name != "":
		applier.Kind, applier.NamespacedReference = "Kustomization", marks.Kustomization
	case marks.Application != "":
		applier.Kind, applier.NamespacedReference = "Application", marks.Application.Reference("")
	}
	return applier
}

// placerName returns the kind and the name of the applier that has placed the live object, with its namespace if that is known.
func (q Question) placerName() string {
	applier := q.PlacedBy()
	if applier.Namespace == "" {
		return applier.Kind + " " + applier.Name
	}
	return applier.String()
}

// LacksMirror reports whether an applier has placed the object, and none of the GitTargets is for that applier or knows the object.
func (q Question) LacksMirror(a Answer, mirrors []Mirror) bool {
	for _, f := range a.Findings {
		if f.known() {
			return false
		}
	}
	for _, m := range mirrors {
		ofUnknownApplier := m.Target.Spec.ApplyTriggerRef != nil && m.Trigger == nil
		if q.Live == nil || ofUnknownApplier || capture.NamesApplier(q.Live, m.applier()) {
			return false
		}
	}
	return q.PlacedBy().Name != ""
}

// Unheld answers for an object of an applier that no trigger holds. cause is why, with the remedy.
func (q Question) Unheld(applier v1alpha1.ApplierReference, cause, remedy string) Answer {
	reason := &Reason{Code: NotHeld, Message: fmt.Sprintf("%s applies it, and is not held: %s", applier, cause), Remedy: remedy}
	return Answer{q.Object, []Finding{{State: editstate.NotMirrored, Reason: reason}}}
}

// UnheldForEditor answers a user who may read neither the applier nor all GitTargets. holdfast adopt lets each editor of a namespace
// read the GitTargets of its held appliers, so a missing right suggests that the applier is not held.
func (q Question) UnheldForEditor() Answer {
	reason := NotHeld.because(q.placerName() + " applies it, and no GitTarget that you may read is for it. " +
		"So it is probably not held: Git does not get an edit, and the next apply undoes it")
	return Answer{q.Object, []Finding{{State: editstate.NotMirrored, Reason: reason}}}
}

// notHeld returns a note if a trigger does not hold its applier, or nil.
func notHeld(trigger v1alpha1.Trigger) *Reason {
	conditions := trigger.Reported().Conditions
	configured := status.Get(conditions, v1alpha1.ConditionConfigured)
	if configured == nil || configured.Status == metav1.ConditionTrue || status.IsTrue(conditions, v1alpha1.ConditionHeld) {
		return nil
	}
	return &Reason{Code: NotHeld, Message: fmt.Sprintf("%s is not held: %s", trigger.Applier(), configured.Message)}
}
