package managed

import (
	"maps"
	"slices"
)

// Self is the member by which a Set owns a map, a list or an element itself, beside fields below it.
const Self = "."

// Below returns what s has for a member, or nil.
func (s Set) Below(member string) Set { return mapOf(s[member]) }

// Union returns the fields of both sets. It shares maps with them, and changes neither.
func (s Set) Union(other Set) Set {
	switch {
	case s == nil:
		return other
	case other == nil, len(s)+len(other) == 0:
		return s
	}
	both := maps.Clone(s)
	if len(s) == 0 || len(other) == 0 {
		both[Self] = map[string]any{}
	}
	for member := range other {
		both[member] = map[string]any(s.Below(member).Union(other.Below(member)))
	}
	return both
}

// KeysOf returns the keys by which a member names a list element, or nil for other members.
func KeysOf(member string) map[string]any { return mapOf(nameIn(member)) }

// Index returns where list has the element that a member names, by its keys or its value, or -1.
func Index(list []any, member string) int { return slices.IndexFunc(list, selector(member)) }
