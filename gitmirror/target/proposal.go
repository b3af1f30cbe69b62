package target

import (
	"slices"
	"time"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/gitmirror/capture"
	"github.com/holdfast-gitops/holdfast/gitmirror/proposal"
	"github.com/holdfast-gitops/holdfast/internal/object"
	"github.com/holdfast-gitops/holdfast/internal/render"
	"github.com/holdfast-gitops/holdfast/internal/writeback"
)

// Proposed says how the pull request of the target stands. Package proposal decides that; this core tells the user.
type Proposed struct {
	proposal.State
	Edits []v1alpha1.CommittedEdit // of the trail
}

func (e Proposed) fold(s *State) {
	was := s.proposed
	s.proposed = e
	if e.Last != nil && (was.Last == nil || was.Last.Branch != e.Last.Branch) {
		s.out.Notices = append(s.out.Notices, requestEnded(*e.Last, e.Edits)...)
		s.unchecked = append(s.unchecked, e.Lost...)
	}
	if e.Failure != "" && was.Failure == "" {
		s.tell(requestFailed(*e.Open, e.Failure))
	}
	if isNews(e.Open, was.Open) {
		s.tell(inReview(*e.Open))
	}
	for _, edit := range e.open() { // an apply that was running may have undone it before its push
		for _, field := range s.edits.TakeUndone(edit.Object) {
			if len(edit.ChangedFields().Fields) == 0 || hasField(edit, field) {
				s.tell(undoneInReview(edit, field, *e.Open))
			}
		}
	}
}

// isNews reports whether an open request has got its address, or needs a person. Both may be nil.
func isNews(is, was *v1alpha1.PullRequest) bool {
	switch {
	case is == nil, is.ObjectCount == 0, is.URL == "" && is.Message == "":
		return false
	case was == nil, was.Branch != is.Branch, was.URL != is.URL:
		return true
	}
	return is.Message != "" && is.Message != was.Message
}

// open returns the edits that applies must leave alone.
func (e Proposed) open() []v1alpha1.CommittedEdit {
	return slices.DeleteFunc(slices.Clone(e.Edits), func(edit v1alpha1.CommittedEdit) bool {
		return !edit.InReview() || !e.Has(edit.Document())
	})
}

// tellUndoneInReview tells if an applier or helm-controller has changed a field that is in review. No apply may bring the edit
// back. It goes by the names in the trail, because a review can last longer than the values of edits are remembered.
func (s *State) tellUndoneInReview(c capture.Candidate) {
	for _, edit := range s.proposed.open() {
		fields := c.Overwrites(edit.Object)
		if i := slices.IndexFunc(fields, func(field string) bool { return hasField(edit, field) }); i >= 0 {
			s.edits.TakeUndone(edit.Object)
			s.tell(undoneInReview(edit, fields[i], *s.proposed.Open))
			return
		}
	}
}

func hasField(edit v1alpha1.CommittedEdit, field string) bool {
	return slices.ContainsFunc(edit.ChangedFields().Fields, func(edited string) bool { return object.FieldsOverlap(edited, field) })
}

// values returns the changes in review as those of earlier Traces. helm-controller gets them only after the merge.
func (e Proposed) values() []*writeback.Values {
	var all []*writeback.Values
	for _, o := range e.Objects {
		all = append(all, &writeback.Values{Document: object.Referred(o.Object), Changes: o.Sum.Changes})
	}
	return all
}

// expects reports whether a pull request explains why a live object differs from the branch. It returns the document that the
// edits in review give, or nil if a Search cannot compare the object. appliedAt is when the last apply began.
func (e Proposed) expects(id object.Identity, appliedAt time.Time) (document map[string]any, explained bool) {
	isIt := func(o v1alpha1.ReviewedObject) bool { return render.SameObject(o.Object, id.Reference()) }
	for _, o := range e.Objects {
		switch {
		case !isIt(o.ReviewedObject):
		case o.Exact():
			return o.Sum.After, true
		default:
			return nil, true
		}
	}
	return nil, e.Last != nil && !appliedAt.After(e.Last.Since.Time) && slices.ContainsFunc(e.Last.Objects, isIt)
}

// hasProposed reports whether a change that a Search finds in an object of Helm went to a pull request, and was never deployed.
func (e Proposed) hasProposed(id object.Identity, c object.Change) bool {
	return slices.ContainsFunc(e.Edits, func(edit v1alpha1.CommittedEdit) bool {
		if edit.Review == nil || edit.AppliedWith != "" || edit.Object != id.Reference() || !hasField(edit, c.Path.String()) {
			return false
		}
		return !edit.InReview() || e.Personal // else a Trace finds out whether it is new
	})
}
