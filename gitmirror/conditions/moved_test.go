package conditions

import (
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/internal/status"
)

func TestEditsWaitOnceAHeldApplierHasLeft(t *testing.T) {
	type change = func(*TargetSeen)
	held := func(s *TargetSeen) { s.Trigger.Reported().AtRest = &v1alpha1.Rest{} }
	refused := func(r v1alpha1.Reason) change {
		return func(s *TargetSeen) {
			s.Trigger.Reported().Conditions = conds(v1alpha1.ConditionConfigured, metav1.ConditionFalse, r, "")
		}
	}
	applies := func(branch, folder string) change {
		return func(s *TargetSeen) {
			s.Trigger.Reported().Source = &v1alpha1.TriggerSource{URL: s.Provider.Spec.URL, Branch: branch, Path: folder}
		}
	}
	hadLeft := func(s *TargetSeen) {
		s.Target.Status.Conditions = conds(v1alpha1.ConditionPushed, metav1.ConditionFalse, v1alpha1.ReasonSourceMismatch, "")
	}
	for _, row := range []struct {
		rule string
		seen TargetSeen
		want bool
	}{
		{"it applies the folder", working(held, applies("main", "apps")), false},
		{"no GitTarget writes what it applies", working(held, refused(v1alpha1.ReasonSourceMismatch)), true},
		{"it is pinned to a tag", working(held, refused(v1alpha1.ReasonUnsupportedSource)), true},
		{"a successor writes its new branch", working(held, applies("next", "apps")), true},
		{"a successor writes its new folder", working(held, applies("main", "shop")), true},
		{"its successor lacks a GitProvider", working(held, refused(v1alpha1.ReasonNotBound)), true},
		{"its own missing GitProvider is no move", working(held, refused(v1alpha1.ReasonNotBound), func(s *TargetSeen) { s.Provider = nil }), false},
		{"it was never held", working(refused(v1alpha1.ReasonSourceMismatch)), false},
		{"another refusal is no move", working(held, refused(v1alpha1.ReasonForbidden)), false},
		{"a hand-back does not end the wait", working(hadLeft, func(s *TargetSeen) { s.Trigger = nil }), true},
		{"its return ends the wait", working(hadLeft, held, applies("main", "apps")), false},
		{"a GitTarget without a trigger writes again", working(hadLeft, func(s *TargetSeen) { s.Target.Spec.ApplyTriggerRef = nil }), false},
	} {
		if got := !SourceMismatch(row.seen).None(); got != row.want {
			t.Errorf("%s: the edits wait: %t", row.rule, got)
		}
	}
}

func TestAnApplyOfAnotherBranchDoesNotCountForASave(t *testing.T) {
	s := RequestSeen{Now: noon, Target: working().Target, Request: &v1alpha1.CommitRequest{}}
	s.Request.Spec.CatchUp = v1alpha1.CatchUpAfterPush
	s.Target.Status.Conditions = conds(v1alpha1.ConditionPushed, metav1.ConditionFalse, v1alpha1.ReasonSourceMismatch, "")
	s.Trigger = &v1alpha1.FluxTrigger{Status: v1alpha1.TriggerStatus{Operation: &v1alpha1.Operation{
		Commit: "other", Phase: v1alpha1.OperationSucceeded, RequestedAt: metav1.NewTime(noon), FinishedAt: new(metav1.NewTime(noon)),
	}}}
	got := status.Get(s.applied(v1alpha1.CommitRequestStatus{Commit: "c1"}), v1alpha1.ConditionApplied)
	if got.Status != metav1.ConditionFalse || got.Reason != string(v1alpha1.ReasonSourceMismatch) {
		t.Errorf("Applied is %+v", got)
	}
}
