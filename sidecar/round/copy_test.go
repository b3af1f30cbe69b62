package round

import "testing"

// copies lets a Kustomization apply a copy of the source.
func (s *stage) copies(name, artifact string, lagging bool) {
	k := s.Kustomizations[name]
	k.Copy, k.Lagging = artifact, lagging
	s.Kustomizations[name] = k
}

func TestACopyThatLagsKeepsNoOtherMemberWaiting(t *testing.T) {
	s := newStage(t)
	s.Serial = true
	s.asks("apps", "c1", Changed)
	s.asks("root", "c1", Changed)
	s.step("start apps")
	s.copies("apps", "apps", true)
	s.step("start root")
	s.ends("root", true)
	s.copies("apps", "apps", false)
	s.step("start apps")
}

func TestOnlyADependencyWithTheSameArtifactMustBeCurrent(t *testing.T) {
	for artifact, needed := range map[string]bool{"apps": true, "infra": false, "": false} {
		s := newStage(t)
		s.held("base")
		s.asks("apps", "c1", Changed, "base")
		s.copies("base", artifact, false)
		s.copies("apps", "apps", false)
		s.Step(s.Seen)
		if s.Turn("base").Needed != needed || s.Turn("apps").May(Start) == needed {
			t.Errorf("with the artifact %q: base has %+v, apps %+v", artifact, s.Turn("base"), s.Turn("apps"))
		}
	}
}

func TestAFailureReachesThroughADependencyThatHasSkippedItsCopy(t *testing.T) {
	s := newStage(t)
	s.held("controllers")
	s.held("configs", "controllers")
	s.asks("apps", "c1", Changed, "configs")
	s.copies("controllers", "infra", false)
	s.copies("configs", "infra", false)
	s.copies("apps", "apps", false)
	s.ends("controllers", false)
	s.step("")
	if turn := s.Turn("apps"); turn.Dependency != "configs" {
		t.Errorf("apps has %+v", turn)
	}
	s.ends("controllers", true)
	s.step("start apps")
}
