package yamledit

import (
	"go.yaml.in/yaml/v3"

	"github.com/holdfast-gitops/holdfast/internal/object"
)

// maxSplices bounds the steps by which a list is changed element by element. Each step parses the document.
const maxSplices = 100

// spliceElements returns text with c made. It changes a list element by element, or as a whole if that does not work.
func spliceElements(text []byte, c object.Change) ([]byte, error) {
	steps := object.ElementChanges(c)
	if len(steps) == 0 || len(steps) > maxSplices || len(steps[0].Path) == len(c.Path) {
		return splice(text, c)
	}
	edited := text
	for _, step := range steps {
		perform := splice
		if step.Insert {
			perform = insert
		}
		var err error
		if edited, err = perform(edited, step.Change); err != nil {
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

// insert returns text with a new element at the position that ends the path of c.
func insert(text []byte, c object.Change) ([]byte, error) {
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
	if n := list.node; len(list.rest) > 0 || n.Kind != yaml.SequenceNode || n.Anchor != "" || prev >= len(n.Content) {
		return nil, errPlace
	}
	h, err := s.insertElement(list, c.Value, prev)
	if err != nil {
		return nil, err
	}
	return s.fill(h), nil
}
