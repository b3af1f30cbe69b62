package manifest

import (
	"maps"
	"slices"
)

// Diff has no change for a rename of a list element: it removes one element and adds another.

// renamedBy returns the index of the change that adds element under another name, to the list from which removal removes
// it; or -1.
func renamedBy(changes []Change, removal Change, element any) int {
	last := len(removal.Path) - 1
	if !removal.Remove || last < 0 || removal.Path[last].Name == "" || mapOf(element) == nil {
		return -1
	}
	return slices.IndexFunc(changes, func(c Change) bool {
		return len(c.Path) == last+1 && slices.Equal(c.Path[:last], removal.Path[:last]) && sameValue(c.Value, withName(element, c.Path[last].Name))
	})
}

func withName(element any, name string) any {
	renamed := maps.Clone(mapOf(element))
	renamed["name"] = name
	return renamed
}

// renameContainers makes changes add a renamed container as doc has it. The live one also has what operators have added.
func renameContainers(doc map[string]any, changes []Change) {
	for _, c := range changes {
		written, _ := lookup(doc, c.Path)
		if !isContainer(c.Path) || mapOf(written) == nil {
			continue
		}
		live := withoutContainerDefaults(Change{Path: c.Path, Value: c.Old}).Value
		if i := renamedBy(changes, c, live); i >= 0 {
			changes[i].Value = withName(written, nameOf(changes[i].Value))
		}
	}
}

// hasRenamed reports whether doc has the container that c adds, without the defaults, as after renameContainers.
func hasRenamed(doc map[string]any, c Change) bool {
	written, present := lookup(doc, c.Path)
	_, made := madeFrom(c.Value, written)
	return isContainer(c.Path) && present && made
}

// renameInPlace returns a removal as a change of the name, if one of the later changes adds the same element at the same
// place. That change then finds nothing to do, and the element keeps its text.
func renameInPlace(doc map[string]any, c Change, later []Change) Change {
	element, _ := lookup(doc, c.Path)
	i := renamedBy(later, c, element)
	if i < 0 || Has(doc, later[i].Path) {
		return c
	}
	parent, _ := lookup(doc, c.Path[:len(c.Path)-1])
	list, _ := parent.([]any)
	before := ""
	if at := indexOfName(list, nameOf(element)); at > 0 {
		before = nameOf(list[at-1])
	}
	if before != later[i].After {
		return c
	}
	return Change{Path: c.Path.with(Step{Key: "name"}), Value: nameOf(later[i].Value)}
}
