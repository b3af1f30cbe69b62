package keep

import (
	"cmp"
	"slices"

	"k8s.io/utils/ptr"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/internal/object"
	"github.com/holdfast-gitops/holdfast/internal/status"
)

// Wanted returns the list that the labels must agree with. It is nil during and after a hand-back, and while a user's pin or rollback
// overrules it.
func Wanted(t v1alpha1.Trigger) *v1alpha1.Keep {
	if !Holds(t) || t.Reported().OverruledBy != "" {
		return nil
	}
	return t.Reported().Keep
}

// Holds reports whether a trigger holds its applier. It reports false during and after a hand-back.
func Holds(t v1alpha1.Trigger) bool {
	return t.GetDeletionTimestamp() == nil && t.Reported().ReleasingSince == nil && slices.Contains(t.GetFinalizers(), v1alpha1.HoldFinalizer)
}

// Settled reports whether status.kept answers all that the trigger asks for.
func Settled(t v1alpha1.Trigger) bool {
	wanted, kept := Wanted(t), t.Reported().Kept
	if wanted == nil || kept == nil {
		return wanted == nil && kept == nil
	}
	_, unprobed := asks(t)
	return kept.ID == wanted.ID && len(unprobed) == 0 && !AwaitsClaims(*t.Reported())
}

// ObjectsOf returns the names of the objects in a list that have edits on their way to Git. The list may be nil. A run may rely on
// the injector for these, and never for a refused edit that stays.
func ObjectsOf(list *v1alpha1.Keep) (objects []v1alpha1.ObjectReference) {
	for _, o := range ptr.Deref(list, v1alpha1.Keep{}).Objects {
		if len(o.Fields) > 0 {
			objects = append(objects, o.ObjectReference)
		}
	}
	return objects
}

// Staying returns the objects in a list that have refused edits that stay. The list may be nil.
func Staying(list *v1alpha1.Keep) (objects []v1alpha1.EditedObject) {
	for _, o := range ptr.Deref(list, v1alpha1.Keep{}).Objects {
		if len(o.Staying) > 0 {
			objects = append(objects, o)
		}
	}
	return objects
}

func keptOf(t v1alpha1.Trigger) v1alpha1.Kept { return ptr.Deref(t.Reported().Kept, v1alpha1.Kept{}) }

// asks returns the ids of the request, the clearance and the holder's own request if they depend on kept fields, and their objects that await a probe.
func asks(t v1alpha1.Trigger) (ids []string, unprobed []v1alpha1.ObjectReference) {
	add := func(id string, objects []v1alpha1.ObjectReference) {
		if len(objects) > 0 {
			ids = append(ids, id)
		}
		if !slices.Contains(keptOf(t).Probed, id) {
			unprobed = append(unprobed, objects...)
		}
	}
	if request := t.Reported().Request; request != nil {
		add(request.ID, request.Keep)
	}
	if clearance := t.Reported().Clearance; clearance != nil {
		add(clearance.Token, clearance.Keep)
	}
	if deadline := t.Reported().Deadline; deadline != nil && deadline.RequestID != "" {
		add(deadline.RequestID, ObjectsOf(Wanted(t)))
	}
	return ids, unprobed
}

// Item is one object in a pass of the holder over a trigger's labels. The holder fills in Label and Failure.
type Item struct {
	Object v1alpha1.EditedObject
	Wanted bool // false if only status.kept names it

	Label   *string // its live label, "" if it has none; nil if the holder cannot tell
	Failure string  // why its fields are not kept
}

// Items returns the objects that must have the trigger's label, and those that may have it, each once.
func Items(t v1alpha1.Trigger) []Item {
	var items []Item
	add := func(objects []v1alpha1.EditedObject, wanted bool) {
		for _, o := range objects {
			if !slices.ContainsFunc(items, func(item Item) bool { return item.is(o) }) {
				items = append(items, Item{Object: o, Wanted: wanted})
			}
		}
	}
	if wanted := Wanted(t); wanted != nil {
		add(wanted.Objects, true)
	}
	add(keptOf(t).Objects, false)
	return items
}

func (i Item) is(o v1alpha1.EditedObject) bool {
	return o.UID == i.Object.UID && o.ObjectReference == i.Object.ObjectReference
}

// records returns the records that the object's label may be bound to.
func (i Item) records(t v1alpha1.Trigger) []v1alpha1.EditedObject {
	return slices.DeleteFunc(slices.Clone(keptOf(t).Objects), func(record v1alpha1.EditedObject) bool {
		if !i.is(record) {
			return true
		}
		return i.Label != nil && *i.Label != Label(t.GetUID(), record)
	})
}

// NeedsProbe reports whether to test the webhook with the object: before its first label, after a failure, and for each run
// that depends on it.
func (i Item) NeedsProbe(t v1alpha1.Trigger) bool {
	if !i.Wanted || i.Failure != "" {
		return false
	}
	_, unprobed := asks(t)
	return len(i.records(t)) == 0 || slices.Contains(slices.Concat(unprobed, keptOf(t).Failed), i.Object.ObjectReference)
}

// goal returns the record that the label of an object that was read must be bound to, or nil for no label. While an operation is
// in flight, no field loses its protection. During a pin, a label lasts until the injector has taken its edits back (Write.Unbind).
func (i Item) goal(t v1alpha1.Trigger) *v1alpha1.EditedObject {
	var next *v1alpha1.EditedObject
	if i.Wanted && i.Failure == "" {
		next = &i.Object
	}
	records := i.records(t)
	awaitsPin := Holds(t) && t.Reported().OverruledBy != ""
	labelsLast := awaitsPin || t.Reported().Operation.InFlight()
	if !labelsLast || len(records) == 0 {
		return next
	}
	if next == nil {
		return &records[0]
	}
	both := next.DeepCopy()
	for _, field := range records[0].Fields {
		if !slices.ContainsFunc(both.Fields, func(f v1alpha1.UndoneField) bool { return slices.Equal(f.Path, field.Path) }) {
			both.Fields = append(both.Fields, field)
		}
	}
	if len(both.Fields) > v1alpha1.MaxEditedFields {
		return &records[0]
	}
	return both
}

// Relabel returns the label that the object must get, "" for none, and reports whether that needs a write. It leaves the label of
// another trigger on an object that is not wanted.
func (i Item) Relabel(t v1alpha1.Trigger) (label string, changes bool) {
	if i.Label == nil {
		return "", false
	}
	goal := i.goal(t)
	if goal == nil {
		return "", TriggerOf(*i.Label) == t.GetUID()
	}
	label = Label(t.GetUID(), *goal)
	return label, label != *i.Label
}

// Before returns the status.kept to write before the labels change. It binds the old label and the new one of each object.
func Before(t v1alpha1.Trigger, items []Item) *v1alpha1.Kept {
	kept, anyChange := keptOf(t), false
	kept.Objects = nil
	for _, item := range items {
		kept.Objects = append(kept.Objects, item.records(t)...)
		label, changes := item.Relabel(t)
		anyChange = anyChange || changes
		switch {
		case !changes:
		case label != "":
			kept.Objects = append(kept.Objects, *item.goal(t))
		case len(item.records(t)) == 0: // the next holder must find its unbound label
			kept.Objects = append(kept.Objects, item.Object)
		}
	}
	if !anyChange {
		return t.Reported().Kept
	}
	if wanted := Wanted(t); wanted == nil || wanted.ID != kept.ID {
		kept.ID = ""
	}
	return &kept
}

// After returns the status.kept to write once the labels have changed. t has the status of Before.
func After(t v1alpha1.Trigger, items []Item) *v1alpha1.Kept {
	var kept v1alpha1.Kept
	agrees := true
	for _, item := range items {
		for _, record := range item.remaining(t) {
			kept.Objects = append(kept.Objects, record)
			agrees = agrees && item.Wanted && Label("", record) == Label("", item.Object)
		}
		if item.Wanted && item.Failure != "" {
			addFailure(&kept, item.Object.ObjectReference, item.Failure)
		}
		if item.Failure != "" && t.Reported().Operation.InFlight() && len(item.records(t)) > 0 {
			agrees = false // the label goes after the operation
		}
	}
	return answerTo(t, kept, agrees)
}

func addFailure(kept *v1alpha1.Kept, o v1alpha1.ObjectReference, failure string) {
	kept.Failed = append(kept.Failed, o)
	kept.Message = cmp.Or(kept.Message, status.Message("the edited fields of %s are not kept: %s", object.Referred(o), failure))
}

// answerTo completes the status.kept of a pass, or returns nil if the trigger needs none. agrees says whether its objects are the wanted ones.
func answerTo(t v1alpha1.Trigger, kept v1alpha1.Kept, agrees bool) *v1alpha1.Kept {
	wanted := Wanted(t)
	if wanted == nil && len(kept.Objects) == 0 {
		return nil
	}
	if wanted != nil && agrees {
		kept.ID = wanted.ID
	}
	if kept.ID == "" && slices.Equal(kept.Failed, keptOf(t).Failed) {
		kept.Message = keptOf(t).Message // each write of an unsettled status causes a pass, and errors can differ each time
	}
	kept.Probed, _ = asks(t)
	return &kept
}

// remaining returns the records of the object after a pass. Between operations, an object with an unknown label has the wanted
// record or none. So the webhook ignores a label that could not be changed.
func (i Item) remaining(t v1alpha1.Trigger) []v1alpha1.EditedObject {
	switch {
	case i.Label != nil:
		if goal := i.goal(t); goal != nil {
			return []v1alpha1.EditedObject{*goal}
		}
	case t.Reported().Operation.InFlight():
		return i.records(t)
	case i.Wanted && len(i.records(t)) > 0:
		return []v1alpha1.EditedObject{i.Object}
	}
	return nil
}
