package why

import (
	"cmp"
	"fmt"
	"slices"

	rbacv1 "k8s.io/api/rbac/v1"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/internal/render"
	"github.com/holdfast-gitops/holdfast/internal/status"
)

// historyOf joins the edits of the object and the other commits that have changed it, newest first.
func (q Question) historyOf(edits []Edit, changes []v1alpha1.PushedChange) (history []Change) {
	changes = slices.DeleteFunc(slices.Clone(changes), func(c v1alpha1.PushedChange) bool { return !render.SameObject(c.Object, q.Object) })
	for _, e := range edits {
		own := Change{
			At: e.At, Source: FromEdit, Author: e.Author, Action: e.Action, Commit: e.Commit, ChangedFields: e.ChangedFields(),
			Note: e.Note, Rewritten: e.Rewritten, DroppedAt: e.DroppedAt, Review: e.Review,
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

// droppedEdit returns the newest edit that the branch has lost, unless the object has changed in Git since; or nil.
func droppedEdit(history []Change) *Change {
	i := slices.IndexFunc(history, func(c Change) bool { return c.DroppedAt != nil })
	if i < 0 || slices.ContainsFunc(history[:i], func(c Change) bool { return !c.At.Before(history[i].DroppedAt) }) {
		return nil
	}
	return &history[i]
}

// droppedReason says which edit the branch has lost.
func droppedReason(edit *Change) *Reason {
	return EditDropped.because(fmt.Sprintf("the branch was rewritten, as by a force push, and has lost the edit of %s in commit %.10s",
		cmp.Or(edit.Author, "an unknown user"), edit.Commit))
}

// endsInLiveEdit reports whether the newest change of the object is a live edit: pushed to the branch, on its way, or refused.
func (f Finding) endsInLiveEdit() bool {
	if f.State != Mirrored || len(f.Edits) == 0 {
		return f.State == Waiting || f.State == Refused || f.State == InReview
	}
	newest := f.History[0]
	return newest.Commit == f.Edits[0].Commit && !newest.Rewritten && newest.DroppedAt == nil && newest.Review == nil
}

// undoCommand returns the command that takes back the newest change of the object, or "" if holdfast undo would not do that.
func (q Question) undoCommand(t *v1alpha1.GitTarget, f Finding) string {
	o := q.Object
	local := cmp.Or(t.Spec.KubeProviderRef.Name, v1alpha1.DefaultKubeProvider) == v1alpha1.DefaultKubeProvider
	if !f.endsInLiveEdit() || f.undoWouldFail() || !local || t.Spec.Suspend || o.Group == rbacv1.GroupName {
		return ""
	}
	if authors, _ := q.inReview(t, f.Edits); len(authors) > 1 {
		return ""
	}
	command := "holdfast undo " + status.ShellWord(status.KindArgument(o)+"/"+o.Name)
	if o.Namespace != "" {
		command += " -n " + status.ShellWord(o.Namespace)
	}
	return command
}
