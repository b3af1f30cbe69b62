package flux

import (
	"testing"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/sidecar/hold"
)

func TestNoRunBeginsForARequestThatIsGone(t *testing.T) {
	for name, gone := range map[string]edit{
		"taken back": func(s *Seen) { s.Trigger.Status.Request = nil },
		"replaced":   request("r2", c1),
	} {
		t.Run(name, func(t *testing.T) {
			if act := Decide(seen(held, operation("Requested"), gone)); act.Verb == hold.Resume {
				t.Error("the recorded operation is resumed")
			}
			act := Decide(seen(held, operation("Running"), resumedWith(t1), gone))
			if why := act.Status.Operation.Abandoned; act.Verb != hold.Suspend || why != v1alpha1.ReasonTakenBack {
				t.Errorf("before a worker has begun: verb %q, abandoned for %q", act.Verb, why)
			}
		})
	}
}
