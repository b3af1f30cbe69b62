package manifest

import (
	"fmt"
	"maps"
	"slices"
)

// leaf is a text, number or boolean in an object. Its path has no step for a list element without a name, so the
// elements of such a list share a path.
type leaf struct {
	path Path
	text string
}

func (l leaf) equal(other leaf) bool { return l.text == other.text && slices.Equal(l.path, other.path) }

// leavesOf returns the leaves of the value at p, in a fixed order.
func leavesOf(p Path, value any) (all []leaf) {
	mapLeaves(p, value, func(l leaf, value any) any {
		all = append(all, l)
		return value
	})
	return all
}

// mapLeaves returns a copy of the value at p with each leaf replaced.
func mapLeaves(p Path, value any, replace func(l leaf, value any) any) any {
	switch value := value.(type) {
	case nil:
		return nil
	case map[string]any:
		out := make(map[string]any, len(value))
		for _, key := range slices.Sorted(maps.Keys(value)) {
			out[key] = mapLeaves(p.with(Step{Key: key}), value[key], replace)
		}
		return out
	case []any:
		out := make([]any, len(value))
		for i, element := range value {
			at := p
			if name := nameOf(element); name != "" {
				at = p.with(Step{Name: name})
			}
			out[i] = mapLeaves(at, element, replace)
		}
		return out
	}
	return replace(leaf{p, fmt.Sprint(value)}, value)
}
