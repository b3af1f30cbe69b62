package flux

import (
	"strings"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/internal/status/presence"
)

func TestAnAbsentGitmirrorIsTheReasonOfReady(t *testing.T) {
	const byItself = "the holder applies each push by itself, after 2m0s"
	ofParent := func(s *Seen) { s.Trigger.Labels = map[string]string{"kustomize.toolkit.fluxcd.io/name": "flux-system"} }
	obstacle := func(s *Seen) {
		s.Trigger.Status.Obstacle = &v1alpha1.Obstacle{Reason: v1alpha1.ReasonWaitingForEdits, Message: "it waits"}
	}
	gated := func(signed bool) edit {
		return func(s *Seen) {
			s.Gate.Sources = make([]v1alpha1.GitOpsSource, 1)
			s.Gate.Sources[0].Spec.Source.SignedCommitsRequired = signed
		}
	}
	for _, row := range []struct {
		rule  string
		seen  Seen
		ready metav1.ConditionStatus
		says  string
	}{
		{"without any push", seen(held), "False", byItself},
		{"a parent's health check must pass", seen(held, ofParent), "True", byItself},
		{"so must that of an operation", seen(held, operation("Requested")), "True", byItself},
		{"another problem stays", seen(held, ofParent, obstacle), "False", "it waits"},
		{"the gate plans without gitmirror", seen(held, gated(false)), "False", byItself},
		{"it verifies no signature", seen(held, gated(true)), "False", "holdfast release"},
		{"a review forbids an apply", seen(held, func(s *Seen) { s.Binding.InReview = "#7" }), "False", "holdfast release"},
		{"and does so beside another problem", seen(held, obstacle, gated(true)), "False", "holdfast release"},
	} {
		row.seen.GitmirrorAbsent = true
		got := presence.Absence(Decide(row.seen).Status)
		if got == nil || got.Status != row.ready || !strings.Contains(got.Message, row.says) {
			t.Errorf("%s: %+v", row.rule, got)
		} else if strings.Contains(got.Message, ". ") {
			t.Errorf("%s: no room is left for the remedy of another problem: %s", row.rule, got.Message)
		}
	}
}
