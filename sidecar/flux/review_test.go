package flux

import (
	"strings"
	"testing"
	"time"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/internal/status"
	"github.com/holdfast-gitops/holdfast/sidecar/hold"
)

func TestEditsInReviewStopAUsersRequestAndNoHandBack(t *testing.T) {
	inReview := func(id string, ago time.Duration, answer *v1alpha1.Clearance) edit {
		return func(s *Seen) {
			s.Controller.Heartbeat, s.Binding.InReview = "flux-system/holder", "pull request 7"
			s.Trigger.Status.ClearanceRequest = &v1alpha1.ClearanceRequest{ID: id, Since: status.Moment(s.Now.Add(-ago))}
			s.Trigger.Status.Clearance = answer
		}
	}
	obstacle := func(id string) *v1alpha1.Clearance {
		return &v1alpha1.Clearance{ID: id, Token: "t", Obstacle: "in the way", Reason: v1alpha1.ReasonWaitingForReview}
	}
	id := manualID("a")
	for _, row := range []struct {
		rule    string
		edit    edit
		verb    hold.Verb
		failure string
	}{
		{"a request fails with the obstacle", inReview(id, 0, obstacle(id)), hold.Wait, "in the way"},
		{"it goes on if gitmirror sees none", inReview(id, 0, &v1alpha1.Clearance{ID: id, Token: "t"}), hold.Fetch, ""},
		{"gitmirror has time to answer", inReview(id, 0, nil), hold.Wait, ""},
		{"without an answer, the request fails", inReview(id, time.Minute, nil), hold.Wait, "pull request 7"},
		{"an older answer does not count", inReview(id, time.Minute, obstacle("older")), hold.Wait, "pull request 7"},
		{"a hand-back does not wait", all(leavingFor(0), inReview("hand-back", 0, obstacle("hand-back"))), hold.Fetch, ""},
	} {
		act := Decide(seen(held, annotated("a"), row.edit))
		failure := ""
		if answer := act.Status.LastHandledManual; answer != nil && answer.Outcome == v1alpha1.OutcomeRequestFailed {
			failure = answer.Message
		}
		if act.Verb != row.verb || (failure == "") != (row.failure == "") || !strings.Contains(failure, row.failure) {
			t.Errorf("%s: %s, %q", row.rule, brief(act), failure)
		}
	}
}
