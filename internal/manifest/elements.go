package manifest

import "go.yaml.in/yaml/v3"

// maxSplices bounds the steps by which a list is changed element by element. Each step parses the document.
const maxSplices = 100

// elementChange is a change in a list, whose path names elements by their position.
type elementChange struct {
	Change
	insert bool // the value is a new element at that position
}

// elementChanges returns a change of a whole list as changes in it, so that the rest keeps its quotes and comments.
// Between the elements that stay, as many as possible are edited, and the others are removed or added. c.Old is the list
// of the document. Any other change is returned as it is.
func elementChanges(c Change) []elementChange {
	old, _ := c.Old.([]any)
	new, _ := c.Value.([]any)
	stays, compared := common(old, new, sameValue)
	if len(old) == 0 || len(new) == 0 || !compared {
		return []elementChange{{Change: c}}
	}
	var out []elementChange
	next := 0 // the elements before it are those of new
	position := func() Path { return c.Path.with(Step{Position: next + 1}) }
	for from, i := 0, 0; i <= len(old); i++ {
		end := len(new)
		if i < len(old) {
			if end = stays[i]; end < 0 {
				continue
			}
		}
		for _, was := range old[from:i] {
			if next == end {
				out = append(out, elementChange{Change: Change{Path: position(), Remove: true}})
				continue
			}
			for _, below := range diffAt(position(), was, new[next]) {
				out = append(out, elementChanges(below)...)
			}
			next++
		}
		for ; next < end; next++ {
			out = append(out, elementChange{Change{Path: position(), Value: new[next]}, true})
		}
		from, next = i+1, end+1
	}
	return out
}

// spliceElements returns text with c made. It changes a list element by element, or as a whole if that does not work.
func spliceElements(text []byte, c Change) ([]byte, error) {
	steps := elementChanges(c)
	if len(steps) == 0 || len(steps) > maxSplices || len(steps[0].Path) == len(c.Path) {
		return splice(text, c)
	}
	edited := text
	for _, step := range steps {
		perform := splice
		if step.insert {
			perform = insert
		}
		var err error
		if edited, err = perform(edited, step.Change); err != nil {
			return splice(text, c)
		}
	}
	if doc, err := decode(edited); err == nil {
		if list, _ := lookup(doc, c.Path); sameValue(list, c.Value) {
			return edited, nil
		}
	}
	return splice(text, c)
}

// insert returns text with a new element at the position that ends the path of c.
func insert(text []byte, c Change) ([]byte, error) {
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
