package ledger

import (
	"testing"
	"time"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/gitmirror/pullrequest"
)

func TestAnEditInReviewFollowsItsRequest(t *testing.T) {
	open := func(branch, object string) *pullrequest.State {
		objects := pullrequest.Named([]v1alpha1.ReviewedObject{{Object: v1alpha1.ObjectReference{Name: object}}})
		return &pullrequest.State{Tip: "tip", Open: []pullrequest.Request{{PullRequest: v1alpha1.PullRequest{Branch: branch}, Edited: objects}}}
	}
	ended := func(state v1alpha1.ReviewState, carried ...pullrequest.Commit) *pullrequest.State {
		p := open("2", "web")
		p.Ended = []pullrequest.Ended{{PullRequest: v1alpha1.PullRequest{Branch: "1", State: state, Commit: "tip"}, Carried: carried, CarriedTo: "2"}}
		return p
	}
	unreported := ended(v1alpha1.ReviewClosed)
	unreported.Last().Message = "the host has not said how it ended"
	for _, row := range []struct {
		rule     string
		state    *pullrequest.State
		outdated bool
		want     v1alpha1.ReviewState
	}{
		{"while it is open", open("1", "web"), false, v1alpha1.ReviewOpen},
		{"before its branch is read", &pullrequest.State{Tip: "tip", Next: "1"}, true, v1alpha1.ReviewOpen},
		{"before its commit is read", open("1", "db"), true, v1alpha1.ReviewOpen},
		{"after an undo", open("1", "db"), false, v1alpha1.ReviewObsolete},
		{"after a merge", ended(v1alpha1.ReviewMerged), false, v1alpha1.ReviewMerged},
		{"if it has missed the merge", ended(v1alpha1.ReviewMerged, pullrequest.Commit{Hash: "edit"}), false, v1alpha1.ReviewOpen},
		{"after an unknown end, if the branch has it", unreported, false, v1alpha1.ReviewMerged},
		{"after a close", ended(v1alpha1.ReviewClosed), false, v1alpha1.ReviewClosed},
	} {
		l := opened(inReview)
		l.NotePullRequests(row.state, row.outdated, time.Now())
		applyAll(l, "tip")
		if got := l.Committed()[0]; got.Review.State != row.want || (got.AppliedWith != "") != (row.want == v1alpha1.ReviewMerged) {
			t.Errorf("%s: %s, applied with %q", row.rule, got.Review.State, got.AppliedWith)
		}
	}
}

var inReview = v1alpha1.CommittedEdit{
	Object: v1alpha1.ObjectReference{Name: "web"}, Commit: "edit", Changed: &v1alpha1.ChangedFields{Fields: []string{"spec.replicas"}},
	Review: &v1alpha1.EditReview{Branch: "1", State: v1alpha1.ReviewOpen},
}

func TestAnEditThatAMergeLacksIsNotMerged(t *testing.T) {
	for lacking, want := range map[string]v1alpha1.EditState{"spec.replicas": v1alpha1.EditNotMerged, "spec.paused": v1alpha1.EditApplied} {
		lost := v1alpha1.ReviewedObject{Object: inReview.Object, ChangedFields: v1alpha1.ChangedFields{Fields: []string{lacking}}}
		merged := &v1alpha1.PullRequest{Branch: "1", State: v1alpha1.ReviewMerged, Commit: "tip", Objects: []v1alpha1.ReviewedObject{lost}}
		l := opened(inReview)
		l.NotePullRequests(&pullrequest.State{Tip: "tip", Ended: []pullrequest.Ended{{PullRequest: *merged}}}, false, time.Now())
		applyAll(l, "tip")
		if got := opened(l.Listed()...).Committed()[0].State; got != want {
			t.Errorf("after a merge without %s, and a restart: %s", lacking, got)
		}
	}
}
