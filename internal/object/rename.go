package object

import (
	"maps"
	"slices"
)

// Diff has no change for a rename of a list element: it removes one element and adds another.

// renamedBy returns the index of the change that adds element under another name, to the list from which removal removes
// it; or -1.
func renamedBy(changes []Change, removal Change, element any) int {
	last := len(removal.Path) - 1
	if !removal.Remove || last < 0 || removal.Path[last].Name == "" || MapOf(element) == nil {
		return -1
	}
	return slices.IndexFunc(changes, func(c Change) bool {
		return len(c.Path) == last+1 && slices.Equal(c.Path[:last], removal.Path[:last]) && SameValue(c.Value, withName(element, c.Path[last].Name))
	})
}

func withName(element any, name string) any {
	renamed := maps.Clone(MapOf(element))
	renamed["name"] = name
	return renamed
}

// RenameContainers makes changes add a renamed container as doc has it. The live one also has what operators have added.
func RenameContainers(doc map[string]any, changes []Change) {
	for _, c := range changes {
		written, _ := Lookup(doc, c.Path)
		if !isContainer(c.Path) || MapOf(written) == nil {
			continue
		}
		live := WithoutContainerDefaults(Change{Path: c.Path, Value: c.Old}).Value
		if i := renamedBy(changes, c, live); i >= 0 {
			changes[i].Value = withName(written, NameOf(changes[i].Value))
		}
	}
}

// HasRenamed reports whether doc has the container that c adds, without the defaults, as after RenameContainers.
func HasRenamed(doc map[string]any, c Change) bool {
	written, present := Lookup(doc, c.Path)
	_, made := madeFrom(c.Value, written)
	return isContainer(c.Path) && present && made
}

// RenamedInPlace returns changes of doc in which a removal is a change of the name, if another change adds the same
// element at the same place. So the element keeps its text.
func RenamedInPlace(doc map[string]any, changes []Change) []Change {
	for n := 0; n < len(changes); n++ {
		c := changes[n]
		element, _ := Lookup(doc, c.Path)
		i := renamedBy(changes, c, element)
		if i < n {
			continue
		}
		parent, _ := Lookup(doc, c.Path[:len(c.Path)-1])
		list, _ := parent.([]any)
		before := ""
		if at := indexOfName(list, NameOf(element)); at > 0 {
			before = NameOf(list[at-1])
		}
		if before == changes[i].After {
			changes[n] = Change{Path: c.Path.With(Step{Key: "name"}), Value: NameOf(changes[i].Value)}
			changes = slices.Delete(changes, i, i+1)
		}
	}
	return changes
}
