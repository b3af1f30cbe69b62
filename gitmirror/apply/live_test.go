package apply

import (
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
)

// live has a tip that differs from the last run only by live edits.
func live(s *Seen) { s.LiveSince, s.Memory.touchedAt = old, noon.Add(-40*time.Second) }

// skipped has that tip answered without a run.
func skipped(s *Seen) {
	live(s)
	askedFor(v1alpha1.OutcomeCurrent, 0, noon)(s)
	s.Request.NoRun = true
}

func noRun(reason v1alpha1.ApplyReason) Decision {
	d := ask(reason)
	d.Ask.NoRun, d.Ask.EditedSince = true, old
	return d
}

func TestWhenLiveEditsGetARun(t *testing.T) {
	pushElsewhere := func(s *Seen) { s.Branch.ForeignMoves = 1 }
	driftEnded := func(s *Seen) { s.Request.NoRun, s.Request.Reason = false, v1alpha1.ApplyDrift }
	failedBefore := func(s *Seen) {
		retry := &v1alpha1.Retry{After: &metav1.Duration{Duration: time.Hour}}
		s.Operation = &v1alpha1.Operation{Phase: v1alpha1.OperationFailed, Commit: old, Retry: retry, FinishedAt: &metav1.Time{Time: noon}}
	}
	for _, row := range []struct {
		says string
		seen Seen
		want Decision
	}{
		{"not for their commit, which waits for no quiet", due(live, editing), noRun(v1alpha1.ApplyPublish)},
		{"nor after a failed run", due(live, failedBefore), noRun(v1alpha1.ApplyPublish)},
		{"but with its retry", due(skipped, failedBefore), Decision{Wait: time.Hour}},
		{"not after the answer", due(skipped), Decision{}},
		{"nor after a pause", due(skipped, func(s *Seen) { s.Handled.Outcome = v1alpha1.OutcomeRejected }), noRun(v1alpha1.ApplyCatchUp)},
		{"a further edit takes no such request back", due(skipped, editing, func(s *Seen) { s.Handled = nil }), Decision{}},
		{"with each push, as alone", due(live, pushElsewhere), ask(v1alpha1.ApplyForeignCommit)},
		{"unless the applier skips it", due(live, pushElsewhere, func(s *Seen) { s.RunIfTouched = true }), noRun(v1alpha1.ApplyForeignCommit)},
		{"at the interval", due(skipped, func(s *Seen) { s.Due = v1alpha1.ApplyDrift }), ask(v1alpha1.ApplyDrift)},
		{"for a dependent", due(skipped, func(s *Seen) { s.Due = v1alpha1.ApplyDependency }), ask(v1alpha1.ApplyDependency)},
		{"if a user waits for it", due(skipped, func(s *Seen) { s.Hurry = true }), ask(v1alpha1.ApplyPublish)},
		{"a user who waits outranks drift", due(skipped, func(s *Seen) { s.Hurry, s.Due = true, v1alpha1.ApplyDrift }), ask(v1alpha1.ApplyPublish)},
		{"drift that has ended is no answer to a user", due(skipped, driftEnded, func(s *Seen) { s.Hurry = true }), ask(v1alpha1.ApplyPublish)},
		{"for a repair", due(live, undone), ask(v1alpha1.ApplyRepair)},
		{"also after the answer", due(skipped, undone, func(s *Seen) { s.Owed = true }), ask(v1alpha1.ApplyRepair)},
		{"for a take-back", due(skipped, dropped), ask(v1alpha1.ApplyRefusal)},
	} {
		if diff := cmp.Diff(row.want, Decide(row.seen)); diff != "" {
			t.Errorf("%s (-want +got)\n%s", row.says, diff)
		}
	}
}

func TestWhatWaitsBehindARun(t *testing.T) {
	run := func(s *Seen) { s.Operation = &v1alpha1.Operation{Phase: v1alpha1.OperationRunning, Commit: old} }
	push := func(s *Seen) { s.Branch.ForeignMoves = 1 }
	for _, row := range []struct {
		says string
		seen Seen
		want bool
	}{
		{"a push", due(run, push), true},
		{"a take-back", due(run, dropped), true},
		{"no commit of edits", due(run), false},
		{"no push that waits for an edit", due(run, push, editing), false},
		{"no push that the applier skips", due(run, push, func(s *Seen) { s.RunIfTouched = true }), false},
		{"each push behind a frozen source", due(run, push, func(s *Seen) { s.RunIfTouched, s.Operation.FreezeToken = true, "f1" }), true},
	} {
		if got := WaitsBehindRun(row.seen, func(string, string) bool { return true }); got != row.want {
			t.Errorf("%s: got %t", row.says, got)
		}
	}
}
