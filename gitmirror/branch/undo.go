package branch

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/types"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/gitmirror/audit/fact"
	"github.com/holdfast-gitops/holdfast/internal/object"
	"github.com/holdfast-gitops/holdfast/internal/writeback"
)

// Undo takes back an edit. If the edit is in Git, it becomes a write. Otherwise the edit is withdrawn: it never gets there.
// The journal does not have it, because the proof of its author's rights does not outlive the process either.
type Undo struct {
	v1alpha1.UndoPlan // what the author may do; the worker does nothing else

	Edited   []object.Identity // as in writeback.Reversal
	Only     bool              // the same
	First    string            // the oldest commit to take back, up to Commit; "": only Commit
	Evidence fact.Evidence     // what names the author of the undo

	Values []v1alpha1.CommittedEdit // the edits of the commit that have changed values of Helm
}

// Results of a Save with an Undo, beside SaveCommitted.
const (
	UndoWithdrawn Result = "Withdrawn"
	UndoRefused   Result = "UndoRefused" // Saved.Text says why
)

// changedMeanwhile is the text of an undo whose plan is out of date.
const changedMeanwhile = "the object or its files have changed meanwhile, and nothing was taken back; try again"

// Unsettled is a commit window or a write.
type Unsettled struct {
	Write  string // its ID; "": it is a commit window
	Author Author
	edits  []windowEdit
}

// Of returns its intents about an object, in their order.
func (u Unsettled) Of(ref v1alpha1.ObjectReference) (intents []writeback.Intent) {
	for _, e := range u.edits {
		if e.Intent.Object.Reference() == ref {
			intents = append(intents, e.Intent)
		}
	}
	return intents
}

// editorsOf returns the names of those who have unsettled edits of an object, each once.
func editorsOf(all []Unsettled, ref v1alpha1.ObjectReference) (names []string) {
	for _, u := range all {
		if len(u.Of(ref)) > 0 && !slices.Contains(names, u.Author.Name) {
			names = append(names, u.Author.Name)
		}
	}
	return names
}

// Unwithdrawable returns why the unsettled edits of an object cannot be withdrawn, or "". An apply cannot take back only some of them.
func Unwithdrawable(all []Unsettled, ref v1alpha1.ObjectReference) string {
	names := editorsOf(all, ref)
	if len(names) < 2 {
		return ""
	}
	return fmt.Sprintf("edits of %s by %s are not pushed yet, and an undo would discard all of them; set the value with kubectl",
		object.Referred(ref), strings.Join(names, " and "))
}

// unsettled returns the writes and commit windows of each target, oldest first.
func (s State) unsettled() map[types.NamespacedName][]Unsettled {
	all := map[types.NamespacedName][]Unsettled{}
	for _, w := range s.writes {
		all[w.Target] = append(all[w.Target], Unsettled{Write: w.ID, Author: w.Author, edits: w.edits})
	}
	for _, w := range s.windows {
		all[w.target] = append(all[w.target], Unsettled{Author: w.author, edits: slices.Clip(w.edits)})
	}
	return all
}

// undoAsked takes a Save with an Undo. The edits that came before it are written first.
func (s State) undoAsked(now time.Time, save Save) State {
	v := &saving{Save: save, Saved: Saved{Phase: SavePushing}, searched: true}
	s.saves[v.ID] = v
	s = s.closeWindows(now, func(w commitWindow) bool { return w.target == v.Target })
	if v.withdraws() {
		return s
	}
	s = s.addWrites([]commitWindow{{target: v.Target, author: v.Author, made: now, save: v}})
	w := s.writes[len(s.writes)-1]
	w.Undo, w.Evidence = v.Undo, v.Undo.Evidence
	return s.tryNow()
}

// withdraws reports whether a Save is still to take back edits that are not in Git.
func (v *saving) withdraws() bool { return v.Undo != nil && v.Undo.Commit == "" && v.Result == "" }

// withdraw drops the unsettled edits of the object of an Undo. No effect may be under way, because it could push them.
func (s State) withdraw(v *saving) State {
	ref := v.Undo.Objects[0].Object
	isOfObject := func(e windowEdit) bool { return e.Intent.Object.Reference() == ref }
	writes := slices.DeleteFunc(slices.Clone(s.writes), func(w *pending) bool {
		return w.Target != v.Target || !slices.ContainsFunc(w.edits, isOfObject)
	})
	if s.newestUnwritten(v.Target, ref, writes) != v.Undo.Edit {
		v.end(UndoRefused, "", changedMeanwhile)
		return s
	}
	if refusal := Unwithdrawable(s.unsettled()[v.Target], ref); refusal != "" {
		v.end(UndoRefused, "", refusal)
		return s
	}
	if slices.ContainsFunc(writes, func(w *pending) bool { return w.inDoubt && s.rejections[w.Author] == nil }) {
		v.end(UndoRefused, "", "Git does not answer, and may have the edit; change the object back with kubectl, and gitmirror pushes that later")
		return s
	}
	for _, w := range writes {
		for _, e := range w.edits {
			if isOfObject(e) {
				w.bytes, s.bytes = w.bytes-e.bytes, s.bytes-e.bytes
			}
		}
		w.edits = slices.DeleteFunc(slices.Clone(w.edits), isOfObject) // readers of snapshots have the old ones
		w.Intents = slices.DeleteFunc(slices.Clone(w.Intents), func(in writeback.Intent) bool { return in.Object.Reference() == ref })
		if len(w.edits) == 0 {
			s.saves[w.ID].end(SaveFailed, "", v.Author.Name+" has taken the edits back")
			s = s.settle(func(other *pending) bool { return other == w })
		}
	}
	v.end(UndoWithdrawn, "", "the edit was not in Git, and does not get there")
	if s.failed == pushing {
		return s.endFailure(idle)
	}
	return s
}

// newestUnwritten identifies the newest edit of an object that is not in Git, as UndoPlan.Edit does. writes have edits of the object.
func (s State) newestUnwritten(target types.NamespacedName, ref v1alpha1.ObjectReference, writes []*pending) string {
	if len(writes) > 0 {
		return writes[len(writes)-1].ID
	}
	for _, r := range s.targets[target].refused {
		if r.Object.Reference() == ref {
			return r.ID()
		}
	}
	return ""
}

// Withdrawal returns what becomes of an object if an apply undoes its edits, which Git does not have. intents are in their order.
// It reports false if they have changed nothing in the end.
func Withdrawal(intents []writeback.Intent) (v1alpha1.UndoneObject, bool) {
	first, last := intents[0], intents[len(intents)-1]
	undone := v1alpha1.UndoneObject{Object: first.Object.Reference(), Action: v1alpha1.EditUpdate}
	if last.Values.OfHelmRelease() {
		undone.HelmRelease = &last.Values.Release
	}
	switch {
	case first.Made:
		undone.Action = v1alpha1.EditDelete
		return undone, !last.Gone
	case last.Gone:
		undone.Action = v1alpha1.EditCreate
		return undone, true
	}
	before := object.MapOf(object.Copy(first.Whole))
	for _, c := range slices.Backward(first.Changes) {
		_, _ = object.Apply(before, object.Change{Path: c.Path, Value: c.Old, Remove: c.Old == nil}) // the change came from this object
	}
	changes := object.Diff(before, last.Whole)
	for _, c := range changes {
		for _, member := range object.Members(object.Change{Path: c.Path, Old: c.Value, Value: c.Old, Remove: c.Old == nil}) {
			undone.Fields = append(undone.Fields, member.Undoes()...)
		}
	}
	return undone, len(changes) > 0
}
