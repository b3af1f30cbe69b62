package target

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/gitmirror/capture"
	"github.com/holdfast-gitops/holdfast/internal/object"
	"github.com/holdfast-gitops/holdfast/internal/writeback"
)

// editState is the state of an edit that is live and that Git does not get.
//
//	state        ends when                                            after a restart
//	refused      the live object or Git changes                       inherited
//	withheld     the same                                             inherited; the object still gets no file
//	unconfirmed  the same, or a user confirms it                      lapsed
//	unseen       the object is written, or an apply succeeds          unseen
//	inherited    the same                                             inherited
//	lapsed       the same                                             lapsed
type editState string

const (
	refused     editState = "refused"     // it cannot be written to Git
	withheld    editState = "withheld"    // it has made an object with a value that may come from a Secret
	unconfirmed editState = "unconfirmed" // it is one of too many deletions
	unseen      editState = "unseen"      // the object was missing at the start, and no user is known to have deleted it
	inherited   editState = "inherited"   // an earlier process has refused it, so its fields are not known
	lapsed      editState = "lapsed"      // it was unconfirmed, and its author is not known any more
)

// Refused is an intent, or a part of one, that cannot be written to Git.
type Refused struct {
	writeback.Refusal
	// Sequence counts the target's refusals from 1.
	Sequence uint64
	Author   Author
	At       time.Time // when the rest of its write was settled
	// Unconfirmed reports whether it is a deletion that waits until a user confirms it.
	Unconfirmed bool
}

// ID identifies a refused edit, as UndoPlan.Edit does.
func (r Refused) ID() string { return fmt.Sprintf("refused-%d", r.Sequence) }

func (r Refused) state() editState {
	switch {
	case r.Unconfirmed:
		return unconfirmed
	case r.Withheld:
		return withheld
	}
	return refused
}

// stateAfterRestart returns the state of an edit in a status. Only the limit on deletions refuses one as Unsafe without a file.
func stateAfterRestart(e v1alpha1.RefusedEdit) editState {
	switch {
	case e.Code == v1alpha1.RefusalCode(writeback.Unseen):
		return unseen
	case e.Code == v1alpha1.RefusalCode(writeback.Unsafe) && e.File == "" && e.Checksum == capture.Fingerprint(nil):
		return lapsed
	}
	return inherited
}

// standingEdit is an entry of status.refused, with its state.
type standingEdit struct {
	v1alpha1.RefusedEdit
	state  editState
	object object.Identity // zero if only its name is known
}

// refusals is what a target knows of refused edits, beside those that the branch worker has.
type refusals struct {
	started   time.Time      // in whole seconds, as the times of a status
	earlier   []standingEdit // those from before the start, newest first
	withheld  []string       // objects that were withheld before the start. The value of their secret may not be known any more
	confirmed string         // the newest Spec.Confirmed that was used
	told      uint64         // the Sequence of the newest that the user was told of
	inBranch  bool           // the branch worker had some at the last look
}

func refusalsAfterRestart(before Status, spec Spec, now time.Time) refusals {
	r := refusals{started: now.Truncate(time.Second), withheld: slices.Clone(before.Withheld), confirmed: spec.Confirmed}
	for _, edit := range before.Refused {
		r.earlier = append(r.earlier, worded(standingEdit{RefusedEdit: edit, state: stateAfterRestart(edit)}))
	}
	return r
}

// tellRefusals tells of each refused edit once.
func (s *State) tellRefusals(b Branch) {
	s.refusals.inBranch = len(b.Refused) > 0
	for _, edit := range b.Refused {
		if edit.Sequence <= s.refusals.told {
			continue
		}
		s.out.Unreported += edit.Sequence - s.refusals.told - 1
		s.refusals.told = edit.Sequence
		s.edits.Refuse(edit.Intent)
		s.out.Refused = append(s.out.Refused, edit)
		s.tell(editRefused(edit))
	}
}

// refuseUnseen reports a missing object whose deletion has no author.
func (s *State) refuseUnseen(id object.Identity) {
	s.tell(deletionUnseen(id))
	if slices.ContainsFunc(s.refusals.earlier, func(old standingEdit) bool { return old.Object == id.String() }) {
		return
	}
	edit := v1alpha1.RefusedEdit{Object: id.String(), Code: v1alpha1.RefusalCode(writeback.Unseen), At: metav1.NewTime(s.now), Checksum: capture.Fingerprint(nil)}
	s.refusals.earlier = slices.Insert(s.refusals.earlier, 0, worded(standingEdit{RefusedEdit: edit, state: unseen}))
}

// confirm submits the unconfirmed deletions again when a user has confirmed their number. It leaves out objects that exist again.
// Only a change of the annotation confirms, so each value is used up at once.
func (s *State) confirm(w World) {
	value := s.spec.Confirmed
	if value == s.refusals.confirmed {
		return
	}
	s.refusals.confirmed = value
	live := w.live().Objects
	held := slices.DeleteFunc(slices.Clone(w.Branch.Refused), func(edit Refused) bool { return edit.state() != unconfirmed || live[edit.Object] != nil })
	number, _, _ := strings.Cut(value, "-")
	n, _ := strconv.Atoi(number)
	if n >= len(held) { // objects may have come back since the user read the number
		s.out.Confirmed = held
	}
	if n != len(held) && value != "" {
		s.tell(confirmationDiffers(n, len(held)))
	}
}

// standing returns the refused edits that the live objects still have, newest first. blind reports whether some live objects are
// not known.
func (s *State) standing(w World, blind bool) (edits []standingEdit) {
	// The fields of earlier edits are not known. So only an apply shows that Git agrees now, or without a trigger, a push.
	applied := !s.spec.AppliedAt.Before(s.refusals.started) && s.spec.Tried == ""
	if applied || s.spec.Applier.Name == "" && w.Branch.ForeignMoves > 0 {
		s.refusals.earlier = nil
	}
	if len(w.Branch.Refused)+len(s.refusals.earlier) == 0 {
		return nil
	}
	live := w.liveByName()
	for _, edit := range slices.Backward(w.Branch.Refused) {
		name := edit.Object.String()
		if !capture.Stands(edit.Intent, live[name]) {
			continue
		}
		edits = append(edits, worded(standingEdit{state: edit.state(), object: edit.Object, RefusedEdit: v1alpha1.RefusedEdit{
			Object: name, Author: edit.Author.User, Reason: edit.Reason, At: metav1.NewTime(edit.At),
			Checksum: capture.Fingerprint(live[name]), Code: v1alpha1.RefusalCode(edit.Code), File: edit.File,
		}}))
	}
	s.refusals.earlier = slices.DeleteFunc(s.refusals.earlier, func(old standingEdit) bool {
		return !blind && !capture.HasFingerprint(live[old.Object], old.Checksum) ||
			slices.ContainsFunc(edits, func(again standingEdit) bool { return again.Object == old.Object })
	})
	for i := range s.refusals.earlier {
		old := &s.refusals.earlier[i]
		obj := live[old.Object]
		if capture.HasFingerprint(obj, old.Checksum) {
			old.Checksum = capture.Fingerprint(obj) // an older release has stored one of the content
		}
		edit := *old
		if obj != nil {
			edit.object = capture.IdentityOf(obj)
		}
		edits = append(edits, edit)
	}
	return edits
}

// withheldObjects returns the names of the new objects that get no file, sorted. blind is as for standing.
func (s *State) withheldObjects(w World, blind bool) []string {
	names := slices.Clone(s.refusals.withheld)
	for _, edit := range w.Branch.Refused {
		if edit.state() == withheld {
			names = append(names, edit.Object.String())
		}
	}
	if len(names) > 0 && !blind && len(s.spec.Resources) > 0 {
		live := w.liveByName()
		names = slices.DeleteFunc(names, func(name string) bool { return live[name] == nil || capture.PlacedByFlux(live[name]) })
	}
	slices.Sort(names)
	return slices.Compact(names)
}

// withholds reports whether the object of an intent was withheld before the start. One that is made anew is not any more.
func (r *refusals) withholds(in writeback.Intent) bool {
	i := slices.Index(r.withheld, in.Object.String())
	if i >= 0 && in.Made {
		r.withheld = slices.Delete(r.withheld, i, i+1)
	}
	return i >= 0 && !in.Made
}

// RefusedToUndo returns the refused edit that a request takes back, or nil. The live object still has that edit, and has no
// newer one in Git.
func (w World) RefusedToUndo(asked v1alpha1.UndoRequest, committed []v1alpha1.CommittedEdit) *Refused {
	if asked.Commit != "" {
		return nil
	}
	ref := *asked.Object
	i := slices.IndexFunc(w.Branch.Refused, func(edit Refused) bool { return edit.Object.Reference() == ref })
	if i < 0 {
		return nil
	}
	edit := w.Branch.Refused[i]
	isNewer := func(e v1alpha1.CommittedEdit) bool { return e.Object == ref && e.At.After(edit.At) }
	live := w.live().Objects[edit.Object]
	if !capture.Stands(edit.Intent, live) || slices.ContainsFunc(committed, isNewer) {
		return nil
	}
	// A refusal also has the changes of earlier ones. The old value of a change that has ended would undo what came since.
	edit.Changes = slices.DeleteFunc(slices.Clone(edit.Changes), func(c object.Change) bool { return live != nil && !c.In(live.Object) })
	return &edit
}
