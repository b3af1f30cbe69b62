package gitops

import (
	"testing"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
)

func TestAnApprovalEndsWhenTheTipDoesNotNeedIt(t *testing.T) {
	for _, c := range []struct {
		name    string
		reason  v1alpha1.Reason
		verdict v1alpha1.PlanVerdict // "": the run made no plan
		ends    bool
	}{
		{"the approved commit is applied", v1alpha1.ReasonSucceeded, v1alpha1.PlanApproved, true},
		{"a revert is applied", v1alpha1.ReasonSucceeded, v1alpha1.PlanAllowed, true},
		{"the branch is back at the applied commit", v1alpha1.ReasonSucceeded, "", true},
		{"a revert waits for a person", v1alpha1.ReasonNotAutomated, v1alpha1.PlanAllowed, true},
		{"a revert is not healthy", v1alpha1.ReasonUnhealthy, v1alpha1.PlanAllowed, true},
		{"the approved commit waits for a person", v1alpha1.ReasonNotAutomated, v1alpha1.PlanApproved, false},
		{"the approved commit needs another try", v1alpha1.ReasonApplyFailed, v1alpha1.PlanApproved, false},
		{"a later commit is blocked", v1alpha1.ReasonApplyBlocked, v1alpha1.PlanBlocked, false},
		{"the tip is not known", v1alpha1.ReasonFetchFailed, "", false},
	} {
		result := Result{Reason: c.reason}
		if c.verdict != "" {
			result.Plan = &v1alpha1.Plan{PlanRecord: v1alpha1.PlanRecord{Verdict: c.verdict}}
		}
		if got := result.endsApproval(); got != c.ends {
			t.Errorf("%s: the approval ends: %t, want %t", c.name, got, c.ends)
		}
	}
}
