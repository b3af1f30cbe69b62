package yamledit

import (
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"

	"github.com/holdfast-gitops/holdfast/internal/object"
)

// spliceElements returns text with c made. It changes a list element by element, or as a whole if that does not work.
func spliceElements(text []byte, c object.Change) ([]byte, error) {
	steps := object.ElementChanges(c)
	if len(steps) == 0 || len(steps[0].Path) == len(c.Path) {
		return splice(text, c)
	}
	edited := text
	for work := 0; len(steps) > 0; work += len(edited) {
		var err error
		if edited, steps, err = spliceFirst(edited, steps); err != nil || work > maxWork {
			return splice(text, c)
		}
	}
	if doc, err := Decode(edited); err == nil {
		if list, _ := object.Lookup(doc, c.Path); object.SameValue(list, c.Value) {
			return edited, nil
		}
	}
	return splice(text, c)
}

// spliceFirst makes the first step, and returns the others. New elements in a row are one step.
func spliceFirst(text []byte, steps []object.ElementChange) ([]byte, []object.ElementChange, error) {
	first := steps[0]
	if !first.Insert {
		text, err := splice(text, first.Change)
		return text, steps[1:], err
	}
	last := len(first.Path) - 1
	var values []any
	for i, step := range steps {
		if !step.Insert || !slices.Equal(step.Path, first.Path[:last].With(object.Step{Position: first.Path[last].Position + i})) {
			break
		}
		values = append(values, step.Value)
	}
	text, err := insert(text, first.Change, values)
	return text, steps[len(values):], err
}

// insert returns text with new elements at the position that ends the path of c.
func insert(text []byte, c object.Change, values []any) ([]byte, error) {
	s, err := read(text)
	if err != nil {
		return nil, err
	}
	last := len(c.Path) - 1
	list, err := s.locate(c.Path[:last])
	if err != nil {
		return nil, err
	}
	prev := c.Path[last].Position - 2
	if n := list.node; len(list.rest) > 0 || n.Kind != yaml.SequenceNode || prev >= len(n.Content) {
		return nil, errPlace
	}
	var h hole
	var all strings.Builder
	for _, value := range values {
		if h, err = s.insertElement(list, value, prev); err != nil {
			return nil, err
		}
		all.WriteString(h.text)
	}
	h.text = all.String()
	return s.fill(h), nil
}
