package undo

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/gitmirror/ledger"
	"github.com/holdfast-gitops/holdfast/gitmirror/pullrequest"
	"github.com/holdfast-gitops/holdfast/internal/object"
	"github.com/holdfast-gitops/holdfast/internal/render"
)

// ByRun fits an undo that its author cannot restore to what a run can do. A run has only the values of the branch. Unless it keeps
// fields, it also skips a document that has any edit in review, so that all of these must go.
func (c Choice) ByRun(asked v1alpha1.UndoRequest, u Undo) (Undo, string, error) {
	if c.Branch.Proposal == nil || u.Proposed {
		return u, "", nil
	}
	const byHand = "only an apply can restore the object, and %s; set the value with kubectl"
	staying := c.stayingInReview(u)
	switch {
	case slices.ContainsFunc(u.Edits, c.cancels), c.Keeps && slices.ContainsFunc(staying, u.sharesField):
		return u, fmt.Sprintf(byHand, "the old value is still in review"), nil
	case c.Keeps:
		return u, "", nil
	case u.Commit == "" && u.Withdraws == "" && c.Branch.Proposal.Has(*asked.Object):
		return u, fmt.Sprintf(byHand, "applies skip it while it is in review"), nil
	case len(staying) == 0, u.Commit == "":
		return u, "", nil
	case asked.Commit != "":
		return u, fmt.Sprintf("%s has several edits in review, and an apply can only take back all of them; name the object, and no commit",
			object.Referred(staying[0].Commit.Document())), nil
	}
	return c.withAllInReview(u, staying)
}

// cancels reports whether a record is an undo in the request of its edit.
func (c Choice) cancels(r ledger.Record) bool {
	return slices.ContainsFunc(c.Committed, func(e v1alpha1.CommittedEdit) bool { return ledger.Cancels(r.Commit, e) })
}

// stayingInReview returns the other edits in review of the objects and documents of an undo, oldest first.
func (c Choice) stayingInReview(u Undo) (staying []ledger.Record) {
	for _, e := range slices.Backward(c.Committed) {
		isUndone := func(o v1alpha1.UndoneObject) bool {
			return render.SameObject(o.Object, e.Object) || render.SameObject(o.Object, e.Document())
		}
		ofObject := slices.ContainsFunc(u.Objects, isUndone)
		ofDocument := slices.ContainsFunc(u.Edited, func(id object.Identity) bool { return render.SameObject(id.Reference(), e.Document()) })
		related, goes := ofObject || ofDocument, ofObject && e.Commit == u.Commit
		if related && !goes && e.State == v1alpha1.EditInReview {
			staying = append(staying, slices.DeleteFunc(c.committedIn(e.Commit, e.Object), c.cancels)...)
		}
	}
	return staying
}

func (u Undo) sharesField(r ledger.Record) bool {
	return slices.ContainsFunc(u.Objects, func(o v1alpha1.UndoneObject) bool {
		overlaps := o.Action != v1alpha1.EditUpdate || slices.ContainsFunc(object.PathsOf(o.Fields), r.MayHaveChanged)
		return overlaps && render.SameObject(o.Object, r.Commit.Object)
	})
}

// withAllInReview widens the undo of one document to all that its request changes in it.
func (c Choice) withAllInReview(u Undo, staying []ledger.Record) (Undo, string, error) {
	request := c.Branch.Proposal.With(u.Edited[0].Reference())
	i := slices.IndexFunc(request.Edited, func(o pullrequest.Object) bool { return render.SameObject(o.Object, u.Edited[0].Reference()) })
	switch authors := request.Edited[i].Authors; {
	case request.Personal, request.Conflict != nil:
		return u, fmt.Sprintf("%s has a conflict or a person's commit; change the object back with kubectl, or close the request", request), nil
	case len(authors) > 1:
		return u, fmt.Sprintf("edits of %s by %s are in review, and an apply would discard all of them; set the value with kubectl",
			u.Edited[0], strings.Join(authors, " and ")), nil
	}
	u.Edit += allInReview
	u.From, u.To, u.Stay = c.Branch.Proposal.Tip, request.Head, nil
	u.Edits, u.Values = append(staying, u.Edits...), c.valuesInReview(request.Edited[i])
	c.Head = request.Head
	u, refusal, err := c.planRevert(u, func(change string) string { return "a later commit " + change })
	return u, cmp.Or(u.whyNoRightFits(), refusal), err
}

// allInReview ends UndoPlan.Edit of a widened undo, so that the dry run of one edit does not stand for all.
const allInReview = "+all"

// valuesInReview returns the edits whose Helm values a document has, as one edit of each object. It returns none without such edits.
func (c Choice) valuesInReview(o pullrequest.Object) (values []v1alpha1.CommittedEdit) {
	edits := slices.DeleteFunc(slices.Clone(c.Committed), func(e v1alpha1.CommittedEdit) bool {
		return !e.InReview() || e.Helm == nil || !render.SameObject(e.Helm.Document, o.Object)
	})
	// If the status lacks a part, the undo counts as one of the document, and needs the right to change that.
	if len(edits) < o.Commits || slices.ContainsFunc(edits, func(e v1alpha1.CommittedEdit) bool { return len(e.Helm.Undo) == 0 }) {
		return nil
	}
	var all []v1alpha1.UndoneObject
	for _, e := range slices.Backward(edits) {
		for _, undone := range e.Helm.Undo {
			all = withUndone(all, undone)
		}
	}
	for _, e := range edits {
		if !slices.ContainsFunc(values, func(newer v1alpha1.CommittedEdit) bool { return newer.Object == e.Object }) {
			e.Helm = e.Helm.DeepCopy()
			e.Helm.Undo = all
			values = append(values, e)
		}
	}
	return values
}

// withUndone adds the undo of a later edit to those of earlier ones. The first edit of a field says whether it was added.
func withUndone(all []v1alpha1.UndoneObject, later v1alpha1.UndoneObject) []v1alpha1.UndoneObject {
	i := slices.IndexFunc(all, func(o v1alpha1.UndoneObject) bool { return o.Object == later.Object })
	if i < 0 {
		return append(all, *later.DeepCopy())
	}
	for _, field := range later.Fields {
		if !object.PathsOf(all[i].Fields).Overlaps(object.PathOf(field)) {
			all[i].Fields = append(all[i].Fields, field)
		}
	}
	return all
}
