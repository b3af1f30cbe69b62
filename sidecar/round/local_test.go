package round

import "testing"

func (s *stage) asksLocally(name string, pins bool) {
	s.held(name)
	s.Join(name, Member{Phase: Waiting, Ask: name, Commit: "c1", Local: true, Gated: pins}, s.Now)
}

func TestLocalHoldsStartTogetherAndLeaveTheSourceAlone(t *testing.T) {
	for _, cancelsHealthChecks := range []bool{false, true} {
		s := newStage(t)
		s.Serial = cancelsHealthChecks
		s.held("stored, and idle")
		s.asksLocally("a", false)
		s.asksLocally("b", false)
		s.step("start a, start b")
	}
}

func TestTheSourceIsFrozenOnlyUntilTheRunThatPinsItsCommitHasStarted(t *testing.T) {
	s := newStage(t)
	s.asksLocally("spares", true)
	s.asksLocally("plain", false)
	s.step("freeze, start spares, start plain")
	s.step("start spares, start plain")
	s.runs("spares")
	s.step("thaw, start plain")
}

func TestALocalHoldPinsItsCommitItselfWhileAStoredOneWaits(t *testing.T) {
	s := newStage(t)
	s.Serial = true
	s.asksLocally("spares", true)
	s.asks("stored", "c1", Changed)
	s.step("start spares")
	if !s.Turn("spares").Serial {
		t.Error("it would wait for a freeze of the round, which never comes")
	}
}

func TestADependencyThatHasFailedOrIsPaused(t *testing.T) {
	paused, failed, behind := Kustomization{Held: true, Ready: true, Paused: true}, Kustomization{Held: true, Failed: true}, Kustomization{Held: true, Ready: true}
	for _, row := range []struct {
		name            string
		infra           Kustomization
		purpose         Purpose
		reported, skips bool
		want            string
	}{
		{"a push starts, so that Flux reports the failure", failed, Deploys, false, false, "start shop"},
		{"a push starts, so that Flux reports the pause", paused, Deploys, false, false, "start shop"},
		{"a push waits when Flux has reported that", paused, Deploys, true, false, ""},
		{"a push waits for a dependency that is only behind", behind, Deploys, false, false, ""},
		{"a user can repeat an apply during the pause", paused, Repeats, false, true, "start shop"},
		{"a user cannot repeat an apply behind a failure", failed, Repeats, false, false, ""},
		{"the correction of drift waits", paused, Other, false, false, ""},
	} {
		t.Run(row.name, func(t *testing.T) {
			s := newStage(t)
			s.held("infra")
			s.held("db", "infra")
			s.Kustomizations["infra"] = row.infra
			s.Kustomizations["shop"] = Kustomization{Held: true, AwaitsDependency: row.reported, DependsOn: []Dependency{{Name: "db"}}}
			s.Join("shop", Member{Phase: Waiting, Ask: "shop", Commit: "c1", Local: true, Purpose: row.purpose}, s.Now)
			s.step(row.want)
			if got := s.Turn("shop").SkipsDependencies; got != row.skips {
				t.Errorf("SkipsDependencies is %t", got)
			}
		})
	}
}

func TestACorrectionOfDriftStartsSoThatFluxReportsAFailedDependency(t *testing.T) {
	for _, row := range []struct {
		name string
		db   Kustomization
		want string
	}{
		{"the dependency has failed", Kustomization{Failed: true, Outside: true}, "start shop"},
		{"the dependency is paused, and has skipped a commit", Kustomization{Held: true, Ready: true, Paused: true}, ""},
		{"the dependency is still running", Kustomization{Outside: true}, ""},
	} {
		t.Run(row.name, func(t *testing.T) {
			s := newStage(t)
			s.Kustomizations["db"] = row.db
			s.Kustomizations["shop"] = Kustomization{Held: true, DependsOn: []Dependency{{Name: "db"}}}
			s.Join("shop", Member{Phase: Waiting, Ask: "shop", Commit: "c1", Local: true, Drift: true}, s.Now)
			s.step(row.want)
		})
	}
}

func TestADependencyWithAReadyExprThatHasSkippedThePush(t *testing.T) {
	for _, row := range []struct {
		name     string
		additive bool
		want     string
	}{
		{"its dependent starts, because Flux ignores the revision", false, "start shop"},
		{"its dependent waits if Flux checks the revision too", true, ""},
	} {
		t.Run(row.name, func(t *testing.T) {
			s := newStage(t)
			s.AdditiveReadyExpr = row.additive
			s.held("db")
			s.Kustomizations["shop"] = Kustomization{Held: true, DependsOn: []Dependency{{Name: "db", Custom: true}}}
			s.Join("shop", Member{Phase: Waiting, Ask: "shop", Commit: "c1", Local: true, Purpose: Deploys}, s.Now)
			s.step(row.want)
			if !s.Turn("db").Needed {
				t.Error("the dependency is not told that its dependent needs a run")
			}
		})
	}
}
