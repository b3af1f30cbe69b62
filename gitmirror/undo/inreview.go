package undo

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/gitmirror/ledger"
	"github.com/holdfast-gitops/holdfast/gitmirror/pullrequest"
	"github.com/holdfast-gitops/holdfast/internal/object"
	"github.com/holdfast-gitops/holdfast/internal/render"
	"github.com/holdfast-gitops/holdfast/internal/status/editstate"
	"github.com/holdfast-gitops/holdfast/internal/writeback"
)

// The ledger names an edit by the commit that was pushed. A rewrite of the review branch, a rebase and a squash replace that
// commit, and a new store does not get it.

const (
	// maxCopySearch is how many messages before a merge are searched for the copy of a commit.
	maxCopySearch = 1000
	// maxSquashSearch is how many commits before a merge are built to find a squash.
	maxSquashSearch = 20
)

// routed returns the commit that an undo goes on, and reports whether the undo needs a review of its own.
func (c Choice) routed(edits []v1alpha1.CommittedEdit) (head string, proposed bool, refusal string) {
	p := c.Branch.Proposal
	if p == nil {
		return c.Head, false, ""
	}
	var request *pullrequest.Request
	for _, e := range edits {
		other := p.With(e.Document())
		if request != nil && other != nil && other != request {
			return "", false, fmt.Sprintf("the objects of commit %.10s are in different pull requests now; name one object at a time", e.Commit)
		}
		request = cmp.Or(request, other)
	}
	if request == nil {
		return p.Tip, true, ""
	}
	if request.Blocked() {
		return "", false, fmt.Sprintf("%s takes no commit now (%s); change the object back with kubectl", request, request.Message)
	}
	return request.Head, edits[0].Review == nil || edits[0].Review.Branch != request.Branch, ""
}

// planReviewed is planCommit for edits that went to a review branch.
func (c Choice) planReviewed(u Undo, edits []v1alpha1.CommittedEdit) (Undo, string, error) {
	edit := edits[0]
	merged := ledger.CommitOnBranch(edit) != "" && edit.DroppedAt == nil
	if inGit := merged || edit.InReview(); !inGit || edit.State == v1alpha1.EditSuperseded {
		return Undo{}, fmt.Sprintf("commit %.10s is neither in review nor merged: %s; name an earlier edit with --commit",
			edit.Commit, editstate.For(editstate.Of(edit)).Meaning), nil
	}
	u.To = c.copyInReview(edit)
	if _, _, unread := c.span(u); unread != nil {
		var err error
		if u, err = c.withMerge(u, edits); err != nil || u.To == "" {
			return Undo{}, fmt.Sprintf("a squash or a force push has replaced commit %.10s, and its old values are not known any more; "+
				"change the object back with kubectl", edit.Commit), err
		}
	}
	return c.planRevert(u, func(change string) string { return c.inTheWayOfReviewed(edits, change) })
}

// copyInReview returns the commit by which its open request has an edit now, or "".
func (c Choice) copyInReview(edit v1alpha1.CommittedEdit) (hash string) {
	if c.Branch.Proposal == nil || !edit.InReview() {
		return ""
	}
	isOfDocument := func(part writeback.Transition) bool {
		return render.SameObject(part.Object.Reference(), edit.Document())
	}
	for _, commit := range cmp.Or(c.Branch.Proposal.On(edit.Review.Branch), &pullrequest.Request{}).Commits {
		switch {
		case commit.Hash == edit.Commit:
			return commit.Hash
		case ledger.IsNamedIn(edit, commit.Message) && slices.ContainsFunc(commit.Parts, isOfDocument):
			hash = commit.Hash
		}
	}
	return hash
}

// withMerge gives an undo the commit by which a merge, or a person's rewrite of the request, has brought its edits. That may have
// other changes too. To stays empty if the edits cannot be told from those.
func (c Choice) withMerge(u Undo, edits []v1alpha1.CommittedEdit) (Undo, error) {
	u.To, u.Only, u.Fields = "", true, map[object.Identity][]string{}
	mergedIn, named := ledger.CommitOnBranch(edits[0]), true
	for _, e := range edits {
		id, names := object.Referred(e.Document()), fieldsInGit(e)
		u.Fields[id] = append(u.Fields[id], names...)
		if e.Action == v1alpha1.EditUpdate && len(names) == 0 {
			named = false
		}
	}
	if !named {
		u.Fields = nil
	}
	rivals := c.rivalsOf(edits)
	copies, err := c.copiesBefore(cmp.Or(mergedIn, c.Head), append(rivals, edits[0]))
	own := copies[edits[0].Commit]
	isJoined := func(rival v1alpha1.CommittedEdit) bool { return own == "" || cmp.Or(copies[rival.Commit], own) == own }
	switch {
	case err != nil, slices.ContainsFunc(rivals, isJoined):
	case own != "":
		u.To = own
	case named:
		u.To, err = c.squashBefore(mergedIn, u, edits[0].Action)
	}
	return u, err
}

// fieldsInGit names the fields of its document that an edit has changed. It returns nil unless all are known.
func fieldsInGit(e v1alpha1.CommittedEdit) (names []string) {
	if e.Helm == nil && ledger.NamesAllFields(e.ChangedFields()) {
		return e.Changed.Fields
	}
	if e.Helm == nil || e.Helm.Document.Kind == "ConfigMap" { // that has all values in one text
		return nil
	}
	if len(e.Helm.Values) == v1alpha1.MaxFields || !ledger.NamesAllFields(v1alpha1.ChangedFields{Fields: e.Helm.Values}) {
		return nil
	}
	for _, name := range e.Helm.Values {
		names = append(names, "spec.values."+name, "values."+name)
	}
	return names
}

// touches reports whether another edit may have changed a field of one of the edits.
func touches(other v1alpha1.CommittedEdit, edits []v1alpha1.CommittedEdit) bool {
	return slices.ContainsFunc(edits, func(e v1alpha1.CommittedEdit) bool {
		return ledger.MayOverlap(other, e.Document(), v1alpha1.ChangedFields{Fields: fieldsInGit(e)})
	})
}

// rivalsOf returns the other edits of the same request and fields. A squash loses the values between them.
func (c Choice) rivalsOf(edits []v1alpha1.CommittedEdit) []v1alpha1.CommittedEdit {
	return slices.DeleteFunc(slices.Clone(c.Committed), func(other v1alpha1.CommittedEdit) bool {
		cancelsOut := slices.ContainsFunc(c.Committed, func(e v1alpha1.CommittedEdit) bool {
			isPair := ledger.Cancels(e, other) || ledger.Cancels(other, e)
			return isPair && e.Commit != edits[0].Commit
		})
		return cancelsOut || other.Commit == edits[0].Commit || !ledger.ShareRequest(other, edits[0]) || !touches(other, edits)
	})
}

// copiesBefore returns the newest commit with the message of each edit, by the commit that was pushed.
func (c Choice) copiesBefore(head string, edits []v1alpha1.CommittedEdit) (map[string]string, error) {
	copies, walked := map[string]string{}, 0
	err := c.Store.Walk(head, "", func(hash, message string) bool {
		for _, e := range edits {
			if ledger.IsNamedIn(e, message) {
				copies[e.Commit] = cmp.Or(copies[e.Commit], hash)
			}
		}
		walked++
		return len(copies) < len(edits) && walked < maxCopySearch
	})
	return copies, err
}

// squashBefore returns the newest commit up to mergedIn that has changed the fields of an undo, or "". That is no later push,
// because an edit counts as merged only if mergedIn has its values.
func (c Choice) squashBefore(mergedIn string, u Undo, action v1alpha1.EditAction) (string, error) {
	isInverse := func(o v1alpha1.UndoneObject) bool {
		ofSameKind := (o.Action == v1alpha1.EditUpdate) == (action == v1alpha1.EditUpdate)
		return ofSameKind && render.SameObject(o.Object, u.Edited[0].Reference())
	}
	u.To = mergedIn
	for i := 0; i < maxSquashSearch && u.To != ""; i++ {
		plan, err := c.revert(u.To, u)
		if err != nil || slices.ContainsFunc(plan.Objects, isInverse) {
			return u.To, err
		}
		if u.To, err = c.Store.Parent(u.To); err != nil {
			return "", err
		}
	}
	return "", nil
}

// inTheWayOfReviewed is inTheWay for edits from which no line of commits need lead to the head.
func (c Choice) inTheWayOfReviewed(edits []v1alpha1.CommittedEdit, change string) string {
	for _, e := range c.Committed {
		if e.Commit == edits[0].Commit {
			break
		}
		if c.stands(e) && editstate.For(e.State).Stage != editstate.TakenBack && touches(e, edits) {
			return laterEdit(e, change)
		}
	}
	return fmt.Sprintf("a later push is in the way: it %s; revert that commit in Git, or set the value with kubectl", change)
}
