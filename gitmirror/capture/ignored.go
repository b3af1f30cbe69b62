package capture

import (
	"path"
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/holdfast-gitops/holdfast/internal/fields"
	"github.com/holdfast-gitops/holdfast/internal/object"
)

// Ignored selects fields of objects whose changes are no edits, as an entry in an Application's spec.ignoreDifferences does.
type Ignored struct {
	Group, Kind     string   // may be patterns, such as "*"; an empty group is the core group
	Namespace, Name string   // optional
	Pointers        []string // JSON pointers (RFC 6901) to the fields
	Managers        []string // field managers; their fields are ignored
}

// Matches reports whether i selects fields of the object.
func (i Ignored) Matches(object object.Identity) bool {
	group, _ := path.Match(i.Group, object.Group)
	kind, _ := path.Match(i.Kind, object.Kind)
	return group && kind && (i.Namespace == "" || i.Namespace == object.Namespace) && (i.Name == "" || i.Name == object.Name)
}

// fields returns the sets of fields that i selects in live.
func (i Ignored) fields(live *unstructured.Unstructured) []fields.Set {
	var sets []fields.Set
	for _, pointer := range i.Pointers {
		sets = append(sets, fields.OfPointer(pointer))
	}
	for _, entry := range fields.Of(live.Object) {
		if slices.Contains(i.Managers, entry.Manager) {
			sets = append(sets, entry.Set)
		}
	}
	return sets
}

// changesBetween returns the changes from old to new, without those that are only in ignored fields. Both are sanitized states of the
// object live, and live is the new one. changesBetween changes old.
func changesBetween(old, new map[string]any, live *unstructured.Unstructured, ignored []Ignored) []object.Change {
	changes := object.Diff(old, new)
	for i, c := range changes {
		if _, isList := c.Value.([]any); isList {
			changes[i].Keys = listKeys(live, c.Path)
		}
	}
	var sets []fields.Set
	for _, i := range ignored {
		if i.Matches(IdentityOf(live)) {
			sets = append(sets, i.fields(live)...)
		}
	}
	if len(sets) == 0 || len(changes) == 0 {
		return changes
	}
	new = object.Sanitize(new) // a copy
	for _, set := range sets {
		set.RemoveFrom(old)
		set.RemoveFrom(new)
	}
	rest := object.Diff(old, new)
	return slices.DeleteFunc(changes, func(c object.Change) bool { return !slices.ContainsFunc(rest, c.Touches) })
}
