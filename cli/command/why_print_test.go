package command

import (
	"testing"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/cli/why"
)

func TestOnlyAnEditIsShownAsNotApplied(t *testing.T) {
	f := why.Finding{Trigger: "web", Edits: []why.Edit{{CommittedEdit: v1alpha1.CommittedEdit{Commit: "edit"}}}}
	for commit, want := range map[string]string{"edit": "not yet", "push": "(not tracked)"} {
		if got := applyOf(why.Change{Commit: commit}, f); got != want {
			t.Errorf("%s: got %q, want %q", commit, got, want)
		}
	}
}

func TestOnlyAMergedEditOfAPullRequestWaitsForAnApply(t *testing.T) {
	for state, want := range map[v1alpha1.ReviewState]string{"Open": "in review", "Closed": "not merged", "Obsolete": "not merged", "Merged": "not yet"} {
		f := why.Finding{Trigger: "web", Edits: []why.Edit{{CommittedEdit: v1alpha1.CommittedEdit{Review: &v1alpha1.EditReview{State: state}}}}}
		if got := applyOf(why.Change{}, f); got != want {
			t.Errorf("%s: got %q, want %q", state, got, want)
		}
	}
}
