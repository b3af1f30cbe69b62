package apply

import (
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
)

func TestWhatIsNoCommitWaitsForASafeMomentToo(t *testing.T) {
	applied, waiting := askedFor(v1alpha1.OutcomeSucceeded, 0, noon), askedFor("", 0, noon)
	because := func(reason v1alpha1.ApplyReason) func(*Seen) { return func(s *Seen) { s.Due = reason } }
	failed := func(ago time.Duration, retry *metav1.Duration) func(*Seen) {
		return func(s *Seen) {
			askedFor(v1alpha1.OutcomeFailed, 1, noon.Add(-ago))(s)
			s.Memory.behindSince = noon.Add(-ago)
			s.Operation = &v1alpha1.Operation{RequestID: "r1", Phase: v1alpha1.OperationFailed, FinishedAt: &metav1.Time{Time: noon.Add(-ago)}, Retry: &v1alpha1.Retry{After: retry}}
		}
	}
	askedLate := func(ago time.Duration) func(*Seen) {
		return func(s *Seen) { s.Memory.askedLate, s.Request.RequestedAt.Time = true, noon.Add(-ago) }
	}
	hour := &metav1.Duration{Duration: time.Hour}
	for _, row := range []struct {
		says string
		seen Seen
		want Decision
	}{
		{"asks for a changed spec", due(applied, because(v1alpha1.ApplySpecChanged)), ask(v1alpha1.ApplySpecChanged)},
		{"not over an edit", due(applied, because(v1alpha1.ApplySpecChanged), editing), Decision{Wait: 4 * time.Minute}},
		{"asks for drift", due(applied, because(v1alpha1.ApplyDrift)), ask(v1alpha1.ApplyDrift)},
		{"not while edits cannot be pushed", due(applied, because(v1alpha1.ApplyDrift), func(s *Seen) { s.Branch.Stuck = true }), Decision{}},
		{"asks for a dependency", due(because(v1alpha1.ApplyDependency), func(s *Seen) { s.Memory.appliedAt = noon }), ask(v1alpha1.ApplyDependency)},
		{"which must get its own edits", due(because(v1alpha1.ApplyDependency)), ask(v1alpha1.ApplyPublish)},
		{"retries when the applier would", due(failed(time.Minute, hour)), Decision{Wait: 59 * time.Minute}},
		{"then not over an edit", due(failed(time.Hour, hour), editing), Decision{Wait: 5 * time.Minute}},
		{"or never", due(failed(time.Hour, nil)), Decision{}},
		{"until the spec changes", due(failed(time.Second, nil), because(v1alpha1.ApplySpecChanged)), ask(v1alpha1.ApplySpecChanged)},
		{"a dependency has no growing pauses", due(askedFor(v1alpha1.OutcomeDeferred, 9, noon)), Decision{Wait: 15 * time.Second}},
		{"an edit takes a request back", due(waiting, editing), Decision{TakeBack: true}},
		{"also if it is pushed already", due(waiting, func(s *Seen) { s.Branch.EditedAt = noon }), Decision{TakeBack: true}},
		{"or if it could go unseen", due(waiting, func(s *Seen) { s.Branch.Blind = true }), Decision{TakeBack: true}},
		{"not one that has started", due(waiting, editing, func(s *Seen) { s.Started = true }), Decision{}},
		{"nor a late one", due(waiting, editing, askedLate(0)), Decision{Wait: time.Minute}},
		{"unless that waits for long", due(waiting, editing, askedLate(time.Minute)), Decision{TakeBack: true}},
		{"a commit of another team replaces no request", due(func(s *Seen) { s.Handled = nil }), Decision{}},
	} {
		if diff := cmp.Diff(row.want, Decide(row.seen)); diff != "" {
			t.Errorf("%s (-want +got):\n%s", row.says, diff)
		}
	}
}

func TestOnlyACommitThatTouchesTheApplierExtendsItsQuietPeriod(t *testing.T) {
	for _, same := range []bool{true, false} {
		s := due(func(s *Seen) { s.Branch.MovedAt = noon })
		s.Memory = s.Memory.Moved(s.Branch, func(_, _ string) bool { return same })
		if d := Decide(s); (d.Ask != nil) != same {
			t.Errorf("same: %t, and the decision is %+v", same, d)
		}
	}
}

func TestARequestThatWasTakenBackKeepsItsReason(t *testing.T) {
	s := due(func(s *Seen) { s.Branch.ForeignMoves = 1 })
	s.Memory, s.Request = s.Memory.Did(s, Decide(s)).Did(s, Decision{TakeBack: true}), nil
	if diff := cmp.Diff(ask(v1alpha1.ApplyForeignCommit), Decide(s)); diff != "" {
		t.Error(diff)
	}
}
