package ledger

import (
	"slices"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/internal/object"
	"github.com/holdfast-gitops/holdfast/internal/writeback"
)

// fieldsOf returns the fields that an edit has set or removed. whole reports whether Git has got all of its object.
func fieldsOf(in writeback.Intent, whole bool) (fields []v1alpha1.UndoneField) {
	changes := in.Changes
	if whole || in.Made {
		changes = object.Diff(map[string]any{"metadata": map[string]any{}}, in.Whole)
	}
	for _, c := range changes {
		if added := addedToRelease(in, c); len(added) > 0 {
			fields = append(fields, added...)
			continue
		}
		parts := object.Members(c)
		if !c.Remove {
			parts = object.Members(c.Reversed())
		}
		for _, part := range parts {
			if !object.Identifies(part.Path) {
				fields = append(fields, v1alpha1.UndoneField{Path: part.Path.Steps(), Remove: part.Remove && !c.Remove})
			}
		}
	}
	return fields
}

// changedFieldsOf is fieldsOf for the changes alone, also if the edit has created its object.
func changedFieldsOf(in writeback.Intent) []v1alpha1.UndoneField {
	in.Made = false
	return fieldsOf(in, false)
}

// addedToRelease returns the fields whose removal takes back a change of an object of a HelmRelease: one that had its default, or
// new elements of a list. A client-side upgrade would leave them, because no manifest has them.
func addedToRelease(in writeback.Intent, c object.Change) []v1alpha1.UndoneField {
	if !in.Values.OfHelmRelease() || in.Whole == nil || c.Remove || c.Old == nil {
		return nil
	}
	if !object.Has(object.WithoutDefaults(object.Before(in.Whole, in.Changes)), c.Path) {
		return []v1alpha1.UndoneField{{Path: c.Path.Steps(), Remove: true}}
	}
	parts := c.Reversed().Undoes()
	if slices.ContainsFunc(parts, func(part v1alpha1.UndoneField) bool { return !part.Remove }) {
		return nil
	}
	return parts
}

// withoutOverlapping returns the fields that overlap none of the paths.
func withoutOverlapping(fields []v1alpha1.UndoneField, paths object.Paths) []v1alpha1.UndoneField {
	return slices.DeleteFunc(slices.Clone(fields), func(field v1alpha1.UndoneField) bool { return paths.Overlaps(object.PathOf(field)) })
}
