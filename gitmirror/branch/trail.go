package branch

import (
	"slices"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/internal/object"
	"github.com/holdfast-gitops/holdfast/internal/writeback"
)

// Written is an object whose document a commit changes.
type Written struct {
	Object object.Identity
	Action v1alpha1.EditAction
}

// writtenBy returns the first objects of a plan, as many as a status can name.
func writtenBy(plan writeback.Result) (written []Written) {
	for _, id := range plan.Written[:min(len(plan.Written), v1alpha1.MaxCommittedEdits)] {
		action := v1alpha1.EditUpdate
		switch {
		case slices.Contains(plan.Removed, id):
			action = v1alpha1.EditDelete
		case slices.Contains(plan.Created, id):
			action = v1alpha1.EditCreate
		}
		written = append(written, Written{id, action})
	}
	return written
}

// recordCommit adds the edits of a pushed write to those that the target reports.
func (t *target) recordCommit(now time.Time, w *pending, commit string) {
	var edits []v1alpha1.CommittedEdit
	for _, o := range w.written {
		edits = append(edits, v1alpha1.CommittedEdit{
			Object: o.Object.Reference(), Action: o.Action, Author: w.Author.User, Commit: commit, At: inSeconds(now),
		})
	}
	t.committed = JoinCommitted(edits, t.committed)
}

// JoinCommitted returns a new list with the edits of both, newest first, within the bounds of a status. An edit that is in
// both has the place that it has in newer, and the fields that it has in older.
func JoinCommitted(newer, older []v1alpha1.CommittedEdit) (all []v1alpha1.CommittedEdit) {
	count := map[v1alpha1.ObjectReference]int{}
	for _, edit := range slices.Concat(newer, older) {
		i := slices.IndexFunc(all, func(e v1alpha1.CommittedEdit) bool { return e.Commit == edit.Commit && e.Object == edit.Object })
		switch {
		case i >= 0:
			all[i] = edit
		case len(all) < v1alpha1.MaxCommittedEdits && count[edit.Object] < v1alpha1.MaxEditsPerObject:
			all = append(all, edit)
			count[edit.Object]++
		}
	}
	return all
}

// addWaiting adds to the state of each target the edits that are not pushed.
func (s State) addWaiting(targets map[types.NamespacedName]TargetState) {
	add := func(name types.NamespacedName, edits []windowEdit) {
		t := targets[name]
		t.WaitingCount += len(edits)
		for i := 0; i < len(edits) && len(t.Waiting) < v1alpha1.MaxWaitingEdits; i++ {
			ref := edits[i].Intent.Object.Reference()
			if !slices.ContainsFunc(t.Waiting, func(w v1alpha1.WaitingEdit) bool { return w.Object == ref }) {
				t.Waiting = append(t.Waiting, v1alpha1.WaitingEdit{Object: ref, Author: edits[i].Author.User, Since: inSeconds(edits[i].At)})
			}
		}
		targets[name] = t
	}
	for _, w := range s.writes {
		add(w.Target, w.edits)
	}
	for _, w := range s.windows {
		add(w.target, w.edits)
	}
}

// inSeconds returns a time as the API server keeps it.
func inSeconds(t time.Time) metav1.Time { return metav1.NewTime(t.UTC().Truncate(time.Second)) }
