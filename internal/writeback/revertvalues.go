package writeback

import (
	"maps"
	"slices"
	"strings"

	"github.com/holdfast-gitops/holdfast/internal/object"
	"github.com/holdfast-gitops/holdfast/internal/render"
)

// withStaying returns a HelmRelease, its ConfigMap or a values file as it was before a commit, but with the values that stay.
func (rev Reversal) withStaying(before, after outputObject) outputObject {
	if len(rev.Stay) == 0 || before.Object == nil || after.Object == nil {
		return before
	}
	if after.Kind == "ConfigMap" {
		return rev.withStayingLines(before, after)
	}
	root := object.Through("spec", "values")
	if render.IsValuesFile(after.Identity) {
		root = object.Through("values")
	}
	old, _ := object.Lookup(before.content, root)
	edited, _ := object.Lookup(after.content, root)
	before.content = object.MapOf(object.Copy(before.content))
	mixed := rev.mix(object.MapOf(old), object.MapOf(edited), nil)
	_, _ = object.Apply(before.content, object.Change{Path: root, Value: mixed}) // it fails only for a document without values
	return before
}

// withStayingLines is withStaying for the texts of a ConfigMap.
func (rev Reversal) withStayingLines(before, after outputObject) outputObject {
	before.content = object.MapOf(object.Copy(before.content))
	data := object.MapOf(before.content["data"])
	for key, old := range data {
		at := object.Through("data", key)
		was, is := valuesAt(before.content, at), valuesAt(after.content, at)
		text, isText := old.(string)
		if !isText || object.SameValue(was, is) {
			continue
		}
		if mixed, err := RewriteValues([]byte(text), rev.mix(was, is, nil)); err == nil { // the edit was written to that text
			data[key] = string(mixed)
		}
	}
	return before
}

// uncoversValue reports whether the documents of a release give an edited value differently before its edit, and after the revert.
// A list or a text is left out, because a later change of another part stays.
func (rev Reversal) uncoversValue(before, reverted *render.Snapshot) bool {
	for _, edit := range rev.Values {
		was, is := valueSourcesOf(before, edit.Release), valueSourcesOf(reverted, edit.Release)
		for i := range min(len(was), len(is)) {
			differs := func(name string) bool {
				now := strongestValue(is[i], name)
				return isPushed(strongestValue(was[i], name), now) && isWord(now.Value)
			}
			if slices.ContainsFunc(edit.Values, differs) {
				return true
			}
		}
	}
	return false
}

// isWord reports whether a value is neither a list nor a text of several lines.
func isWord(value any) bool {
	text, _ := value.(string)
	return listOf(value) == nil && !strings.Contains(text, "\n")
}

// mergeValues makes a change of a text with Helm values in a later version of it, value by value. Unlike a merge of lines, it takes
// a later change of the next line. It reports false if that version has changed one of the same values.
func mergeValues(c object.Change, later any) (any, bool) {
	edited, old, now := valuesIn(c.Old), valuesIn(c.Value), valuesIn(later)
	text, isText := later.(string)
	if edited == nil || now == nil || !isText {
		return c.Value, false
	}
	pushed := Reversal{Stay: differingValues(edited, now)}
	for _, name := range differingValues(old, edited) {
		if pushed.Stay.Overlaps(name) {
			return c.Value, false
		}
	}
	merged, err := RewriteValues([]byte(text), pushed.mix(old, now, nil))
	return string(merged), err == nil
}

// differingValues returns the names of the values that two sets do not share.
func differingValues(a, b map[string]any) (names []string) {
	all := NamedValues(a)
	maps.Copy(all, NamedValues(b))
	for name, v := range all {
		isFilledMap := object.MapOf(v.Value) != nil && object.Has(a, v.Path) && object.Has(b, v.Path) // its values have their own names
		if !object.Same(a, b, v.Path) && !isFilledMap {
			names = append(names, name)
		}
	}
	return names
}

// mix returns the old values below a path, with those of the edited ones that stay.
func (rev Reversal) mix(old, edited map[string]any, at object.Path) map[string]any {
	mixed := map[string]any{}
	maps.Copy(mixed, old)
	maps.Copy(mixed, edited)
	for key := range mixed {
		path := at.With(object.Step{Key: key})
		from := old
		if rev.Stay.Overlaps(path.String()) {
			from = edited
		}
		value, exists := from[key]
		switch _, isMap := value.(map[string]any); {
		case !exists:
			delete(mixed, key)
		case isMap:
			mixed[key] = rev.mix(object.MapOf(old[key]), object.MapOf(edited[key]), path)
		default:
			mixed[key] = value
		}
	}
	return mixed
}
