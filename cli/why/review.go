package why

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/internal/render"
)

// requestIn returns the open pull request with edits of the object, or nil. Both lists of the status are bounded, and only edits
// has the objects that Helm makes.
func (q Question) requestIn(t *v1alpha1.GitTarget, edits []Edit) *v1alpha1.PullRequest {
	edits = withoutUndoneInReview(edits)
	for _, request := range slices.Backward(t.Status.OpenPullRequests()) {
		isListed := slices.ContainsFunc(request.Objects, func(o v1alpha1.ReviewedObject) bool { return render.SameObject(o.Object, q.Object) })
		hasEdit := slices.ContainsFunc(edits, func(e Edit) bool { return e.State == v1alpha1.EditInReview && e.proposedIn(request) })
		if isListed || hasEdit {
			return &request
		}
	}
	for _, e := range edits {
		if e.State == v1alpha1.EditInReview && e.Review != nil { // the status lists a request only after the host has answered
			return &v1alpha1.PullRequest{Branch: e.Review.Branch, URL: e.Review.URL}
		}
	}
	return nil
}

// withoutUndoneInReview leaves out each edit that holdfast undo has taken back within its open request, and that undo. A merge
// changes nothing for them.
func withoutUndoneInReview(edits []Edit) []Edit {
	cancels := func(undo, edit Edit) bool {
		return undo.Undoes != "" && undo.Undoes == edit.Commit && undo.InReview() && edit.InReview() && undo.Review.Branch == edit.Review.Branch
	}
	return slices.DeleteFunc(slices.Clone(edits), func(e Edit) bool {
		return slices.ContainsFunc(edits, func(other Edit) bool { return cancels(e, other) || cancels(other, e) })
	})
}

// showClosed marks the reviews of a request in its grace period as closed. A status has them as open. The request may be nil.
func showClosed(history []Change, request *v1alpha1.PullRequest) {
	if request == nil || request.ClosedAt.IsZero() {
		return
	}
	for i, c := range history {
		if c.State == v1alpha1.EditInReview && c.Review != nil && c.Review.Branch == request.Branch {
			closed := *c.Review
			closed.State = v1alpha1.ReviewClosed
			history[i].Review = &closed
		}
	}
}

func (e Edit) proposedIn(request v1alpha1.PullRequest) bool {
	return e.Review != nil && e.Review.Branch == request.Branch
}

// inReview returns the known authors of the object's edits in its pull request, and the time of the newest edit. The time
// is nil if the request is.
func (q Question) inReview(request *v1alpha1.PullRequest, edits []Edit) (authors []string, since *metav1.Time) {
	if request == nil {
		return nil, nil
	}
	for _, reviewed := range request.Objects {
		if render.SameObject(reviewed.Object, q.Object) {
			authors, since = append(authors, reviewed.Authors...), &request.Since
		}
	}
	for _, edit := range slices.Backward(edits) {
		if edit.State == v1alpha1.EditInReview {
			authors, since = append(authors, edit.Author), &edit.At
		}
	}
	authors = slices.DeleteFunc(authors, func(author string) bool { return author == "" })
	slices.Sort(authors)
	return slices.Compact(authors), since
}

// reviewNotes says for which request the object's applier waits, and which of its edits a later push has taken out of a request.
// own is the request with its edits, or nil.
func (q Question) reviewNotes(m Mirror, own *v1alpha1.PullRequest, edits []Edit) (notes []Reason) {
	if m.Trigger != nil {
		switch obstacle := m.Trigger.Reported().Obstacle; {
		case obstacle == nil, obstacle.Reason != v1alpha1.ReasonWaitingForReview:
		case own != nil && own.Branch == obstacle.ReviewBranch:
			notes = append(notes, *WaitingForReview.because("an apply waits for the request of this edit: " + obstacle.Message))
		default:
			notes = append(notes, *WaitingForReview.because(obstacle.Message))
		}
	}
	requests := m.Target.Status.OpenPullRequests()
	if last := m.Target.Status.LastPullRequest; last != nil && own == nil {
		requests = append(requests, *last)
	}
	for _, request := range requests {
		for _, o := range request.Superseded {
			hasValues := slices.ContainsFunc(edits, func(e Edit) bool { return e.proposedIn(request) && render.SameObject(o.Object, e.Document()) })
			if hasValues || render.SameObject(o.Object, q.Object) {
				what := cmp.Or(strings.Join(o.Fields, ", "), "the object")
				notes = append(notes, *EditSuperseded.because(fmt.Sprintf("a later push has changed %s, so that edit has left %s", what, request)))
			}
		}
	}
	return notes
}
