package editstate

import (
	"cmp"
	"fmt"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/internal/status"
)

// InReview returns the cause for an object whose edits an open pull request has. The caller adds their authors and their time.
func (s Seen) InReview(o v1alpha1.ObjectReference, request *v1alpha1.PullRequest) *Cause {
	c := Cause{State: InReview, Code: PullRequestOpen, Message: "the edit is in review, in " + request.String(), Remedy: request.Message}
	if !request.ClosedAt.IsZero() {
		c.Code, c.Message = PullRequestClosed, "the edit stays live only for the grace period of "+request.String()
	}
	if status.Deletes(request.Objects) {
		c.Message += "; " + status.DeletionWaits
	}
	c.Message += status.UndoneInReview(s.Target.Status).Of(o).Remark()
	return &c
}

// Missed returns the cause for an edit that Git will not get. account is its author as namespace/name, or "" if that is no service
// account. howToAdd says how that account becomes an editor.
func Missed(e v1alpha1.MissedEdit, account, howToAdd string) *Cause {
	c := Cause{State: NotMirrored, Code: string(v1alpha1.MissedNotAnEditor), Remedy: "make the change in Git", Author: e.Author, Since: &e.At}
	switch {
	case e.Cause == v1alpha1.MissedReset:
		c.State, c.Code, c.Message, c.Remedy = WasReset, string(e.Code), Reset.Meaning, Reset.Remedy
	case e.Cause == v1alpha1.MissedEditorUnproven:
		c.Code = string(e.Cause)
		c.Message = "this edit is not committed, because its author is not known, and its field manager may be that of a program"
	case account == "":
		c.Message = "this edit is not committed, because spec.editors.excludedUsers of the GitTarget has its author"
	default:
		c.Message = "this edit is not committed, because service account " + account + " is no editor"
		c.Remedy += ". To commit the later edits of that account, " + howToAdd
	}
	return &c
}

// Lost returns the cause for an edit in the state NotMerged or Dropped.
func Lost(e v1alpha1.CommittedEdit) *Cause {
	c := Cause{State: NotMerged, Code: PullRequestClosed, Author: e.Author, Since: &e.At}
	if e.State == v1alpha1.EditDropped {
		c.State, c.Code = Dropped, EditDropped
	}
	c.Message = fmt.Sprintf("%s of %s in commit %.10s", For(e.State).Meaning, cmp.Or(e.Author, "an unknown user"), e.Commit)
	if e.Review != nil {
		c.Message += "; see " + v1alpha1.PullRequest{Branch: e.Review.Branch, URL: e.Review.URL}.String()
	}
	return &c
}
