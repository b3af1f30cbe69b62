package yamledit

import (
	"strings"

	"go.yaml.in/yaml/v3"

	"github.com/holdfast-gitops/holdfast/internal/object"
)

// remove takes away the member sp leads to; the last one leaves an empty collection.
func (s *source) remove(sp *spot) (hole, error) {
	if len(sp.rest) > 0 || sp.parent == nil {
		return hole{}, object.NoHome(append(sp.path[:len(sp.path):len(sp.path)], sp.rest...), "is not written in the document")
	}
	n, width := sp.parent, 1
	if n.Kind == yaml.MappingNode {
		width = 2
	}
	first := sp.at - width + 1 // the member is Content[first:sp.at+1]
	if len(n.Content) == width {
		if width == 1 {
			return s.replace(sp.above, []any{})
		}
		return s.replace(sp.above, map[string]any{})
	}
	from, err := s.memberStart(n, first)
	if err != nil {
		return hole{}, err
	}
	to, err := s.end(sp.node)
	if err != nil {
		return hole{}, err
	}
	switch {
	case sp.flow && sp.at+1 < len(n.Content):
		to, err = s.start(n.Content[sp.at+1])
	case sp.flow:
		from, err = s.end(n.Content[first-1])
	case s.alone(from) && s.next(to) == len(s.text) && !strings.HasSuffix(s.text, "\n") && !(first > 0 && s.blocks(n.Content[first-1])):
		from, to = s.eol(max(s.bol(from)-1, 0)), len(s.text)
	case s.alone(from):
		from, to = s.bol(from), s.next(to)
		if first > 0 && s.keeps(n.Content[first-1]) {
			// What follows would become part of the text before it.
			for to < len(s.text) && strings.Trim(s.text[to:s.next(to)], " \r\n") == "" {
				to = s.next(to)
			}
		}
	case first == 0 && width == 2 && strings.Contains(s.text[to:s.eol(to)], "#"):
		return hole{}, object.NoHome(sp.path, "has a comment behind it and no line of its own")
	case first == 0 && width == 2:
		// The first key of a list element stands behind the dash; the next key takes its place.
		if next := s.skip(to, ""); strings.Contains(s.text[to:next], "#") {
			from, to = len(strings.TrimRight(s.text[:from], " ")), s.eol(to)
		} else {
			to = next
		}
	default:
		return hole{}, errPlace
	}
	return hole{from: from, to: to}, err
}

// memberStart returns where the member that begins with n.Content[i] begins: at its key, or at its dash.
func (s *source) memberStart(n *yaml.Node, i int) (int, error) {
	if n.Kind == yaml.MappingNode || flows(n) {
		return s.start(n.Content[i])
	}
	if i == 0 {
		return s.start(n)
	}
	prev, err := s.end(n.Content[i-1])
	if err != nil {
		return 0, err
	}
	at := s.skip(prev, "")
	if at >= len(s.text) || s.text[at] != '-' {
		return 0, errPlace
	}
	return at, nil
}

// WithoutComment returns file without the comment above an element of a block list in its document number index. The
// comment stays if it may be about the next element too, or has an element in it.
func WithoutComment(file []byte, index int, element object.Path) ([]byte, error) {
	return inDocument(file, index, func(text []byte) ([]byte, error) {
		s, err := read(text)
		if err != nil {
			return nil, err
		}
		sp, err := s.locate(element)
		if err != nil || len(sp.rest) > 0 || sp.flow {
			return text, err
		}
		h := s.commentAbove(sp.parent, sp.at)
		if sp.at+1 < len(sp.parent.Content) {
			if next := s.commentAbove(sp.parent, sp.at+1); next.from == next.to {
				return text, nil
			}
		}
		if strings.Contains(s.text[h.from:h.to], "- ") {
			return text, nil
		}
		return s.fill(h), nil
	})
}

// commentAbove returns the lines of the comment that stands right above the dash of an element. They may be none.
func (s *source) commentAbove(list *yaml.Node, i int) hole {
	dash, err := s.memberStart(list, i)
	if err != nil {
		return hole{}
	}
	h := hole{from: s.bol(dash), to: s.bol(dash)}
	for h.from > 0 && strings.HasPrefix(s.text[s.bol(h.from-1):], s.text[h.to:dash]+"#") {
		h.from = s.bol(h.from - 1)
	}
	return h
}
