package run

import (
	"cmp"
	"slices"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/gitmirror/ledger"
	"github.com/holdfast-gitops/holdfast/internal/object"
)

// maxFields bounds the fields of all objects of one list, to keep a status small.
const maxFields = 1000

// budget counts what a list of objects has.
type budget struct{ objects, fields int }

// take reports whether the list has room for one more object.
func (b *budget) take(o v1alpha1.EditedObject) bool {
	b.objects++
	b.fields += len(o.Fields)
	return b.objects <= v1alpha1.MaxObjects && b.fields <= maxFields
}

func uidOf(u ledger.Undeployed) string {
	return cmp.Or(u.UID, object.Referred(u.ObjectReference).String())
}

// grouped returns the edits by a key. The groups that matter most for a run come first.
func grouped(edits []ledger.Undeployed, key func(ledger.Undeployed) string) (groups [][]ledger.Undeployed) {
	places := map[string]int{}
	for _, u := range edits {
		i, known := places[key(u)]
		if !known {
			i, groups = len(groups), append(groups, nil)
			places[key(u)] = i
		}
		groups[i] = append(groups[i], u)
	}
	rank := func(group []ledger.Undeployed) int {
		switch {
		case slices.ContainsFunc(group, needsRun):
			return 0
		case slices.ContainsFunc(group, isOnBranch):
			return 1
		}
		return 2
	}
	slices.SortStableFunc(groups, func(a, b []ledger.Undeployed) int { return rank(a) - rank(b) })
	return groups
}

// joined returns the edits of one object as one. A field is to be removed if an edit has added it, and the branch lacks all its edits.
// Too many fields are replaced by those above them.
func joined(edits []ledger.Undeployed, branchLacks func(ledger.Undeployed) bool) v1alpha1.EditedObject {
	o := edits[len(edits)-1].EditedObject
	o.Fields = distinct(edits, branchLacks)
	for len(o.Fields) > v1alpha1.MaxEditedFields {
		depth := len(slices.MaxFunc(o.Fields, func(a, b v1alpha1.UndoneField) int { return len(a.Path) - len(b.Path) }).Path)
		if depth <= 1 {
			o.Fields = o.Fields[:v1alpha1.MaxEditedFields]
			break
		}
		var wider []v1alpha1.UndoneField
		for _, field := range o.Fields {
			wider = withField(wider, v1alpha1.UndoneField{Path: field.Path[:min(len(field.Path), depth-1)]}, false)
		}
		o.Fields = wider
	}
	return o
}

// distinct is the Fields of joined, without a bound.
func distinct(edits []ledger.Undeployed, branchLacks func(ledger.Undeployed) bool) (fields []v1alpha1.UndoneField) {
	for _, u := range edits {
		lacking := branchLacks(u)
		for _, field := range u.Fields {
			fields = withField(fields, field, lacking)
		}
	}
	return fields
}

// withField adds the field of a later edit, unless fields has it or one above it.
func withField(fields []v1alpha1.UndoneField, later v1alpha1.UndoneField, lacking bool) []v1alpha1.UndoneField {
	for i, field := range fields {
		if isWithin(later, field) {
			fields[i].Remove = field.Remove && lacking
			return fields
		}
	}
	later.Remove = later.Remove && lacking
	return append(slices.DeleteFunc(fields, func(field v1alpha1.UndoneField) bool { return isWithin(field, later) }), later)
}

// isWithin reports whether a field is outer, or below it.
func isWithin(field, outer v1alpha1.UndoneField) bool {
	return len(field.Path) >= len(outer.Path) && slices.Equal(field.Path[:len(outer.Path)], outer.Path)
}

// Listed returns the edits for the status of their GitTarget, from where the next gitmirror takes them. The journal has those in hand.
func Listed(edits []ledger.Undeployed) (listed []v1alpha1.UndeployedObject) {
	edits = slices.DeleteFunc(slices.Clone(edits), func(u ledger.Undeployed) bool { return u.State == v1alpha1.EditWaiting })
	var room budget
	for _, group := range grouped(edits, func(u ledger.Undeployed) string { return uidOf(u) + string(u.State) + u.InGit().Kind }) {
		entry := group[0].UndeployedObject
		entry.EditedObject = joined(group, isOffBranch)
		for _, u := range group {
			entry.Created, entry.Edit = entry.Created || u.Created, max(entry.Edit, u.Edit)
		}
		if !room.take(entry.EditedObject) {
			break
		}
		listed = append(listed, entry)
	}
	return listed
}

// isFull reports whether the edits that are not deployed have reached a bound of the ledger or of a status.
func isFull(edits []ledger.Undeployed) bool {
	edits = slices.DeleteFunc(slices.Clone(edits), func(u ledger.Undeployed) bool { return u.State != v1alpha1.EditNotDeployed })
	var room budget
	return len(edits) >= ledger.MaxRecords || slices.ContainsFunc(grouped(edits, uidOf), func(group []ledger.Undeployed) bool {
		return !room.take(joined(group, isOffBranch))
	})
}
