package branch

import (
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/types"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/gitmirror/trail"
	"github.com/holdfast-gitops/holdfast/internal/object"
	"github.com/holdfast-gitops/holdfast/internal/status"
	"github.com/holdfast-gitops/holdfast/internal/writeback"
)

// Written is an object whose document a commit changes.
type Written struct {
	Object object.Identity
	Action v1alpha1.EditAction
	Fields v1alpha1.ChangedFields
	Note   string // names a bot that updates an edited line
	Helm   *v1alpha1.HelmEdit
}

// writtenBy returns the first objects of a plan, as many as a status can name.
func writtenBy(plan writeback.Result, intents []writeback.Intent) (written []Written) {
	for _, id := range plan.Written[:min(len(plan.Written), v1alpha1.MaxCommittedEdits)] {
		o := Written{Object: id, Action: v1alpha1.EditUpdate, Note: botNote(id, plan.Notes), Helm: helmEdit(id, plan, intents)}
		switch {
		case slices.Contains(plan.Removed, id):
			o.Action = v1alpha1.EditDelete
		case slices.Contains(plan.Created, id):
			o.Action = v1alpha1.EditCreate
		default:
			// The name of a removed key need not be in Git: Flux may have filled it from a Secret. Reviewer then names the fields.
			changes := acceptedChanges(id, intents, plan.Refused)
			if v := plan.ValuesOf(id); v != nil && !v.Private || !slices.ContainsFunc(changes, func(c object.Change) bool { return c.Remove }) {
				o.Fields = object.FieldsOf(changes)
			}
		}
		written = append(written, o)
	}
	return written
}

// acceptedChanges returns the changes of an object by those intents that are not refused, as the changes of one edit.
func acceptedChanges(id object.Identity, intents []writeback.Intent, refused []writeback.Refusal) (changes []object.Change) {
	for _, in := range intents {
		if in.Object == id && !isRefused(in, refused) {
			changes = object.Join(changes, in.Changes)
		}
	}
	return changes
}

// isRefused reports whether one of the refusals is about an intent.
func isRefused(in writeback.Intent, refused []writeback.Refusal) bool {
	return slices.ContainsFunc(refused, func(r writeback.Refusal) bool { return refuses(r, in) })
}

// refuses reports whether a refusal is about an intent.
func refuses(r writeback.Refusal, in writeback.Intent) bool {
	return r.Object == in.Object && slices.EqualFunc(r.Changes, in.Changes, func(a, b object.Change) bool {
		return slices.Equal(a.Path, b.Path) && object.SameValue(a.Value, b.Value)
	})
}

// recordCommit adds the edits of a pushed write to those that the target reports.
func (t *target) recordCommit(now time.Time, w *pending, commit string, review *v1alpha1.EditReview) {
	var edits []v1alpha1.CommittedEdit
	for _, o := range w.written {
		edits = append(edits, v1alpha1.CommittedEdit{
			Object: o.Object.Reference(), Action: o.Action, Author: w.Author.User, Commit: commit, At: status.Moment(now),
			Changed: &o.Fields, Note: o.Note, Helm: o.Helm, Review: review,
		})
	}
	t.committed = trail.Join(edits, t.committed)
}

// addWaiting adds to the state of each target the edits that are not pushed.
func (s State) addWaiting(targets map[types.NamespacedName]TargetState) {
	add := func(name types.NamespacedName, edits []windowEdit) {
		t := targets[name]
		t.WaitingCount += len(edits)
		for i := 0; i < len(edits) && len(t.Waiting) < v1alpha1.MaxWaitingEdits; i++ {
			ref := edits[i].Intent.Object.Reference()
			if !slices.ContainsFunc(t.Waiting, func(w v1alpha1.WaitingEdit) bool { return w.Object == ref }) {
				t.Waiting = append(t.Waiting, v1alpha1.WaitingEdit{Object: ref, Author: edits[i].Author.User, Since: status.Moment(edits[i].At)})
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
