package capture

import (
	"github.com/holdfast-gitops/holdfast/internal/object"
	"github.com/holdfast-gitops/holdfast/internal/writeback"
)

// boundedDiff returns the changes from old to now. If they are too many to be written, one change stands for each part of the
// object, such as data for 30,000 keys of a ConfigMap. So the edit is refused like any other, and no step visits each of its fields.
func boundedDiff(old, now map[string]any) []object.Change {
	changes := object.Diff(old, now)
	if !writeback.IsTooLarge(changes) {
		return changes
	}
	var parts []object.Change
	var done object.Paths
	for _, c := range changes {
		path := c.Path[:1]
		if path[0].Key == "metadata" { // the rest of it says which object this is
			path = c.Path[:min(len(c.Path), 2)]
		}
		switch {
		case len(c.Path) == len(path) && !writeback.IsTooLarge([]object.Change{c}):
			parts = append(parts, c)
		case !done.Contains(path):
			done = append(done, path)
			parts = append(parts, object.WholeChange(old, now, path))
		}
	}
	return parts
}
