package flux

import (
	"testing"
	"time"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/internal/gate"
	"github.com/holdfast-gitops/holdfast/internal/status"
	"github.com/holdfast-gitops/holdfast/sidecar/hold"
)

// reported stores what the status says apart from operations and requests, as earlier passes did.
func reported(s *Seen) {
	state, st := Observe(*s), &s.Trigger.Status
	next := state.Write(hold.Action{Report: state.Report()}).Status
	next.Request = st.Request
	*st = *next
}

func takesNewer(s *Seen) { s.Trigger.Status.Request.OrNewer = true }

func correctsDrift(s *Seen) {
	s.Trigger.Spec.DriftCorrection, s.Kustomization.Spec.Interval.Duration = v1alpha1.DriftCorrectionEnabled, time.Hour
	op := s.Trigger.Status.Operation
	op.SpecDigest, op.FinishedAt = SpecDigest(s.Kustomization), new(status.Moment(s.Now))
}

// unwritten keeps the next step in memory, as the holder does after the suspend with the token t2.
func unwritten(s *Seen) {
	fresh := s.FreshToken
	s.FreshToken = t2
	*s = WithUnwritten(*s, WithoutPassing(*s, Decide(*s)).Unwritten)
	s.FreshToken = fresh
}

func TestTheTimeThatAnEarlierReleaseHasStoredForDriftGoes(t *testing.T) {
	s := seen(held, succeeded, correctsDrift, reported, func(s *Seen) { s.Trigger.Status.DriftAt = &past })
	if st := Decide(s).Status; st.DriftAt != nil || st.Due != "" {
		t.Errorf("driftAt is %v, and %q is due", st.DriftAt, st.Due)
	}
}

func TestAStepIsWrittenOnlyIfItLasts(t *testing.T) {
	recorded := all(held, operation("Requested"), reported)
	inLine := func(s *Seen) { s.Turn.Since = s.Now }
	caches := func(s *Seen) { s.Controller.CachesSources = true }
	noRequest := func(s *Seen) { s.Trigger.Status.Request = nil }
	otherHolder := func(s *Seen) { s.Trigger.Status.Holder, s.Controller.Heartbeat = "old", "new" }
	deleted := func(s *Seen) { s.Kustomization, s.GitRepository = nil, nil }
	queued := all(recorded, takesNewer, resumedWith(t1))
	forPush := all(queued, progressing(8))
	started := all(forPush, op(func(o *v1alpha1.Operation) { o.Reason = v1alpha1.ApplyDrift }))
	settling := all(started, unwritten, suspended(t2))
	atRest := all(held, succeeded, correctsDrift, reported)
	for _, row := range []struct {
		name string
		seen Seen
		verb hold.Verb
		wait time.Duration // until the status is written; 0: at once
	}{
		{"a resume", seen(recorded), hold.Resume, passesWithin},
		{"a run that has not started", seen(recorded, resumedWith(t1), later(time.Second)), hold.Wait, passesWithin - time.Second},
		{"a run that does not start", seen(recorded, resumedWith(t1), later(passesWithin)), hold.Wait, 0},
		{"a run for a push that waits for a worker", seen(queued, later(passesWithin)), hold.Wait, queuedWithin - passesWithin},
		{"a run for a push that gets no worker", seen(queued, later(queuedWithin)), hold.Wait, 0},
		{"a resume that has waited for the controller's cache", seen(recorded, caches, later(cacheTime)), hold.Resume, passesWithin},
		{"a resume of a record from the future", seen(recorded, later(-time.Second)), hold.Resume, 0},
		{"a resume by another holder", seen(recorded, otherHolder), hold.Resume, 0},
		{"a resume with a frozen source", seen(held, frozenOp("Requested"), frozen(true), reported), hold.Resume, 0},
		{"the suspend of a run that has started", seen(recorded, resumedWith(t1), progressing(8)), hold.Suspend, 0},
		{"the suspend of a correction of drift", seen(started), hold.Suspend, passesWithin},
		{"the suspend of a run that may prune", seen(forPush), hold.Suspend, 0},
		{"a suspend that finds another spec", seen(started, func(s *Seen) { s.Kustomization.Spec.Path = "other" }), hold.Suspend, 0},
		{"a correction of drift that goes on", seen(settling, later(time.Second)), hold.Wait, passesWithin - time.Second},
		{"a correction of drift that lasts", seen(settling, later(passesWithin)), hold.Wait, 0},
		{"the verdict on a correction of drift", seen(settling, handled(t2), ran), hold.Wait, 0},
		{"drift that has just become due", seen(atRest, later(time.Hour)), hold.Wait, 0},
		{"a Kustomization that was just deleted", seen(atRest, deleted), hold.Wait, passesWithin},
		{"a trigger that outlasts its Kustomization", seen(atRest, deleted, func(s *Seen) { s.GoneFor = passesWithin }), hold.Wait, 0},
		{"a record", seen(held, behind, reported, request("r1", c1), inLine), hold.Wait, 0},
		{"a fetch", seen(held, reported, request("r1", c2), inLine), hold.Fetch, passesWithin},
		{"a fetch for a request that has waited", seen(held, reported, request("r1", c2), inLine, later(passesWithin)), hold.Fetch, 0},
		{"a new commit of the source", seen(held, reported, hasArtifact(c2)), hold.Wait, hold.BehindWithin},
		{"a commit that stays unapplied", seen(held, reported, hasArtifact(c2), func(s *Seen) { s.BehindFor = hold.BehindWithin }), hold.Wait, 0},
		{"a new commit for a gate", gated(gate.Keeps, noRequest, reported, hasArtifact(c2)), hold.Wait, 0},
		{"a plan", gated(gate.Keeps, reported, inLine), hold.Wait, passesWithin},
		{"a plan by a policy that is not recorded", gated(gate.Keeps, inLine), hold.Wait, 0},
	} {
		t.Run(row.name, func(t *testing.T) {
			got := WithoutPassing(row.seen, Decide(row.seen))
			var wait time.Duration
			if got.Status == nil {
				wait = got.Recheck
			}
			if got.Verb != row.verb || wait != row.wait {
				t.Errorf("%q, and the status after %s; want %q and %s", got.Verb, wait, row.verb, row.wait)
			}
		})
	}
}

func TestASuspendRecordsAResumeThatWasNotWritten(t *testing.T) {
	recorded := all(held, operation(v1alpha1.OperationRequested))
	for _, row := range []struct {
		name    string
		seen    Seen
		resumed bool
	}{
		{"the run has started", seen(recorded, resumedWith(t1), progressing(8)), true},
		{"a user has suspended it", seen(recorded, suspended(t1), suspendedBy("flux")), true},
		{"a user has replaced the token", seen(recorded, resumedWith("by-hand")), true},
		{"only a user has resumed it", seen(recorded, resumedBy("flux")), false},
		{"the source went on before the resume", seen(recorded, hasArtifact(c2)), false},
	} {
		t.Run(row.name, func(t *testing.T) {
			got := Decide(row.seen)
			if got.Verb != hold.Suspend || (got.Status.Operation.StartedAt != nil) != row.resumed {
				t.Errorf("%q, started at %v", got.Verb, got.Status.Operation.StartedAt)
			}
		})
	}
}
