package controller

import (
	"fmt"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/internal/chat"
	"github.com/holdfast-gitops/holdfast/sidecar/hold"
)

func TestWhichEventsOfTheHolderTheChatGets(t *testing.T) {
	for _, row := range []struct {
		rule           string
		reason, result v1alpha1.Reason
		want           string
	}{
		{"Flux reports an apply", v1alpha1.ReasonApplied, v1alpha1.ReasonApplied, ""},
		{"Flux reports a run that has failed", v1alpha1.ReasonApplyFailed, v1alpha1.ReasonNotReady, ""},
		{"Flux knows nothing of a run that never began", v1alpha1.ReasonApplyFailed, v1alpha1.ReasonNothingRan, "app, problem: true"},
		{"a push without gitmirror needs a person", v1alpha1.ReasonAppliedWithoutGitmirror, v1alpha1.ReasonApplied, "app, problem: true"},
		{"a commit that the gate blocks needs a person", v1alpha1.ReasonApplyBlocked, "", "app, problem: true"},
		{"Flux reports what it prunes of a removed app", v1alpha1.ReasonApplierDeleted, v1alpha1.ReasonApplierDeleted, ""},
		{"the removal of an app whose objects stay is normal", v1alpha1.ReasonApplierDeleted, v1alpha1.ReasonApplied, "app, problem: false"},
	} {
		s, got := newStage(t), ""
		s.r.SendToChat = func(m chat.Message) { got = fmt.Sprintf("%s, problem: %t", m.Kustomization.Name, m.Problem) }
		status := &v1alpha1.TriggerStatus{Operation: &v1alpha1.Operation{Result: row.result}}
		s.r.post(s.seen(), hold.Action{Status: status}, hold.Event{Warning: true, Reason: row.reason})
		if got != row.want {
			t.Errorf("%s: got %q", row.rule, got)
		}
	}
}

func TestATriggerThatOnlyNamesAnotherTeamsKustomizationPostsNothing(t *testing.T) {
	s := newStage(t)
	var got posted
	s.flux.Notify = &got
	s.r.SendToChat = func(m chat.Message) { t.Errorf("sent %+v", m) }
	seen := s.seen()
	seen.Trigger.Spec.KustomizationRef.Namespace = "bank"
	s.r.post(seen, hold.Action{}, *hold.Warn(v1alpha1.ReasonGitmirrorAbsent, "absent"))
	if len(got) > 0 {
		t.Errorf("posted %+v", got)
	}
}

func TestAHandBackAcrossNamespacesIsPosted(t *testing.T) {
	s := newStage(t)
	var got posted
	s.flux.Notify = &got
	seen := s.seen()
	seen.Trigger.Spec.KustomizationRef.Namespace = "flux-system"
	seen.Trigger.Status.ReleasingSince = new(metav1.NewTime(s.now))
	s.r.post(seen, hold.Action{}, hold.Event{Reason: v1alpha1.ReasonReleased})
	if len(got) != 1 {
		t.Errorf("posted %+v", got)
	}
}

func TestAHolderThatPostsAllEventsSendsItsMessagesToTheWebhook(t *testing.T) {
	s := newStage(t)
	var events posted
	var messages []chat.Message
	s.flux.Notify = &events
	s.r.SendToChat = func(m chat.Message) { messages = append(messages, m) }
	s.r.post(s.seen(), hold.Action{}, *hold.Warn(v1alpha1.ReasonGitmirrorAbsent, "absent"))
	if len(events) != 1 || len(messages) != 1 || messages[0].Kustomization != nil {
		t.Errorf("posted %+v, and sent %+v", events, messages)
	}
}
