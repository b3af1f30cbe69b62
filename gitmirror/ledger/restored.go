package ledger

import (
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/types"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
)

// originalsOf returns the records of an object from which these copies were made. The record of an undo has no ID, so the commit
// must match too.
func (l *Ledger) originalsOf(ref v1alpha1.ObjectReference, copies []Record) []*Record {
	return slices.DeleteFunc(slices.Clone(l.byObject[ref]), func(r *Record) bool {
		return !slices.ContainsFunc(copies, func(c Record) bool { return c.ID == r.ID && c.Commit.Commit == r.Commit.Commit })
	})
}

// SetRestored notes whether holdfast undo has removed these edits from the live object. The commit of the undo may come later.
func (l *Ledger) SetRestored(ref v1alpha1.ObjectReference, edits []Record, restored bool) {
	for _, r := range l.originalsOf(ref, edits) {
		r.Restored = restored
	}
}

// NoteRecreated notes that an undo has brought a deleted object back, with its earlier edits.
func (l *Ledger) NoteRecreated(ref v1alpha1.ObjectReference, uid types.UID) {
	for _, r := range l.byObject[ref] {
		r.UID = uid
	}
}

// Withdraw makes an edit Undone that the branch worker is not writing, such as a refused one. edit is a copy of its record. It
// reports false if the state has changed since that copy was made.
func (l *Ledger) Withdraw(edit Record, now time.Time) bool {
	r := l.find(edit.Edit)
	if r == nil || r.State != edit.State {
		return false
	}
	if len(r.Intent.Changes) > 0 {
		r.owed.fields = fieldsOf(r.Intent, false)
	}
	l.setState(r, v1alpha1.EditUndone, now)
	return true
}

// IsWithdrawn reports whether an undo has ended an edit before its push.
func (l *Ledger) IsWithdrawn(e Edit) bool {
	r := l.find(e)
	return r != nil && r.State == v1alpha1.EditUndone && !r.Pushed()
}
