package flux

import (
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/holdfast-gitops/holdfast/sidecar/hold"
	"github.com/holdfast-gitops/holdfast/sidecar/round"
)

func TestTheHolderCancelsNoRunThatAPersonHasStarted(t *testing.T) {
	resumed := all(held, resumedBy("flux"), func(s *Seen) {
		s.Controller.CancelsHealthChecks = true
		s.Kustomization.Generation++
		s.Kustomization.Spec.Wait = true
		s.Kustomization.Spec.Timeout = &metav1.Duration{Duration: 5 * time.Minute}
	})
	ofThisRun := func(s *Seen) { s.Kustomization.Status.Conditions[0].ObservedGeneration = s.Kustomization.Generation }
	for _, row := range []struct {
		rule string
		then edit
		verb hold.Verb
	}{
		{"the resume is only recorded", all(), hold.Wait},
		{"the checks go on", all(decided, ready("Unknown", "Progressing"), ofThisRun, later(5*time.Minute)), hold.Wait},
		{"the holder suspends when they have passed", all(decided, ready("True", "ReconciliationSucceeded"), ofThisRun), hold.Suspend},
		{"the holder suspends when they have failed", all(decided, ready("False", "HealthCheckFailed"), ofThisRun), hold.Suspend},
		{"the holder suspends a minute after the timeout", all(decided, later(6*time.Minute)), hold.Suspend},
		{"a run without checks cannot be canceled", func(s *Seen) { s.Kustomization.Spec.Wait = false }, hold.Suspend},
		{"a paused trigger comes first", func(s *Seen) { s.Trigger.Spec.Suspend = true }, hold.Suspend},
	} {
		s := seen(resumed, row.then)
		member, _ := MemberOf(s)
		if act := Decide(s); act.Verb != row.verb || !act.Status.Operation.InFlight() || member.Phase == round.Starting {
			t.Errorf("%s: %s, as %+v", row.rule, brief(act), member)
		}
	}
}
