package writeback

import (
	"github.com/holdfast-gitops/holdfast/internal/object"
)

// onlyFields returns after with the values of before in some fields, as object.FieldsOf names them. Without names it returns before.
func onlyFields(names []string, before, after outputObject) outputObject {
	if len(names) == 0 || before.Object == nil || after.Object == nil {
		return before
	}
	content := object.MapOf(object.Copy(after.content))
	for _, c := range differences(after.content, before.content) {
		parts, _ := NamedParts(c, names)
		for _, part := range parts {
			_, _ = object.Apply(content, part) // it is a difference of that content
		}
	}
	return outputObject{before.Object, content}
}

// NamedParts returns the parts of a change that are about some fields, and reports whether that is all of it.
func NamedParts(c object.Change, names object.FieldNames) (parts []object.Change, all bool) {
	if !names.Overlaps(c.Path.String()) {
		return nil, false
	}
	members := object.Members(c)
	if c.Remove && object.MapOf(c.Old) != nil {
		members = object.Keys(c)
	}
	all = true
	for _, member := range members {
		if len(member.Path) > len(c.Path) {
			named, whole := NamedParts(member, names)
			parts, all = append(parts, named...), all && whole
		}
	}
	if all {
		return []object.Change{c}, true
	}
	return parts, false
}
