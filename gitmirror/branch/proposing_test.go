package branch

import (
	"slices"
	"testing"
	"time"

	"github.com/holdfast-gitops/holdfast/gitmirror/pullrequest"
)

func TestAnApplyThatBeginsToWaitCausesALook(t *testing.T) {
	set := TargetSet{Now: time.Now()}
	s, _ := Step(NewState(Config{Poll: time.Hour, Proposal: &pullrequest.State{}}), set)
	s, _ = Step(s, Synced{Now: set.Now, Tip: "a", Proposal: &pullrequest.State{Tip: "a", Head: "a"}})
	s, effects := Step(s, set)
	if slices.ContainsFunc(effects, isSync) {
		t.Fatalf("the same settings cause %+v", effects)
	}
	set.Settings.Proposal.Site.Awaited = "holdfast/1"
	_, effects = Step(s, set)
	if i := slices.IndexFunc(effects, isSync); i < 0 || effects[i].(Sync).Look.Site.Awaited != "holdfast/1" {
		t.Errorf("the effects are %+v", effects)
	}
}

func isSync(e Effect) bool {
	_, is := e.(Sync)
	return is
}

func TestALookThatBecameDueDuringTheLastOneFollowsAtOnce(t *testing.T) {
	began := time.Now()
	s, _ := Step(NewState(Config{Poll: time.Hour, Proposal: &pullrequest.State{}}), TargetSet{Now: began})
	found := &pullrequest.State{Tip: "a", Head: "a", Again: began.Add(time.Second)}
	_, effects := Step(s, Synced{Now: began.Add(2 * time.Second), Tip: "a", Proposal: found})
	if !slices.ContainsFunc(effects, isSync) {
		t.Errorf("the effects are %+v", effects)
	}
}
