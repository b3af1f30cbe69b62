package trail

import (
	"slices"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/gitmirror/proposal"
)

// FollowProposal notes what has become of the edits in review. p is nil if the target has no pull requests any more. If outdated, p
// may lack the newest edits.
func (t *Trail) FollowProposal(p *proposal.State, outdated bool) {
	for i, edit := range t.Committed {
		if !edit.InReview() {
			continue
		}
		next := reviewOf(edit, p, outdated)
		if next == *edit.Review {
			continue
		}
		t.Committed = slices.Clone(t.Committed)
		t.Committed[i].Review = &next
		if next.State == v1alpha1.ReviewMerged {
			t.Applied = "" // the apply may have come before the host's answer
		}
	}
}

func reviewOf(edit v1alpha1.CommittedEdit, p *proposal.State, outdated bool) v1alpha1.EditReview {
	r := *edit.Review
	switch {
	case p == nil:
		r.State = v1alpha1.ReviewObsolete
	case p.Tip == "", p.Open == nil && r.Branch == p.Branch: // the branch is not read yet
	case p.Open != nil && (r.Branch == p.Branch || slices.Contains(p.Carried, edit.Commit)):
		r.Branch, r.URL = p.Branch, p.Open.URL
		if !outdated && len(p.Objects) > 0 && !p.Has(edit.Document()) {
			r.State = v1alpha1.ReviewObsolete
		}
	case p.Last != nil && r.Branch == p.Last.Branch:
		r.State, r.URL = p.Last.State, p.Last.URL
		if r.State == v1alpha1.ReviewMerged {
			r.MergedIn = p.Last.Commit
		}
	default:
		r.State = v1alpha1.ReviewObsolete
	}
	return r
}

// onBranch returns the commit by which the target's branch has an edit, or "" if no merge has brought it there.
func onBranch(edit v1alpha1.CommittedEdit) string {
	if edit.Review != nil {
		return edit.Review.MergedIn
	}
	return edit.Commit
}
