package why

import (
	"slices"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/internal/binding"
	"github.com/holdfast-gitops/holdfast/internal/object"
	"github.com/holdfast-gitops/holdfast/internal/render"
	"github.com/holdfast-gitops/holdfast/internal/status/editstate"
)

// historyOf joins the edits of the object and the other commits that have changed it, newest first.
func (q Question) historyOf(edits []Edit, changes []v1alpha1.PushedChange) (history []Change) {
	changes = slices.DeleteFunc(slices.Clone(changes), func(c v1alpha1.PushedChange) bool { return !render.SameObject(c.Object, q.Object) })
	for _, e := range edits {
		own := Change{
			At: e.At, Source: FromEdit, Author: e.Author, Action: e.Action, Commit: e.Commit, ChangedFields: e.ChangedFields(),
			State: e.State, Undoes: e.Undoes, Note: e.Note, Rewritten: e.Rewritten, DroppedAt: e.DroppedAt, Review: e.Review,
		}
		if e.Helm != nil {
			own.Values = e.Helm.Values
		}
		for len(changes) > 0 && isNewer(changes[0], e) {
			history, changes = append(history, pushed(changes[0])), changes[1:]
		}
		history = append(history, own)
	}
	for _, c := range changes {
		history = append(history, pushed(c))
	}
	return history
}

// isNewer reports whether a change came after an edit. It must not have come after a newer edit. The branch decides the order, and
// the clocks only if the branch may lack the edit's commit.
func isNewer(c v1alpha1.PushedChange, e Edit) bool {
	if e.Rewritten || e.DroppedAt != nil || e.Review != nil && c.After != e.Commit {
		return !c.At.Before(&e.At)
	}
	return c.After == e.Commit
}

func pushed(c v1alpha1.PushedChange) Change {
	change := Change{At: c.At, Source: FromPush, Author: c.Author, Action: c.Action, Commit: c.Commit, ChangedFields: c.ChangedFields}
	if c.LiveEdit {
		change.Source = FromEdit
	}
	return change
}

// isLost reports whether the change is an edit that was not merged, or that the branch has dropped.
func (c Change) isLost() bool {
	return c.State == v1alpha1.EditNotMerged || c.State == v1alpha1.EditDropped
}

// lostEdit returns the newest lost edit, unless Git has got another edit of the object since the loss, or a push
// of the same fields; or nil. After a push of other fields, the lost edit can still be live.
func lostEdit(history []Change) *Change {
	for i, lost := range history {
		if !lost.isLost() {
			continue
		}
		newer := slices.DeleteFunc(slices.Clone(history[:i]), func(c Change) bool {
			pushesOtherFields := c.Source == FromPush && !c.mayOverlap(lost)
			return c.isLost() || pushesOtherFields
		})
		if !changedSinceLoss(lost, newer) {
			return &history[i]
		}
	}
	return nil
}

// changedSinceLoss reports whether one of the newer changes came after the force push, the close or the merge that has lost an edit.
func changedSinceLoss(lost Change, newer []Change) bool {
	if lost.DroppedAt != nil {
		return slices.ContainsFunc(newer, func(c Change) bool { return !c.At.Before(lost.DroppedAt) })
	}
	merge := lost.mergedIn()
	if merge == "" {
		return len(newer) > 0
	}
	newer = slices.DeleteFunc(slices.Clone(newer), func(c Change) bool { return c.mergedIn() == merge })
	if len(newer) == 1 && newer[0].State == "" {
		return false // this push may be the merge, because MergedIn can be a later commit
	}
	return len(newer) > 0 && newer[0].Commit != merge
}

func (c Change) mergedIn() string {
	if c.Review == nil {
		return ""
	}
	return c.Review.MergedIn
}

// noteTrouble adds a note if the newest edit needs a user, or is not live. addRelease knows more of a failed upgrade, and notes that.
func (f *Finding) noteTrouble() {
	if len(f.Edits) == 0 {
		return
	}
	state := f.Edits[0].State
	needsUser := editstate.For(state).Stage == editstate.Troubled && state != v1alpha1.EditUpgradeFailed
	if needsUser || f.isUndoneByApply() {
		f.Notes = append(f.Notes, *Code("Edit" + state).inState(state))
	}
}

// isUndoneByApply reports whether Git has the newest edit, and an apply has given its field another value.
func (f Finding) isUndoneByApply() bool {
	return len(f.Edits) > 0 && (f.Edits[0].State == v1alpha1.EditOvertaken || f.Edits[0].State == v1alpha1.EditOverridden)
}

// endsInLiveEdit reports whether the newest change of the object is a live edit: pushed to the branch, on its way, or refused.
// Like holdfast undo, it skips each undo and the edit that it took back, and the pushes of other fields.
func (f Finding) endsInLiveEdit() bool {
	if f.State != editstate.Mirrored {
		return f.State == editstate.Waiting || f.State == editstate.InReview || f.State == editstate.Refused
	}
	var pushes []Change
	for _, c := range f.History {
		switch {
		case c.Source == FromPush:
			pushes = append(pushes, c)
		case c.State == v1alpha1.EditUndone, c.Undoes != "":
		case slices.ContainsFunc(pushes, c.mayOverlap):
			return false
		default:
			return c.State != "" && editstate.For(c.State).Stage != editstate.TakenBack && !c.Rewritten && c.Review == nil
		}
	}
	return false
}

// mayOverlap reports false only if two changes are known to be about different fields.
func (c Change) mayOverlap(other Change) bool {
	return object.MayOverlap(c.ChangedFields, other.ChangedFields)
}

// undoCommand returns the command that takes back the newest change of the object, or "" if holdfast undo would not do that.
func (q Question) undoCommand(m Mirror, f Finding) string {
	t, o := m.Target, q.Object
	if !f.endsInLiveEdit() || f.undoWouldFail() {
		return ""
	}
	lacksValues := func(e v1alpha1.WaitingEdit) bool { return e.Object == o && e.State == v1alpha1.EditFindingValues }
	authors, _ := q.inReview(q.requestIn(t, f.Edits), f.Edits)
	needsRestore := len(authors) > 1 || slices.ContainsFunc(t.Status.Waiting, lacksValues)
	canRestore := m.Trigger != nil && binding.HandsOver(m.Trigger)
	if needsRestore && !canRestore {
		return ""
	}
	if f.State == editstate.Refused {
		return q.editsOf(t).UndoOf(o, *f.Since).Command
	}
	return q.editsOf(t).Undo(o).Command
}

// editsOf returns a GitTarget with commands for this caller. They need not name a GitTarget that the caller has found from a
// connected cluster.
func (q Question) editsOf(t *v1alpha1.GitTarget) editstate.Seen {
	seen := editstate.In(t)
	if q.FromConnected {
		seen.Commands.InOtherCluster, seen.Commands.Context = false, q.Context
	}
	return seen
}
