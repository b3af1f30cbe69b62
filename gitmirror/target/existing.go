package target

import (
	"cmp"
	"slices"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/gitmirror/audit/fact"
	"github.com/holdfast-gitops/holdfast/gitmirror/capture"
	"github.com/holdfast-gitops/holdfast/gitmirror/ledger"
	"github.com/holdfast-gitops/holdfast/internal/object"
	"github.com/holdfast-gitops/holdfast/internal/render/postbuild"
	"github.com/holdfast-gitops/holdfast/internal/writeback"
)

// A hold that begins without a run leaves what people have changed before it. The first comparison lists those fields in the
// status, and each later one leaves them out of its edits, until the GitTarget chooses to commit or to discard them.

// existing is what a State knows of those changes.
type existing struct {
	heldAt time.Time                 // see Held.WithoutRun
	listed *v1alpha1.ExistingObjects // nil before the first comparison; it is replaced, never changed
	choice v1alpha1.ExistingChanges  // when the newest comparison began
	next   *v1alpha1.ExistingObjects // what the running comparison has left so far
}

// HoldObserved says how the hold has begun. It follows each Set.
type HoldObserved struct {
	WithoutRun time.Time                 // when the trigger was created; zero if it has had an operation, or lacks onEdit: RunIfNeeded
	Listed     *v1alpha1.ExistingObjects // of the status; may be nil
}

func (e HoldObserved) fold(s *State) {
	known := &s.comparison.existing
	known.heldAt = e.WithoutRun
	known.listed = cmp.Or(known.listed, e.Listed)
	s.out.News = s.comparison.phase == compared && s.isDueAgain()
}

// isDueAgain reports whether the changes from before the hold need another comparison.
func (s *State) isDueAgain() bool {
	needsList := s.spec.Compare && s.isUnlisted()
	return needsList || s.hasNewChoice()
}

// isUnlisted reports whether no comparison has listed the changes from before this hold.
func (s *State) isUnlisted() bool {
	listed := s.comparison.existing.listed
	isOld := listed == nil || listed.HeldAt.Time.Before(s.comparison.existing.heldAt)
	return isOld && len(s.spec.Resources) > 0 && !s.comparison.existing.heldAt.IsZero()
}

// hasNewChoice reports whether listed changes wait for a choice that no comparison knows.
func (s *State) hasNewChoice() bool {
	e := s.comparison.existing
	return s.spec.Compare && e.listed != nil && len(e.listed.Objects) > 0 && e.choice != s.spec.ExistingChanges
}

// searchExisting tells a Search that begins which changes are from before the hold.
func (s *State) searchExisting(q *EditSearch) {
	known := &s.comparison.existing
	known.choice = s.spec.ExistingChanges
	switch {
	case s.isUnlisted():
		q.isFirst = true
		q.heldAt = known.heldAt
	case known.listed != nil:
		q.existing = known.listed.Objects
		q.heldAt = known.listed.HeldAt.Time
	default:
		return
	}
	known.next = &v1alpha1.ExistingObjects{HeldAt: metav1.NewTime(q.heldAt)}
}

// mayBeExisting reports whether a change of an object at or below a path may be from before the hold. uid is "" if it is missing.
func (q EditSearch) mayBeExisting(id object.Identity, uid types.UID, at object.Path) bool {
	for _, o := range q.existing {
		if o.ObjectReference == id.Reference() && o.UID == string(uid) {
			return len(o.Fields) == 0 || object.PathsOf(o.Fields).Overlaps(at)
		}
	}
	return q.isFirst
}

// divide returns the changes of one object from before the hold, and the edits after it. f has no changes yet, and changesSince
// finds those since a time.
func (q EditSearch) divide(f Found, changesSince func(time.Time) []object.Change) []Found {
	id, live := f.Intent.Object, f.Object
	isExisting := func(field object.Path) bool { return q.mayBeExisting(id, live.GetUID(), field) }
	before := f
	before.Existing = true
	if isExisting(nil) {
		for _, c := range capture.Separate(changesSince(time.Time{}), live) {
			if isExisting(c.Path) && !capture.SetByProgram(live, c) {
				before.Intent.Changes = append(before.Intent.Changes, c)
			}
		}
	}
	if !q.wasRefused(live) {
		f.Intent.Changes = slices.DeleteFunc(changesSince(q.Spec.AppliedAt), func(c object.Change) bool {
			return isExisting(c.Path) || q.isOldWriteOfProgram(live, c)
		})
	}
	return slices.DeleteFunc([]Found{before, f}, func(part Found) bool { return len(part.Intent.Changes) == 0 })
}

// isOldWriteOfProgram reports whether a controller has made a change before the hold. No list has it, and it is no edit.
func (q EditSearch) isOldWriteOfProgram(live *unstructured.Unstructured, c object.Change) bool {
	return !q.heldAt.IsZero() && capture.SetByProgram(live, c) && !capture.SetAfter(live, c.Path, q.heldAt)
}

// ExistingWithoutChart returns the changes from before the hold for one of OfReleases whose chart cannot be read. They have only paths.
func (q EditSearch) ExistingWithoutChart(live *unstructured.Unstructured) []Found {
	f := Found{Object: live, Intent: writeback.Intent{Object: capture.IdentityOf(live)}, Existing: true, onlyPaths: true}
	for _, path := range capture.ChangedByPeople(live) {
		if q.mayBeExisting(f.Intent.Object, live.GetUID(), path) {
			f.Intent.Changes = append(f.Intent.Changes, object.Change{Path: path})
		}
	}
	if len(f.Intent.Changes) == 0 {
		return nil
	}
	return []Found{f}
}

// withholdExisting lists or discards a found edit from before the hold, and reports whether it has. by may be nil.
func (s *State) withholdExisting(f Found, edit ledger.Edit, by *fact.Fact) bool {
	if !f.Existing {
		return false
	}
	choice := s.comparison.existing.choice
	provenLater := by != nil && by.At.After(s.comparison.existing.next.HeldAt.Add(time.Second))
	switch {
	case f.onlyPaths:
		s.listExisting(f.Object, edit.Intent)
	case choice == v1alpha1.ExistingChangesCommit, provenLater:
		return false
	case choice == v1alpha1.ExistingChangesDiscard:
		var values *writeback.Values
		u := edit.MissingValues
		if u != nil && !u.OfApplication {
			values = &writeback.Values{Release: u.Release, Document: HelmRelease(u.Release)}
		}
		edit.Target = s.spec.Name
		edit.At = s.now.UTC()
		s.Ledger.NoteOutcome(ledger.Outcome{Edit: withValues(edit, values), Result: ledger.Withdrawn, At: s.now})
	default:
		s.listExisting(f.Object, edit.Intent)
	}
	return true
}

// listExisting adds changes to the next list, which is sorted. live is nil for a deletion.
func (s *State) listExisting(live *unstructured.Unstructured, in writeback.Intent) {
	next := s.comparison.existing.next
	i, listed := slices.BinarySearchFunc(next.Objects, in.Object.String(), func(o v1alpha1.EditedObject, name string) int {
		return cmp.Compare(object.Referred(o.ObjectReference).String(), name)
	})
	if !listed {
		named := v1alpha1.InventoryObject{ObjectReference: in.Object.Reference(), Version: in.Object.Version}
		next.Objects = slices.Insert(next.Objects, i, v1alpha1.EditedObject{InventoryObject: named})
	}
	o := &next.Objects[i]
	isWhole := listed && len(o.Fields) == 0
	if live == nil || isWhole {
		return
	}
	o.UID = string(live.GetUID())
	for _, c := range in.Changes {
		for _, part := range object.Members(c.Reversed()) {
			o.Fields = append(o.Fields, v1alpha1.UndoneField{Path: part.Path.Steps(), Remove: part.Remove})
		}
	}
	if len(o.Fields) > v1alpha1.MaxEditedFields {
		o.Fields = nil
	}
}

// Existing returns the list, and forgets what an apply or a later edit has replaced.
func (s *State) Existing(w World) *v1alpha1.ExistingObjects {
	listed := s.comparison.existing.listed
	if listed == nil || s.blind(w) || len(s.spec.Resources) == 0 {
		return listed
	}
	left := &v1alpha1.ExistingObjects{HeldAt: listed.HeldAt}
	lookup := w.Lookup()
	for _, o := range listed.Objects {
		live := lookup(object.Referred(o.ObjectReference))
		var stays bool
		switch {
		case live == nil:
			stays = o.UID == ""
		case o.UID != string(live.GetUID()):
		case len(o.Fields) == 0:
			stays = capture.SetByPerson(live, nil)
		default:
			o.Fields = slices.DeleteFunc(slices.Clone(o.Fields), func(field v1alpha1.UndoneField) bool { return s.isReplaced(live, field) })
			stays = len(o.Fields) > 0
		}
		if stays {
			left.Objects = append(left.Objects, o)
		}
	}
	s.comparison.existing.listed = left
	return left
}

// ExistingWithoutSecrets returns a copy of a list, with the paths of WithoutSecrets.
func ExistingWithoutSecrets(listed *v1alpha1.ExistingObjects, secrets []postbuild.Substitute) *v1alpha1.ExistingObjects {
	listed = listed.DeepCopy()
	for i, o := range listed.Objects {
		edits := []ledger.Undeployed{{UndeployedObject: v1alpha1.UndeployedObject{EditedObject: o}}}
		WithoutSecrets(edits, secrets)
		listed.Objects[i] = edits[0].EditedObject
	}
	return listed
}

func (s *State) isReplaced(live *unstructured.Unstructured, field v1alpha1.UndoneField) bool {
	path := object.PathOf(field)
	value, _ := object.Lookup(live.Object, path)
	_, isList := value.([]any)
	switch {
	case s.changedSince(capture.IdentityOf(live), path):
		return true
	case !object.Has(live.Object, path):
		return field.Remove
	case isList && !capture.SetAfter(live, path, s.comparison.existing.listed.HeldAt.Time):
		return false // a person owns no part of a list that has only lost elements
	}
	return !capture.SetByPerson(live, path)
}
