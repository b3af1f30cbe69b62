package object

import "slices"

// AsWhole returns changes in which one change of each place stands for all those at or below it. Example: a change of data.level
// becomes one of data. before is the object without the changes.
func AsWhole(before map[string]any, changes []Change, places Paths) []Change {
	before = Sanitize(before)
	after := MapOf(Copy(before))
	for _, c := range changes {
		_, _ = Apply(after, c) // the change came from this object
	}
	whole := slices.DeleteFunc(slices.Clone(changes), func(c Change) bool { return places.Contains(c.Path) })
	for _, place := range places {
		whole = append(whole, WholeChange(before, after, place))
	}
	return whole
}

// WholeChange returns the change of the map or list at a place between two states of an object. An absent one counts as empty,
// because Members would name each key of one that is added or removed.
func WholeChange(before, after map[string]any, place Path) Change {
	old, _ := Lookup(before, place)
	value, _ := Lookup(after, place)
	return Change{Path: place, Old: copyOrEmpty(old, value), Value: copyOrEmpty(value, old)}
}

// copyOrEmpty returns a copy of a map or a list. For an absent one, it returns an empty one of the other's type.
func copyOrEmpty(value, other any) any {
	if value != nil {
		return Copy(value)
	}
	if _, isList := other.([]any); isList {
		return []any{}
	}
	return map[string]any{}
}
