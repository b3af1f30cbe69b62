package ledger

import (
	"fmt"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/util/yaml"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/internal/object"
	"github.com/holdfast-gitops/holdfast/internal/render"
)

// ValueChanges returns one change for each Helm value that changes in a HelmRelease, a values file or the text of a ConfigMap. Its
// path begins with render.ValuesKey. Other changes keep their paths.
func ValueChanges(changes ...object.Change) (all []object.Change) {
	for _, c := range changes {
		switch {
		case len(c.Path) < 2:
		case c.Path[0].Key == "spec" && c.Path[1].Key == render.ValuesKey:
			c.Path = c.Path[1:]
		case c.Path[0].Key == "data":
			if was, is := parsedValues(c.Old), parsedValues(c.Value); was != nil || is != nil {
				c = object.Change{Path: object.Through(render.ValuesKey), Old: was, Value: is}
			}
		}
		all = append(all, leavesOf(c)...)
	}
	return all
}

// parsedValues returns nil unless a value is a text with a YAML map.
func parsedValues(value any) (values map[string]any) {
	text, _ := value.(string)
	if err := yaml.Unmarshal([]byte(text), &values); err != nil {
		return nil
	}
	return values
}

// leavesOf divides the change of a map into those of its values.
func leavesOf(c object.Change) (leaves []object.Change) {
	was, is := object.MapOf(c.Old), object.MapOf(c.Value)
	if len(was)+len(is) == 0 {
		return []object.Change{c}
	}
	for _, part := range object.Diff(was, is) {
		part.Path = slices.Concat(c.Path, part.Path)
		leaves = append(leaves, leavesOf(part)...)
	}
	return leaves
}

// valueNames returns the names of the Helm values that an edit has changed, such as values.image.tag. It works after a restart
// too.
func (r *Record) valueNames() (names object.FieldNames) {
	if r.Intent.Values != nil {
		return object.ChangedPaths(ValueChanges(r.Intent.Values.Changes...)).Names()
	}
	for _, name := range r.Commit.Helm.Values {
		if !slices.Contains(r.lostValues, name) {
			names = append(names, render.ValuesKey+"."+name)
		}
	}
	return names
}

// valuesAmong returns those ValueChanges of a document that belong to the edit, or nil if it is no Helm edit.
func (r *Record) valuesAmong(changes []object.Change) []object.Change {
	if r.Commit.Helm == nil {
		return nil
	}
	own := r.valueNames()
	return slices.DeleteFunc(ValueChanges(changes...), func(c object.Change) bool { return !own.Overlaps(c.Path.String()) })
}

// findLostValues notes which Helm values of a loaded record a push has superseded. It does nothing if the record still has each
// field of its commit.
func (r *Record) findLostValues(superseded []v1alpha1.ReviewedObject) {
	remaining := object.PathsOf(r.owed.fields).Names()
	hasLeft := func(name string) bool { return !remaining.Overlaps(name) }
	if !slices.ContainsFunc(r.CommittedFields(), hasLeft) {
		return
	}
	for _, name := range r.Commit.Helm.Values {
		one := v1alpha1.CommittedEdit{Helm: &v1alpha1.HelmEdit{Document: r.Commit.Document(), Values: []string{name}}}
		if mayBeAmong(one, superseded) {
			r.lostValues = append(r.lostValues, name)
		}
	}
}

// splitByProposedValues splits the live fields of a Helm edit into those whose values a pull request still changes, and the
// others. Example: image.tag: v2 has left the pull request, so the field with nginx:v2 has left too. If only some values have
// left, the result is certain only if each appears in exactly one changed field, and no proposed value appears there.
func (r *Record) splitByProposedValues(changes []object.Change) (stay, left []v1alpha1.UndoneField, certain bool) {
	proposed, own := object.ChangedPaths(changes).Names(), r.valueNames()
	gone := slices.DeleteFunc(slices.Clone(own), proposed.Overlaps)
	switch {
	case len(gone) == 0 && len(proposed) > 0:
		return r.owed.fields, nil, true
	case len(gone) == len(own):
		return nil, r.owed.fields, true
	case r.Intent.Values == nil:
		return nil, nil, false
	}
	var ofGone, ofProposed []object.Change
	for _, value := range ValueChanges(r.Intent.Values.Changes...) {
		showing := slices.DeleteFunc(slices.Clone(r.Intent.Changes), func(c object.Change) bool { return !containsValue(c.Value, value.Value) })
		switch {
		case !slices.Contains(gone, value.Path.String()):
			ofProposed = append(ofProposed, showing...)
		case len(showing) == 1:
			ofGone = append(ofGone, showing...)
		default:
			return nil, nil, false
		}
	}
	for _, field := range r.owed.fields {
		switch {
		case !object.ChangedPaths(ofGone).Overlaps(object.PathOf(field)):
			stay = append(stay, field)
		case object.ChangedPaths(ofProposed).Overlaps(object.PathOf(field)):
			return nil, nil, false
		default:
			left = append(left, field)
		}
	}
	return stay, left, true
}

// containsValue reports whether a live value has a Helm value as a whole word, as nginx:v2 has v2.
func containsValue(live, value any) bool {
	spaced := strings.NewReplacer(":", " ", "@", " ", "=", " ", "[", " ", "]", " ")
	return strings.Contains(spaced.Replace(fmt.Sprintf(" %v ", live)), spaced.Replace(fmt.Sprintf(" %v ", value)))
}
