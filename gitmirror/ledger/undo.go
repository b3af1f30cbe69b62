package ledger

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/gitmirror/ledger/trailer"
	"github.com/holdfast-gitops/holdfast/internal/object"
	"github.com/holdfast-gitops/holdfast/internal/render"
	"github.com/holdfast-gitops/holdfast/internal/status/editstate"
	"github.com/holdfast-gitops/holdfast/internal/writeback"
)

// An undo in the request of its edit cancels that edit at once. In another request it is an edit in review itself, and the edit
// that it takes back keeps its state until the merge.

// Undoing is what the commit of an undo takes back.
type Undoing struct {
	Objects []v1alpha1.UndoneObject
	Edits   []Record
}

// Undoes reports whether a commit is the undo of an edit.
func Undoes(undo, edit v1alpha1.CommittedEdit) bool {
	ofSibling := edit.Helm != nil && undo.Helm != nil && edit.Object != undo.Object
	return undo.Undoes != "" && undo.Undoes == edit.Commit && !ofSibling && render.SameObject(edit.Document(), undo.Document())
}

// ShareRequest reports whether two edits went to the same review branch.
func ShareRequest(a, b v1alpha1.CommittedEdit) bool {
	return a.Review != nil && b.Review != nil && a.Review.Branch == b.Review.Branch
}

// Cancels reports whether a commit takes an edit out of its request.
func Cancels(undo, edit v1alpha1.CommittedEdit) bool {
	return Undoes(undo, edit) && ShareRequest(undo, edit)
}

// proposes reports whether a record asks its request for a change, as all do but an undo that Cancels.
func (l *Ledger) proposes(r *Record) bool {
	return r.Commit.Undoes == "" || !slices.ContainsFunc(l.records, func(edit *Record) bool { return Cancels(r.Commit, edit.Commit) })
}

// isEndedBy reports whether an undo has taken the edit back, and still counts.
func (r *Record) isEndedBy(undo *Record) bool {
	if Cancels(undo.Commit, r.Commit) {
		return undo.State != v1alpha1.EditUndone
	}
	return Undoes(undo.Commit, r.Commit) && CommitOnBranch(undo.view()) != "" && editstate.For(undo.State).Stage != editstate.TakenBack
}

// followUndo ends the edits that an undo takes back. If the undo is itself taken back, they count again.
func (l *Ledger) followUndo(undo *Record, now time.Time) {
	if undo.Commit.Undoes == "" {
		return
	}
	declined := undo.State == v1alpha1.EditNotMerged && undo.debt.first.IsZero() && l.proposes(undo)
	if declined { // a run must bring the edit back
		undo.debt.first, undo.debt.at = now, now
	}
	for _, r := range l.records[:slices.Index(l.records, undo)] {
		if !Undoes(undo.Commit, r.Commit) {
			continue
		}
		r.Restored = r.Restored && !declined
		switch ended := slices.ContainsFunc(l.records, r.isEndedBy); {
		case ended == (r.end == v1alpha1.EditUndone):
			continue
		case ended:
			r.end = v1alpha1.EditUndone
		case r.Commit.InReview():
			r.end, r.debt.first, r.debt.at = "", time.Time{}, time.Time{}
		default:
			r.end = ""
		}
		l.restate(r, now)
		l.followUndo(r, now)
	}
}

// takeUndo completes the record of an undo that has gone to a review branch. Each needs its fields, because one that misses the
// merge of its edit goes on to the next request.
func (l *Ledger) takeUndo(undo *Record, o Outcome) {
	if undo.Commit.Undoes == "" || undo.Commit.Review == nil {
		return
	}
	edits := l.among(undo.Commit.Object, o.Undo.Edits)
	undo.reverse(edits, o.Undo.Objects)
	for _, r := range edits {
		if r.Commit.Commit != undo.Commit.Undoes && ShareRequest(r.Commit, undo.Commit) { // the commit names only the newest
			r.end = v1alpha1.EditUndone
			l.restate(r, o.At)
		}
	}
}

// reverse gives the record of an undo the opposite of its edits. After a restart, only the plan has their fields.
func (r *Record) reverse(edits []*Record, planned []v1alpha1.UndoneObject) {
	r.Intent.Gone, r.debt.created = r.Commit.Action == v1alpha1.EditDelete, r.Commit.Action == v1alpha1.EditCreate
	if r.Commit.Action != v1alpha1.EditUpdate {
		return
	}
	var back writeback.Intent
	for _, edit := range slices.Backward(edits) {
		r.UID, back.Changes = cmp.Or(r.UID, edit.UID), withReversed(back.Changes, edit.Intent.Changes)
		if values := edit.Intent.Values; values != nil {
			back.Values = cmp.Or(back.Values, &writeback.Values{Release: values.Release, Document: values.Document})
			back.Values.Changes = withReversed(back.Values.Changes, values.Changes)
		}
	}
	r.Intent.Values, r.debt.fields = back.Values, fieldsOf(back, false)
	for _, o := range planned {
		for _, field := range o.Fields {
			if len(back.Changes) == 0 && o.Object == r.Commit.Object {
				r.debt.fields = append(r.debt.fields, v1alpha1.UndoneField{Path: field.Path})
			}
		}
	}
	if len(edits) > 0 && edits[0].Commit.Commit == r.Commit.Undoes { // no scan names the fields of a commit in review
		r.Commit.Changed = edits[0].Commit.Changed
	}
}

func withReversed(all, changes []object.Change) []object.Change {
	for _, c := range slices.Backward(changes) {
		all = object.Join(all, []object.Change{c.Reversed()})
	}
	return all
}

// MayHaveChanged reports whether a pushed edit may have changed a field of its live object.
func (r *Record) MayHaveChanged(field object.Path) bool {
	if NamesAllFields(r.Commit.ChangedFields()) {
		return r.CommittedFields().Overlaps(field.String())
	}
	isWhole := r.Commit.Action != v1alpha1.EditUpdate || len(r.debt.fields) == 0
	return isWhole || object.PathsOf(r.debt.fields).Overlaps(field)
}

// NamesAllFields reports whether a status has the full name of each changed field.
func NamesAllFields(changed v1alpha1.ChangedFields) bool {
	isCut := func(name string) bool { return len(name) >= object.MaxFieldRunes }
	return len(changed.Fields) > 0 && changed.MoreFields == 0 && !slices.ContainsFunc(changed.Fields, isCut)
}

// IsNamedIn reports whether a commit message is that of an edit. An undo has no id.
func IsNamedIn(edit v1alpha1.CommittedEdit, message string) bool {
	if edit.Undoes != "" {
		return trailer.Undoes.Of(message) == edit.Undoes
	}
	return slices.Contains(strings.Fields(trailer.Edits.Of(message)), edit.ID)
}
