package branch

import (
	"fmt"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/types"

	"github.com/holdfast-gitops/holdfast/internal/object"
	"github.com/holdfast-gitops/holdfast/internal/writeback"
)

// maxRefused bounds the refusals kept for a target: as many as one command may well cause at once.
const maxRefused = 1000

// refuse adds the refusals of a settled write to those that the target reports, one for each object. If an edit reverts all
// refused changes of its object, the object has no refusal any more. It also counts the write's deletions.
func (t *target) refuse(now time.Time, w *pending) {
	t.countDeletions(now, w)
	t.refused = withoutWritten(t.refused, w)
	for _, r := range w.refused {
		if t.foundAgain(w, r) {
			continue
		}
		kept := make([]Refused, 0, len(t.refused)+1) // readers of snapshots have the old one
		whole := len(r.Changes) == 0                 // the edit is about the whole object, such as its deletion
		for _, earlier := range t.refused {
			if earlier.Object != r.Object {
				kept = append(kept, earlier)
			} else if !whole {
				r.Changes = object.Join(earlier.Changes, r.Changes)
				if earlier.At.Equal(now) && r.Reason != earlier.Reason { // it had no Event yet
					r.Reason = fmt.Sprintf("%s. Before that: %.400s", r.Reason, earlier.Reason)
				}
			}
		}
		if whole || len(r.Changes) > 0 {
			t.refusals++
			kept = append(kept, Refused{Refusal: r, Sequence: t.refusals, Author: w.Author, At: now, Unconfirmed: r.Gone && slices.Contains(w.held, r.Object)})
		}
		t.refused = kept[max(0, len(kept)-maxRefused):]
	}
}

// foundAgain reports whether r only repeats a refusal, because a watch has started again and has found the object.
func (t *target) foundAgain(w *pending, r writeback.Refusal) bool {
	return slices.ContainsFunc(t.refused, func(earlier Refused) bool { return earlier.Object == r.Object && earlier.Code == r.Code }) &&
		slices.ContainsFunc(w.edits, func(e windowEdit) bool { return e.Initial && e.Intent.Object == r.Object })
}

// withoutWritten returns refused without the changes that w has made again, this time with success.
func withoutWritten(refused []Refused, w *pending) (left []Refused) {
	for _, r := range refused {
		whole := len(r.Changes) == 0
		for _, in := range w.Intents {
			if in.Object != r.Object || slices.ContainsFunc(w.refused, func(again writeback.Refusal) bool { return again.Object == r.Object }) {
				continue
			}
			r.Changes = slices.DeleteFunc(slices.Clone(r.Changes), func(old object.Change) bool {
				return slices.ContainsFunc(in.Changes, func(c object.Change) bool {
					return slices.Equal(c.Path, old.Path) && object.SameValue(c.Value, old.Value)
				})
			})
		}
		if whole || len(r.Changes) > 0 {
			left = append(left, r)
		}
	}
	return left
}

// refusedWrites returns the refused edits of each target for Sync.Refused.
func (s State) refusedWrites() []Write {
	var out []Write
	for name, t := range s.targets {
		if len(t.refused) == 0 {
			continue
		}
		w := Write{Target: name, Folder: t.settings.Folder, Reading: t.settings.Reading}
		for _, r := range t.refused {
			w.Intents = append(w.Intents, r.Intent)
		}
		out = append(out, w)
	}
	return out
}

// endRefusals drops the refusals that a new tip has ended: the document has the edit's value now, or another new value in its
// place. If the edit could be written now, it stays refused, because the tip may be newer than the edit.
func (s State) endRefusals(plans map[types.NamespacedName]writeback.Result) {
	for name, plan := range plans {
		t, ok := s.targets[name]
		if !ok {
			continue
		}
		t.refused = slices.DeleteFunc(slices.Clone(t.refused), func(r Refused) bool {
			same := func(again writeback.Refusal) bool { return refusedAgain(r, again) }
			return !slices.Contains(plan.Written, r.Object) && !slices.ContainsFunc(plan.Refused, same)
		})
	}
}

// refusedAgain reports whether again refuses the edit of r, or a part of it, while the document still has the same value there.
func refusedAgain(r Refused, again writeback.Refusal) bool {
	return again.Object == r.Object && (len(r.Changes) == 0 || slices.ContainsFunc(again.Changes, func(now object.Change) bool {
		return slices.ContainsFunc(r.Changes, func(before object.Change) bool {
			return slices.Equal(now.Path, before.Path) && now.Said == before.Said
		})
	}))
}
