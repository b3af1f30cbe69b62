package apply

import (
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/gitmirror/apply/run"
)

var (
	noon = time.Date(2026, 1, 1, 12, 0, 0, 0, time.UTC)
	tip  = "1111111111111111111111111111111111111111"
	old  = "0000000000000000000000000000000000000000"
)

// due is a held trigger on a quiet branch whose tip was pushed a minute ago and not asked for; each row changes one thing.
func due(change ...func(*Seen)) Seen {
	s := Seen{
		Now:         noon,
		Branch:      Branch{Name: "main", Tip: tip, EditedAt: noon.Add(-time.Minute)},
		Held:        true,
		QuietPeriod: 30 * time.Second,
		MaxWait:     5 * time.Minute,
		Memory:      Memory{behindSince: noon.Add(-time.Minute), askedAt: noon.Add(-time.Minute)},
		Request:     &v1alpha1.ApplyRequest{ID: "r1", Commit: old, Reason: v1alpha1.ApplyCatchUp},
		Handled:     &v1alpha1.HandledRequest{ID: "r1", Outcome: v1alpha1.OutcomeSucceeded},
		NewID:       "r2",
	}
	for _, f := range change {
		f(&s)
	}
	return s
}

// ask is the request the rows expect.
func ask(reason v1alpha1.ApplyReason) Decision {
	return Decision{Ask: &v1alpha1.ApplyRequest{
		ID: "r2", Reason: reason, Commit: tip, Revision: "main@sha1:" + tip, RequestedAt: metav1.NewTime(noon),
	}}
}

// askedFor makes the newest request one for the tip, answered as given; "" leaves it unanswered.
func askedFor(outcome v1alpha1.RequestOutcome, failures int, last time.Time) func(*Seen) {
	return func(s *Seen) {
		s.Request = &v1alpha1.ApplyRequest{ID: "r1", Commit: tip, Reason: v1alpha1.ApplyCatchUp}
		s.Handled = nil
		if outcome != "" {
			s.Handled = &v1alpha1.HandledRequest{ID: "r1", Outcome: outcome}
		}
		s.Memory.failures, s.Memory.failedAt = failures, last
	}
}

// late makes the tip wait for so much longer than it may.
func late(by time.Duration) func(*Seen) {
	return func(s *Seen) {
		s.Memory.behindSince, s.Memory.pushingSince = noon.Add(-5*time.Minute-by), noon.Add(-by)
	}
}

func editing(s *Seen) { s.Branch.Busy = true }

// undone is an edit that an apply has undone a second ago.
func undone(s *Seen) {
	s.RepairSince, s.Memory.pushingSince = noon.Add(-time.Second), noon.Add(-time.Second)
}

// running has an operation of that origin in flight.
func running(origin v1alpha1.OperationOrigin) func(*Seen) {
	return func(s *Seen) {
		s.Operation = &v1alpha1.Operation{Origin: origin, Phase: v1alpha1.OperationRunning}
	}
}

// refused has an edit that was refused a moment ago and is to be put back.
func refused(s *Seen) {
	s.Branch.TakeBack, s.Branch.EditedAt = run.TakeBack{Cause: v1alpha1.EditRefused, At: noon}, noon
}

// dropped has an edit that the branch has lost, and that is still live.
func dropped(s *Seen) { s.Branch.TakeBack = run.TakeBack{Cause: v1alpha1.EditDropped, At: noon} }

func TestDecide(t *testing.T) {
	for _, row := range []struct {
		says string
		seen Seen
		want Decision
	}{
		{"asks for a tip of our own as Publish", due(), ask(v1alpha1.ApplyPublish)},
		{"names a foreign commit over our own", due(func(s *Seen) { s.Branch.ForeignMoves = 1 }), ask(v1alpha1.ApplyForeignCommit)},
		{"also one from before the start", due(func(s *Seen) { s.HasPush = true }), ask(v1alpha1.ApplyForeignCommit)},
		{"asks a trigger that never had a request to catch up",
			due(func(s *Seen) { s.Request, s.Handled, s.Memory.first = nil, nil, tip }), ask(v1alpha1.ApplyCatchUp)},
		{"an edit that was pushed before the first request is published",
			due(func(s *Seen) { s.Request, s.Handled, s.Memory.first = nil, nil, old }), ask(v1alpha1.ApplyPublish)},
		{"asks again for an applied tip if the Kustomization was created again",
			due(askedFor(v1alpha1.OutcomeSucceeded, 0, noon), func(s *Seen) { s.Recreated = true }), ask(v1alpha1.ApplyCatchUp)},
		{"asks nothing of a trigger that does not hold", due(func(s *Seen) { s.Held = false }), Decision{}},
		{"asks nothing of a trigger whose holder is missing", due(func(s *Seen) { s.Missing = true }), Decision{}},
		{"asks nothing while a person's apply runs", due(running(v1alpha1.OriginManual)), Decision{}},
		{"nor while the holder follows an apply that it did not begin", due(running(v1alpha1.OriginExternal)), Decision{}},
		{"nor while the Kustomization is being deleted", due(running(v1alpha1.OriginDeletion)), Decision{}},
		{"nor while an apply that it asked for runs", due(running(v1alpha1.OriginRequest)), Decision{}},
		{"asks again when an apply that a user asked for is over", due(running(v1alpha1.OriginManual), func(s *Seen) {
			s.Operation.Phase = v1alpha1.OperationSucceeded
		}), ask(v1alpha1.ApplyPublish)},
		{"asks nothing while the tip is unknown", due(func(s *Seen) { s.Branch.Tip = "" }), Decision{}},
		{"asks nothing while edits could go unseen, however late it is", due(late(time.Hour), func(s *Seen) { s.Branch.Blind = true }), Decision{}},
		{"asks nothing while edits are not written to Git, however late it is", due(late(time.Hour), func(s *Seen) { s.Branch.Suspended = true }), Decision{}},
		{"waits while edits are in hand, until it is late", due(editing), Decision{Wait: 4 * time.Minute}},
		{"pushes them when it is late", due(editing, late(0)), Decision{Push: true, Wait: 10 * time.Second}},
		{"waits for that only so long", due(editing, late(9*time.Second)), Decision{Push: true, Wait: time.Second}},
		{"asks then, whatever is in hand", due(editing, late(10*time.Second)), ask(v1alpha1.ApplyPublish)},
		{"asks without the quiet period when it is late", due(late(0), func(s *Seen) { s.Branch.EditedAt = noon }), ask(v1alpha1.ApplyPublish)},
		{"asks at once for a tip that brings an undone edit back", due(undone, func(s *Seen) { s.Branch.EditedAt = noon }), ask(v1alpha1.ApplyRepair)},
		{"once other edits in hand are pushed", due(undone, editing), Decision{Push: true, Wait: 9 * time.Second}},
		{"but not while a user saves edits", due(undone, editing, func(s *Seen) { s.Saving = true }), Decision{Wait: 4 * time.Minute}},
		{"lets a late request have its answer", due(late(0), func(s *Seen) { s.Handled = nil }), Decision{}},
		{"is not late before the quiet period is over", due(editing, late(0), func(s *Seen) { s.QuietPeriod = time.Hour }), Decision{Wait: 55 * time.Minute}},
		{"does not wait for a quiet period if a user waits for the apply", due(func(s *Seen) { s.Branch.EditedAt, s.Hurry = noon, true }), ask(v1alpha1.ApplyPublish)},
		{"waits for the rest of the quiet period",
			due(func(s *Seen) { s.Branch.EditedAt = noon.Add(-10 * time.Second) }), Decision{Wait: 20 * time.Second}},
		{"waits for the answer to what it asked", due(askedFor("", 0, noon)), Decision{}},
		{"replaces an unanswered request for an older commit",
			due(func(s *Seen) { s.Handled, s.Memory.touchedAt = nil, noon.Add(-40*time.Second) }), ask(v1alpha1.ApplyPublish)},
		{"does not ask again for what was applied", due(askedFor(v1alpha1.OutcomeSucceeded, 0, noon)), Decision{}},
		{"nor for what was applied before it was asked for", due(askedFor(v1alpha1.OutcomeCurrent, 0, noon)), Decision{}},
		{"does not name a foreign push twice", due(func(s *Seen) { s.Branch.ForeignMoves, s.Memory.foreign = 3, 3 }), ask(v1alpha1.ApplyPublish)},
		{"asks again after a failure, once its wait is over",
			due(askedFor(v1alpha1.OutcomeFailed, 1, noon.Add(-15*time.Second))), ask(v1alpha1.ApplyCatchUp)},
		{"waits after a failure", due(askedFor(v1alpha1.OutcomeFailed, 2, noon.Add(-10*time.Second))), Decision{Wait: 20 * time.Second}},
		{"waits after a request that could not start",
			due(askedFor(v1alpha1.OutcomeRequestFailed, 1, noon)), Decision{Wait: 15 * time.Second}},
		{"waits after a stale answer for the tip it still sees",
			due(askedFor(v1alpha1.OutcomeStale, 1, noon)), Decision{Wait: 15 * time.Second}},
		{"asks at once when what rejected it has changed",
			due(askedFor(v1alpha1.OutcomeRejected, 3, noon)), ask(v1alpha1.ApplyCatchUp)},
		{"puts a refused edit back at once, also if the tip is applied",
			due(askedFor(v1alpha1.OutcomeSucceeded, 0, noon), refused), ask(v1alpha1.ApplyRefusal)},
		{"once in a quiet period, for a program may make the edit again and again",
			due(askedFor(v1alpha1.OutcomeSucceeded, 0, noon), refused, func(s *Seen) { s.Memory.takenBackAt = noon.Add(-time.Second) }), Decision{Wait: 29 * time.Second}},
		{"once for each", due(askedFor(v1alpha1.OutcomeSucceeded, 0, noon), refused, func(s *Seen) { s.Memory.takenBackAt = noon }), Decision{}},
		{"and not over other edits", due(refused, editing), Decision{Wait: 4 * time.Minute}},
		{"undoes an edit that a force push back to the applied commit has dropped",
			due(askedFor(v1alpha1.OutcomeSucceeded, 0, noon), dropped), ask(v1alpha1.ApplyRefusal)},
		{"not over other edits", due(askedFor(v1alpha1.OutcomeSucceeded, 0, noon), dropped, editing), Decision{}},
		{"an answer to another request is none",
			due(askedFor(v1alpha1.OutcomeSucceeded, 0, noon), func(s *Seen) { s.Handled.ID = "r0" }), Decision{}},
	} {
		t.Run(row.says, func(t *testing.T) {
			if diff := cmp.Diff(row.want, Decide(row.seen)); diff != "" {
				t.Errorf("Decide (-want +got):\n%s", diff)
			}
		})
	}
}

func TestBackoffDoublesUpToTenMinutes(t *testing.T) {
	for failures, want := range map[int]time.Duration{
		0: 0, 1: 15 * time.Second, 2: 30 * time.Second, 3: time.Minute, 6: 8 * time.Minute, 7: 10 * time.Minute, 1000: 10 * time.Minute,
	} {
		if got := Backoff(failures); got != want {
			t.Errorf("Backoff(%d) = %s, want %s", failures, got, want)
		}
	}
}

// Whatever is seen, a request is made only for the tip, of a trigger that holds, on a branch without work in hand.
func FuzzDecideAsksOnlyWhenDue(f *testing.F) {
	f.Add(true, false, true, int64(0), int64(0), 0, "Succeeded", true)
	f.Fuzz(func(t *testing.T, held, busy, foreign bool, quiet, period int64, failures int, outcome string, answered bool) {
		s := due(askedFor(v1alpha1.RequestOutcome(outcome), failures, noon))
		s.Held, s.Branch.Busy = held, busy // it is not late
		if foreign {
			s.Branch.ForeignMoves = 1
		}
		s.Branch.EditedAt, s.QuietPeriod = noon.Add(time.Duration(quiet)), time.Duration(period)
		if !answered {
			s.Handled = nil
		}
		d := Decide(s)
		if d.Ask == nil {
			return
		}
		if !held || busy || !answered || Applied(v1alpha1.RequestOutcome(outcome)) || d.Ask.Commit != tip {
			t.Errorf("asked %+v of %+v", d.Ask, s)
		}
	})
}
