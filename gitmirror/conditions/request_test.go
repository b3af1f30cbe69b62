package conditions

import (
	"strings"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/internal/status"
)

// requested is a CommitRequest of alice that its GitTarget admits; each row changes one thing.
func requested(change ...func(*RequestSeen)) RequestSeen {
	s := RequestSeen{
		Now: noon,
		Request: &v1alpha1.CommitRequest{
			ObjectMeta: metav1.ObjectMeta{Namespace: "team-a", Name: "sale", Generation: 1, CreationTimestamp: metav1.NewTime(noon)},
			Spec: v1alpha1.CommitRequestSpec{
				GitTargetRef: v1alpha1.GitTargetReference{Name: "fleet"}, Window: v1alpha1.SaveWindow{AttachTimeout: &metav1.Duration{Duration: 5 * time.Second}},
			},
		},
		Labels: map[string]string{"team": "a"},
		Target: &v1alpha1.GitTarget{ObjectMeta: metav1.ObjectMeta{Namespace: "team-a", Name: "fleet", UID: "t1"}, Spec: v1alpha1.GitTargetSpec{Branch: "main"}},
		Author: "alice", Audited: true, Mirrored: true,
	}
	for _, f := range change {
		f(&s)
	}
	return s
}

// claimed makes the author settled, so that the branch worker has the request.
func claimed(s *RequestSeen) {
	s.Request.Status = v1alpha1.CommitRequestStatus{Author: "alice", GitTargetUID: "t1"}
}

// ended gives the request its result.
func ended(r v1alpha1.Reason, text string) func(*RequestSeen) {
	return func(s *RequestSeen) {
		claimed(s)
		if s.Result, s.Text = r, text; r == v1alpha1.ReasonCommitted {
			s.Commit = "c1"
		}
	}
}

func later(s *RequestSeen) { s.Now = noon.Add(6 * time.Second) }

func TestACommitRequestSaysHowFarItIs(t *testing.T) {
	protected := func(s *RequestSeen) {
		s.Phase = v1alpha1.ReasonWaitingForPush
		s.Target.Status.Conditions = conds(v1alpha1.ConditionPushed, metav1.ConditionFalse, v1alpha1.ReasonPushFailed, "the branch is protected")
	}
	grant := func(team string) func(*RequestSeen) {
		return func(s *RequestSeen) {
			s.Request.Namespace = "team-b"
			s.Target.Spec.AllowedCommitRequests = &v1alpha1.AccessFrom{NamespaceSelectors: []v1alpha1.NamespaceSelector{{MatchLabels: map[string]string{"team": team}}}}
		}
	}
	for _, row := range []struct {
		says   string
		seen   RequestSeen
		ready  metav1.ConditionStatus
		reason v1alpha1.Reason
		names  string // the message must hold it
	}{
		{"its GitTarget does not come", requested(later, func(s *RequestSeen) { s.Target = nil }), "False", v1alpha1.ReasonGitTargetNotFound, "spec.gitTargetRef"},
		{"another namespace needs a grant", requested(func(s *RequestSeen) { s.Request.Namespace = "team-b" }), "False", v1alpha1.ReasonNotAllowed, "spec.allowedCommitRequests"},
		{"another namespace has a grant", requested(grant("a")), "Unknown", v1alpha1.ReasonSaving, ""},
		{"the grant is for others", requested(grant("c")), "False", v1alpha1.ReasonNotAllowed, "team-b"},
		{"the audit event does not come", requested(func(s *RequestSeen) { s.Author = "" }), "True", v1alpha1.ReasonAuthorUnresolved, "create it again"},
		{"the cluster sends no audit events", requested(func(s *RequestSeen) { s.Author, s.Audited = "", false }), "Unknown", v1alpha1.ReasonSaving, ""},
		{"its GitTarget is not mirrored", requested(claimed, later, func(s *RequestSeen) { s.Mirrored = false }), "False", v1alpha1.ReasonFinalizeFailed, "its status says why"},
		{"its GitTarget was replaced by one without the grant", requested(claimed, grant("c"), func(s *RequestSeen) { s.Target.UID = "t2" }), "False", v1alpha1.ReasonNotAllowed, "team-b"},
		{"a grant that ends later does not stop it", requested(claimed, grant("c")), "Unknown", v1alpha1.ReasonSaving, ""},
		{"its GitTarget is not mirrored yet after a start", requested(claimed, later, func(s *RequestSeen) { s.Mirrored, s.Start = false, noon }), "Unknown", v1alpha1.ReasonWaitingForWorker, "fleet"},
		{"it collects", requested(claimed, func(s *RequestSeen) { s.Phase = v1alpha1.ReasonCollectingWindow }), "Unknown", v1alpha1.ReasonCollectingWindow, "collecting"},
		{"the push does not succeed", requested(claimed, func(s *RequestSeen) {
			s.Phase = v1alpha1.ReasonWaitingForPush
			s.Target.Status.Conditions = conds(v1alpha1.ConditionPushed, metav1.ConditionFalse, v1alpha1.ReasonUnreachable, "git.example does not answer")
		}), "Unknown", v1alpha1.ReasonWaitingForPush, "git.example does not answer"},
		{"a failure from before the request may be over", requested(claimed, protected), "Unknown", v1alpha1.ReasonWaitingForPush, "is being pushed"},
		{"a failure since the request is told", requested(claimed, protected, func(s *RequestSeen) { s.Text = "no" }), "Unknown", v1alpha1.ReasonWaitingForPush, "protected"},
		{"it is committed", requested(ended(v1alpha1.ReasonCommitted, "")), "True", v1alpha1.ReasonCommitted, "main has the commit"},
		{"a part of it is committed", requested(ended(v1alpha1.ReasonCommitted, "1 edits cannot be written")), "True", v1alpha1.ReasonCommitted, "but 1 edits cannot be written"},
		{"there was no edit", requested(ended(v1alpha1.ReasonNoWindow, "there was no edit to commit")), "True", v1alpha1.ReasonNoWindow, "no edit"},
		{"an earlier one is not over", requested(ended(v1alpha1.ReasonSaveInProgress, "an earlier save")), "False", v1alpha1.ReasonSaveInProgress, "earlier"},
	} {
		t.Run(row.says, func(t *testing.T) {
			st, _ := Request(row.seen)
			ready := status.Get(st.Conditions, v1alpha1.ConditionReady)
			if ready.Status != row.ready || ready.Reason != string(row.reason) || !strings.Contains(ready.Message, row.names) {
				t.Errorf("Ready is %+v", ready)
			}
			if Finished(st) != (row.ready != "Unknown") || status.IsTrue(st.Conditions, v1alpha1.ConditionStalled) != (row.ready == "False") {
				t.Errorf("the conditions are %+v", st.Conditions)
			}
			if pushed := status.IsTrue(st.Conditions, v1alpha1.ConditionPushed); pushed != (st.Commit != "") {
				t.Errorf("Pushed is %t with the commit %q", pushed, st.Commit)
			}
		})
	}
}

func TestAnAuthorIsSettledOnceAndOnlyIfTheRequestIsAdmitted(t *testing.T) {
	st, _ := Request(requested())
	if !Claimed(st) || st.Author != "alice" || st.GitTargetUID != "t1" {
		t.Errorf("the status is %+v", st)
	}
	st, _ = Request(requested(claimed, func(s *RequestSeen) { s.Author = "bob" }))
	if st.Author != "alice" {
		t.Errorf("the author became %q", st.Author)
	}
	if st, _ = Request(requested(func(s *RequestSeen) { s.Author, s.Awaited = "", true })); Claimed(st) {
		t.Errorf("the status is %+v", st)
	}
}

func TestARequestThatCatchesUpSaysWhenItsCommitIsApplied(t *testing.T) {
	done := metav1.NewTime(noon.Add(time.Minute))
	for _, row := range []struct {
		says string
		op   *v1alpha1.Operation
		want metav1.ConditionStatus
	}{
		{"nothing was applied", nil, "Unknown"},
		{"an apply from before", &v1alpha1.Operation{Commit: "c0", Phase: v1alpha1.OperationSucceeded, RequestedAt: metav1.NewTime(noon.Add(-time.Minute)), FinishedAt: &done}, "Unknown"},
		{"its apply runs", &v1alpha1.Operation{Commit: "c1", Phase: v1alpha1.OperationRunning}, "Unknown"},
		{"its commit is applied", &v1alpha1.Operation{Commit: "c1", Phase: v1alpha1.OperationSucceeded, FinishedAt: &done}, "True"},
		{"a newer commit is applied", &v1alpha1.Operation{Commit: "c2", Phase: v1alpha1.OperationSucceeded, RequestedAt: done, FinishedAt: &done}, "True"},
		{"the apply failed", &v1alpha1.Operation{Commit: "c1", Phase: v1alpha1.OperationFailed, FinishedAt: &done, Message: "no"}, "False"},
	} {
		t.Run(row.says, func(t *testing.T) {
			s := requested(ended(v1alpha1.ReasonCommitted, ""), func(s *RequestSeen) { s.Request.Spec.CatchUp = v1alpha1.CatchUpAfterPush })
			s.Trigger = &v1alpha1.FluxTrigger{Status: v1alpha1.TriggerStatus{Operation: row.op}}
			st, _ := Request(s)
			s.Request.Status = st
			if got := status.Get(st.Conditions, v1alpha1.ConditionApplied).Status; got != row.want || AwaitsApply(s.Request) != (got == "Unknown") {
				t.Errorf("Applied is %s", got)
			}
		})
	}
}

func TestTheEndOfDriftDoesNotAnswerARequestForAnApply(t *testing.T) {
	for reason, want := range map[v1alpha1.ApplyReason]metav1.ConditionStatus{v1alpha1.ApplyPublish: "True", v1alpha1.ApplyDrift: "Unknown"} {
		s := requested(ended(v1alpha1.ReasonCommitted, ""), func(s *RequestSeen) { s.Request.Spec.CatchUp = v1alpha1.CatchUpAfterPush })
		s.Trigger = &v1alpha1.ArgoCDTrigger{}
		s.Trigger.Reported().Request = &v1alpha1.ApplyRequest{ID: "r1", Commit: "c1", Reason: reason}
		s.Trigger.Reported().LastHandledRequest = &v1alpha1.HandledRequest{ID: "r1", Outcome: v1alpha1.OutcomeCurrent}
		st, _ := Request(s)
		if got := status.Get(st.Conditions, v1alpha1.ConditionApplied).Status; got != want {
			t.Errorf("after a request for %s, Applied is %s", reason, got)
		}
	}
}

func TestARequestDoesNotWaitForTheEndOfASyncWindow(t *testing.T) {
	s := requested(ended(v1alpha1.ReasonCommitted, ""), func(s *RequestSeen) { s.Request.Spec.CatchUp = v1alpha1.CatchUpAfterPush })
	s.Trigger = &v1alpha1.ArgoCDTrigger{}
	status.Set(&s.Trigger.Reported().Conditions, v1alpha1.ConditionHeld, metav1.ConditionTrue, v1alpha1.ReasonBlockedByWindow, 0, noon, "a freeze")
	st, _ := Request(s)
	if got := status.Get(st.Conditions, v1alpha1.ConditionApplied); got.Status != metav1.ConditionFalse || got.Message != "a freeze" {
		t.Errorf("Applied is %+v", got)
	}
}

func TestACommitRequestNamesARefusedEditOfItsAuthor(t *testing.T) {
	refused := func(author string, ago time.Duration) RequestSeen {
		return requested(ended(v1alpha1.ReasonNoWindow, "no edit"), func(s *RequestSeen) {
			s.Target.Status.Refused = []v1alpha1.RefusedEdit{{Author: author, At: metav1.NewTime(noon.Add(-ago))}}
		})
	}
	for _, row := range []struct {
		says  string
		seen  RequestSeen
		named bool
	}{
		{"in its commit window", requested(ended(v1alpha1.ReasonCommitted, "1 of the edits cannot be written")), true},
		{"shortly before", refused("alice", time.Minute), true},
		{"but no old one", refused("alice", time.Hour), false},
		{"and none of another user", refused("bob", time.Minute), false},
	} {
		st, _ := Request(row.seen)
		if c := status.Get(st.Conditions, v1alpha1.ConditionEditsAccepted); (c != nil && c.Status == metav1.ConditionFalse) != row.named {
			t.Errorf("%s: %+v", row.says, c)
		}
	}
}
