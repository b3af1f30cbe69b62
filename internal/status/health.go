package status

import (
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
)

// HolderMissing returns the condition that says why no holder is running for a trigger, whose other conditions are then out
// of date. It is nil if one is running or if nothing is known.
func HolderMissing(conds []metav1.Condition) *metav1.Condition {
	return Fault(conds, v1alpha1.ConditionHolderAvailable)
}

// Fault returns the first condition of these types that is False, and not only because gitmirror is still at work; or nil.
func Fault(conds []metav1.Condition, types ...v1alpha1.ConditionType) *metav1.Condition {
	for _, t := range types {
		c := Get(conds, t)
		if c != nil && c.Status == metav1.ConditionFalse && v1alpha1.Reason(c.Reason) != v1alpha1.ReasonProgressing {
			return c
		}
	}
	return nil
}
