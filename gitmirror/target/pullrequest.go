package target

import (
	"cmp"
	"slices"
	"time"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/gitmirror/ledger"
	"github.com/holdfast-gitops/holdfast/gitmirror/pullrequest"
	"github.com/holdfast-gitops/holdfast/internal/object"
	"github.com/holdfast-gitops/holdfast/internal/render"
	"github.com/holdfast-gitops/holdfast/internal/writeback"
)

// PullRequests brings the state of the target's pull requests. Package pullrequest decides that state; this package tells the
// user.
type PullRequests struct{ pullrequest.State }

func (e PullRequests) fold(s *State) {
	was := s.pullRequests
	s.pullRequests = e
	for _, ended := range e.Ended {
		if was.EndOf(ended.Branch) == nil {
			s.tellSuperseded(ended.PullRequest, was.On(ended.Branch))
			s.out.Notices = append(s.out.Notices, requestEnded(ended.PullRequest, s.Ledger.Committed(), s.spec)...)
		}
	}
	if failing := e.Failing(); failing != nil && was.Failing() == nil {
		s.tell(requestFailed(failing.PullRequest, failing.Failure))
	}
	for _, branch := range e.Unproven {
		if !slices.Contains(was.Unproven, branch) {
			s.tell(unprovenBranch(branch))
		}
	}
	for _, open := range e.Open {
		s.tellSuperseded(open.PullRequest, was.On(open.Branch))
		if needsReviewEvent(open, was.On(open.Branch)) {
			s.tell(inReview(open.PullRequest))
		}
	}
	for _, r := range s.Ledger.In(v1alpha1.EditInReview) { // an apply that was running may have undone it before its push
		s.tellUndoneInReview(r, nil)
	}
}

// tellSuperseded tells once of each field that a push has taken out of a pull request. was may be nil.
func (s *State) tellSuperseded(is v1alpha1.PullRequest, was *pullrequest.Request) {
	for _, o := range is.Superseded {
		told := false
		for _, old := range cmp.Or(was, &pullrequest.Request{}).Superseded {
			if old.Object == o.Object {
				o.Fields = slices.DeleteFunc(slices.Clone(o.Fields), func(field string) bool { return slices.Contains(old.Fields, field) })
				told = len(o.Fields) == 0
			}
		}
		if !told {
			s.tell(editSuperseded(is, o, s.Ledger.Committed()))
		}
	}
}

// needsReviewEvent reports whether an open pull request has a new URL, or a new message for the user. was may be nil.
func needsReviewEvent(is pullrequest.Request, was *pullrequest.Request) bool {
	switch {
	case is.ObjectCount == 0, is.URL == "" && is.Message == "":
		return false
	case was == nil, was.URL != is.URL:
		return true
	}
	return is.Message != "" && is.Message != was.Message
}

// tellUndoneInReview sends an Event if an applier or helm-controller has reset a field in review, and reports whether it did.
// applied are the changes of that write. They are compared by name, because a record from before the start has no values.
func (s *State) tellUndoneInReview(r *ledger.Record, applied []object.Change) bool {
	request := s.pullRequests.With(r.Commit.Document())
	if r.State != v1alpha1.EditInReview || request == nil {
		return false
	}
	fields := s.Ledger.DrainResetFields(r)
	for _, c := range applied {
		if r.CommittedFields().Overlaps(c.Path.String()) {
			fields = append(fields, c.Path.String())
		}
	}
	fields = slices.DeleteFunc(fields, func(field string) bool { return !r.Proposes(field) })
	if len(fields) > 0 {
		s.tell(undoneInReview(r.Commit, fields[0], request.PullRequest))
	}
	return len(fields) > 0
}

// values returns the changes in review, for a ValuesSearch. helm-controller gets them only after the merge.
func (e PullRequests) values() []*writeback.Values {
	var all []*writeback.Values
	for _, o := range e.Objects() {
		all = append(all, &writeback.Values{Document: object.Referred(o.Object), Changes: o.Sum.Changes})
	}
	return all
}

// withEditsInReview returns a document with its edits in review, and reports whether a pull request explains why the live object
// differs from the branch. edited is nil if the expected object is not known, as after a close that is not applied yet. appliedAt
// is when the last apply began.
func (e PullRequests) withEditsInReview(id object.Identity, document map[string]any, appliedAt time.Time) (edited map[string]any, explained bool) {
	isIt := func(o v1alpha1.ReviewedObject) bool { return render.SameObject(o.Object, id.Reference()) }
	for _, o := range e.Objects() {
		switch {
		case !isIt(o.ReviewedObject):
		case o.Exact() && !o.First.Personal:
			edited, _ = o.Sum.Onto(document)
			return edited, true
		default:
			return nil, true
		}
	}
	return nil, slices.ContainsFunc(e.Ended, func(ended pullrequest.Ended) bool {
		return !ledger.WasSuperseded(ended.PullRequest) && !appliedAt.After(ended.Since.Time) && slices.ContainsFunc(ended.Objects, isIt)
	})
}

// changedByPerson reports whether a person has changed the pull request of an edit in review.
func (e PullRequests) changedByPerson(edit v1alpha1.CommittedEdit) bool {
	request := e.On(edit.Review.Branch)
	return request != nil && request.Personal
}
