package search

import (
	"fmt"
	"slices"
	"strings"

	"github.com/holdfast-gitops/holdfast/internal/object"
)

// step is a part of an edit that one value can decide: a field, a line of a text, or elements that a list gains or loses.
type step struct {
	object.Change

	added, removed []any          // elements of the list at field()
	result         map[string]any // the rendered object with this step and the earlier ones
}

// field returns the path of the step, or of its list if it changes elements without names.
func (s step) field() object.Path {
	if last := len(s.Path) - 1; s.Path[last].Position > 0 {
		return s.Path[:last]
	}
	return s.Path
}

// isIn reports whether a canonical object has the step's field as wanted has it. In an unordered list, only the step's
// elements count.
func (s step) isIn(got, wanted map[string]any) bool {
	if object.Same(got, canonical(wanted), s.field()) {
		return true
	}
	if len(s.added)+len(s.removed) == 0 || s.Path[len(s.Path)-1].Name != "" || !slices.Contains(unordered, lastKey(s.Path)) {
		return false
	}
	value, _ := object.Lookup(got, s.Path.List())
	list := listOf(value)
	if len(list) > maxElements || len(without(s.added, list)) > 0 || len(without(s.removed, list)) < len(s.removed) {
		return false
	}
	for i, element := range list {
		if holds(s.added, element) && !mayMove(list, i) && (i == 0 || !isValueOfFlag(list[i-1], element)) {
			return false
		}
	}
	return true
}

// Bounds of an edit. Each step costs a render and a copy of the object.
const (
	maxSteps = 50
	maxLines = 10 // a text with more changed lines is one step
)

// stepsBetween returns the steps from one rendered object to another. A field that only gains or loses its default is none.
func stepsBetween(base, final map[string]any) ([]step, error) {
	var steps []step
	bareBase, bareFinal := canonical(base), canonical(final)
	for _, c := range withWholeVariables(differences(nil, base, final), base, final) {
		if object.Same(bareBase, bareFinal, c.Path) {
			continue
		}
		if bare, has := object.Lookup(bareFinal, c.Path); has {
			c.Value = bare
		}
		steps = append(steps, split(c)...)
		if len(steps) > maxSteps {
			return nil, &Refusal{Code: NoValue, Field: c.Path, Detail: fmt.Sprintf("the edit changes more than %d fields, such as %s", maxSteps, steps[0].field())}
		}
	}
	steps = inOrderOfSearch(steps)
	result := base
	for i := range steps {
		result = object.MapOf(object.Copy(result))
		_, _ = object.Apply(result, steps[i].Change) // its path is from these objects
		steps[i].result = result
	}
	return steps, nil
}

// withWholeVariables returns changes with a single one for each variable that gains or loses valueFrom. Half of that is no
// variable that a chart would render.
func withWholeVariables(changes []object.Change, base, final map[string]any) (joined []object.Change) {
	for _, c := range changes {
		i := slices.IndexFunc(c.Path, func(s object.Step) bool { return s.Key == "env" })
		if i >= 0 && len(c.Path) > i+2 && c.Path[i+1].Name != "" {
			variable := c.Path[:i+2]
			if source := variable.With(object.Step{Key: "valueFrom"}); object.Has(base, source) != object.Has(final, source) {
				c = object.Change{Path: variable}
				c.Old, _ = object.Lookup(base, variable)
				c.Value, _ = object.Lookup(final, variable)
			}
		}
		if len(joined) == 0 || !slices.Equal(joined[len(joined)-1].Path, c.Path) {
			joined = append(joined, c)
		}
	}
	return joined
}

// split returns the steps of one difference.
func split(c object.Change) []step {
	last := c.Path[len(c.Path)-1]
	switch {
	case last.InList():
		return []step{{Change: c, added: present(c.Value), removed: present(c.Old)}}
	case listOf(c.Old) != nil || listOf(c.Value) != nil:
		return splitList(c)
	case strings.Contains(textOf(c.Old), "\n"):
		return splitText(c)
	}
	return []step{{Change: c}}
}

// splitList returns a step for each flag that gets another value, one for the removed elements, and one for the added ones.
func splitList(c object.Change) []step {
	var steps []step
	list, final := slices.Clone(listOf(c.Old)), listOf(c.Value)
	if max(len(list), len(final)) > maxElements {
		return []step{{Change: c}}
	}
	added := without(final, list)
	for i, old := range list {
		j := slices.IndexFunc(added, func(new any) bool { return itemName(new) != "" && itemName(new) == itemName(old) })
		if j >= 0 && !holds(final, old) {
			list[i] = added[j]
			added = slices.Delete(added, j, j+1)
			steps = append(steps, split(object.Change{Path: c.Path.With(object.Step{Position: i + 1}), Old: old, Value: list[i]})...)
		}
	}
	removed := without(list, final)
	if len(removed) > 0 && len(added) > 0 {
		rest := without(list, removed)
		steps = append(steps, step{Change: object.Change{Path: c.Path, Old: list, Value: rest}, removed: removed})
		list, removed = rest, nil
	}
	c.Old = list
	return append(steps, step{Change: c, added: added, removed: removed})
}

// splitText returns a step for each changed line, if no line comes or goes.
func splitText(c object.Change) []step {
	lines, final := strings.Split(textOf(c.Old), "\n"), strings.Split(textOf(c.Value), "\n")
	if len(lines) != len(final) {
		return []step{{Change: c}}
	}
	var steps []step
	for i := range lines {
		if lines[i] != final[i] {
			if len(steps) == maxLines {
				return []step{{Change: c}}
			}
			old := strings.Join(lines, "\n")
			lines[i] = final[i]
			steps = append(steps, step{Change: object.Change{Path: c.Path, Old: old, Value: strings.Join(lines, "\n")}})
		}
	}
	return steps
}

// present returns a list with the value, or none for nil.
func present(value any) []any {
	if value == nil {
		return nil
	}
	return []any{value}
}
