package trail

import (
	"testing"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/gitmirror/proposal"
)

func TestAnEditInReviewFollowsItsRequest(t *testing.T) {
	open := func(branch, object string) *proposal.State {
		objects := proposal.Named([]v1alpha1.ReviewedObject{{Object: v1alpha1.ObjectReference{Name: object}}})
		return &proposal.State{Tip: "tip", Branch: branch, Open: &v1alpha1.PullRequest{Branch: branch}, Objects: objects}
	}
	ended := func(state v1alpha1.ReviewState, carried ...string) *proposal.State {
		p := open("2", "web")
		p.Last, p.Carried = &v1alpha1.PullRequest{Branch: "1", State: state, Commit: "tip"}, carried
		return p
	}
	for _, row := range []struct {
		rule     string
		state    *proposal.State
		outdated bool
		want     v1alpha1.ReviewState
	}{
		{"while it is open", open("1", "web"), false, v1alpha1.ReviewOpen},
		{"before its branch is read", &proposal.State{Tip: "tip", Branch: "1"}, true, v1alpha1.ReviewOpen},
		{"before its commit is read", open("1", "db"), true, v1alpha1.ReviewOpen},
		{"after an undo", open("1", "db"), false, v1alpha1.ReviewObsolete},
		{"after a merge", ended(v1alpha1.ReviewMerged), false, v1alpha1.ReviewMerged},
		{"if it has missed the merge", ended(v1alpha1.ReviewMerged, "edit"), false, v1alpha1.ReviewOpen},
		{"after a close", ended(v1alpha1.ReviewClosed), false, v1alpha1.ReviewClosed},
	} {
		trail := Trail{Applied: "tip"}
		trail.Committed = []v1alpha1.CommittedEdit{
			{Object: v1alpha1.ObjectReference{Name: "web"}, Commit: "edit", Review: &v1alpha1.EditReview{Branch: "1", State: v1alpha1.ReviewOpen}},
		}
		trail.FollowProposal(row.state, row.outdated)
		found, _ := trail.FindApplied("tip", func(from, _ string, visit func(string, string) bool) error {
			visit(from, "")
			return nil
		})
		trail.MarkApplied("tip", found)
		if got := trail.Committed[0]; got.Review.State != row.want || (got.AppliedWith != "") != (row.want == v1alpha1.ReviewMerged) {
			t.Errorf("%s: %s, applied with %q", row.rule, got.Review.State, got.AppliedWith)
		}
	}
}
