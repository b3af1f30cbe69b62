package argocd

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/internal/argocd"
	"github.com/holdfast-gitops/holdfast/internal/status"
)

func TestRetriesFollowTheApplication(t *testing.T) {
	for name, row := range map[string]struct {
		retry   *argocd.Retry
		message string
		seconds []int
	}{
		"by default":        {nil, "", []int{5, 10, 20, 40, 80}},
		"with a limit of 0": {&argocd.Retry{}, "", nil},
		"without a limit":   {&argocd.Retry{Limit: -1, Backoff: argocd.Backoff{Duration: "10", Factor: 3, MaxDuration: "1m"}}, "", []int{10, 30, 60, 60, 60, 60, 60}},
		"after Terminate":   {nil, "Operation terminated", nil},
	} {
		var history []v1alpha1.Operation
		var got []int
		for range 7 {
			s := seen(automates(new(false)), operating(true), sync("holdfast-t1", argocd.Failed, row.message))
			s.Application.Spec.SyncPolicy.Retry, s.Trigger.Status.History = row.retry, history
			if history = Decide(s).Status.History; history[0].Retry.After == nil {
				break
			}
			got = append(got, int(history[0].Retry.After.Seconds()))
		}
		if !slices.Equal(got, row.seconds) {
			t.Errorf("%s: pauses of %v seconds, want %v", name, got, row.seconds)
		}
	}
}

func TestSelfHealBacksOff(t *testing.T) {
	s := seen(automates(new(false)), unchanged, compared(commit, kept, pruned))
	s.Trigger.Spec.DriftCorrection, s.Trigger.Status.Request = v1alpha1.DriftCorrectionEnabled, nil
	last := s.Trigger.Status.Operation
	last.Reason, last.Repeats, last.FinishedAt = v1alpha1.ApplyDrift, 2, new(status.Moment(now))
	if a := Decide(s); a.Status.Due != "" || a.Recheck != 0 {
		t.Errorf("without selfHeal: %q after %s", a.Status.Due, a.Recheck)
	}
	s.Application.Spec.SyncPolicy.Automated.SelfHeal = true
	if a := Decide(s); a.Status.Due != "" || a.Recheck != 18*time.Second {
		t.Errorf("after the third correction: %q after %s", a.Status.Due, a.Recheck)
	}
	later(18 * time.Second)(&s)
	if due := Decide(s).Status.Due; due != v1alpha1.ApplyDrift {
		t.Errorf("then: %q", due)
	}
}

func TestSelfHealGoesOnAfterAUsersSyncUnlessThatIsARollback(t *testing.T) {
	synced := strings.Repeat("5", 40)
	for name, row := range map[string]struct {
		asked, sameAs string
		want          v1alpha1.ApplyReason
	}{
		"the newest commit": {synced, "", v1alpha1.ApplyDrift},
		"the same files":    {commit, synced, v1alpha1.ApplyDrift},
		"a rollback":        {commit, "", ""},
	} {
		s := seen(automates(new(false)), unchanged, compared(commit, kept, pruned))
		s.Trigger.Spec.DriftCorrection, s.Application.Spec.SyncPolicy.Automated.SelfHeal = v1alpha1.DriftCorrectionEnabled, true
		st := &s.Trigger.Status
		st.Operation.Origin, st.Operation.AppliedRevision = v1alpha1.OriginExternal, synced
		st.Request.Commit, st.Request.SameAs = row.asked, row.sameAs
		st.LastHandledRequest = &v1alpha1.HandledRequest{ID: st.Request.ID, Outcome: v1alpha1.OutcomeSucceeded}
		if due := Decide(s).Status.Due; due != row.want {
			t.Errorf("%s: %q, want %q", name, due, row.want)
		}
		st.Request.Reason, st.LastHandledRequest = v1alpha1.ApplyDrift, nil
		if op := Decide(s).Status.Operation; (op.Origin == v1alpha1.OriginExternal) != (row.want == "") {
			t.Errorf("%s, with a request from the time of that sync: %+v", name, op)
		}
	}
}
