package target

import (
	"time"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/gitmirror/ledger"
)

// When an applier moves to another repository, branch or folder, the edits of its old target wait. They go to the target that writes
// the new place, the successor.

// Succeeds reports whether a target may get the waiting edits of another one, which its applier has left.
func (t Spec) Succeeds(old Spec) bool {
	sameApplier := t.Applier.Name != "" && t.Applier == old.Applier && t.ClusterUID == old.ClusterUID
	return old.Left && !t.Left && !t.Watches && sameApplier && t.Name.Namespace == old.Name.Namespace
}

// Missed reports whether a successor lacks a waiting edit of the old target. It has watched the object of that edit since a time.
func (t Spec) Missed(old Spec, edit ledger.Edit, since time.Time) bool {
	if t.Created.Before(old.Created) {
		return false
	}
	return edit.At.Before(since) || edit.Seen.Before(since)
}

// Unpushed returns the edits that wait, oldest first. It leaves out the objects from before the start, which each target finds itself.
func (s *State) Unpushed() (edits []ledger.Edit) {
	for _, r := range s.Ledger.In(v1alpha1.EditFindingValues, v1alpha1.EditWaiting) {
		if !r.Initial {
			edits = append(edits, r.Edit)
		}
	}
	return edits
}

// Inherited brings a waiting edit of the target that this one succeeds.
type Inherited struct{ Edit ledger.Edit }

func (e Inherited) fold(s *State) {
	edit := e.Edit
	if own := s.Ledger.Find(edit.Intent.Object, edit.ID); own != nil && !own.Initial {
		return
	}
	edit.ID = ledger.NewID(string(edit.ID), s.spec.Name.String()) // the object in this target's first list may have the old ID
	edit.Target = s.spec.Name
	edit.Resumed = true // this target did not see the branch then, and a later push must win
	s.enqueue(edit)
	s.out.News = true
}

// PassedOn says that a successor has a waiting edit now.
type PassedOn struct{ Edit ledger.Edit }

func (e PassedOn) fold(s *State) {
	s.Ledger.Forget(e.Edit, v1alpha1.EditFindingValues)
	s.Ledger.Forget(e.Edit, v1alpha1.EditWaiting)
	s.out.News = true
}
