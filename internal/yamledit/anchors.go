package yamledit

import (
	"bytes"
	"errors"
	"slices"
	"unicode/utf8"

	"go.yaml.in/yaml/v3"

	"github.com/holdfast-gitops/holdfast/internal/object"
)

// maxSteps bounds the steps of an edit in a document with anchors.
const maxSteps = 500

func hasAnchors(text []byte) bool {
	if !bytes.Contains(text, []byte("&")) && !bytes.Contains(text, []byte("<<")) {
		return false
	}
	root, _ := parseNode(text)
	return root != nil && (&spot{node: root}).first(func(n *yaml.Node) bool { return n.Anchor != "" || isMerge(n) }) != nil
}

func isMerge(key *yaml.Node) bool { return key.ShortTag() == "!!merge" }

// rewriteAnchored changes a document step by step until it means want. Values that stand in their own place go first,
// so an alias stays if it is to follow its anchor. Other aliases are replaced by their values.
func rewriteAnchored(text []byte, want map[string]any) ([]byte, error) {
	for range min(maxSteps, maxWork/len(text)) {
		changes, got, err := lacking(text, want)
		if err != nil || len(changes) == 0 {
			return text, err
		}
		next, err := anchoredStep(text, got, changes)
		if errors.Is(err, errPlace) || bytes.Equal(next, text) {
			return nil, object.NoHome(changes[0].Path, "cannot be set apart from its anchor")
		}
		if err != nil {
			return nil, err
		}
		text = next
	}
	return nil, errTooMuch
}

// anchoredStep makes one of changes, or one step towards it. got is what text means.
func anchoredStep(text []byte, got map[string]any, changes []object.Change) ([]byte, error) {
	s, err := read(text)
	if err != nil {
		return nil, err
	}
	var borrowed *spot // the first in the text whose value stands elsewhere
	var removal bool
	for _, c := range changes {
		step := object.ElementChanges(c)[:1]
		at := step[0].Path
		if step[0].Insert {
			at = at[:len(at)-1]
		}
		sp, err := s.locate(at)
		if err != nil {
			return nil, err
		}
		alias := sp.node.Kind == yaml.AliasNode && (len(sp.rest) > 0 || !step[0].Remove)
		merged := len(sp.rest) > 0 && object.Has(got, sp.path.With(sp.rest[0]))
		if !alias && !merged {
			return s.spliceOwn(c, step)
		}
		if borrowed == nil || sp.node.Line < borrowed.node.Line {
			borrowed, removal = sp, step[0].Remove && len(sp.rest) == 1
		}
	}
	switch {
	case borrowed.node.Kind == yaml.AliasNode:
		return s.inline(borrowed)
	case removal: // the next steps add the other merged keys again
		return splice(text, object.Change{Path: borrowed.path.With(object.Step{Key: "<<"}), Remove: true})
	}
	at := borrowed.path.With(borrowed.rest[0])
	value, _ := object.Lookup(got, at)
	return splice(text, object.Change{Path: at, Value: value})
}

// spliceOwn makes the first step of c. If that takes away an anchor that is needed, it replaces an alias of it instead.
func (s *source) spliceOwn(c object.Change, step []object.ElementChange) ([]byte, error) {
	at := step[0].Path
	edited, _, err := spliceFirst([]byte(s.text), step)
	if err != nil {
		at = c.Path
		if edited, err = splice([]byte(s.text), c); err != nil {
			return nil, err
		}
	}
	if _, err := parseNode(edited); err == nil {
		return edited, nil
	}
	sp, err := s.locate(at)
	if err != nil {
		return nil, err
	}
	for ; sp != nil; sp = sp.above { // a collection is replaced when its last member goes
		alias := (&spot{node: s.root}).first(func(n *yaml.Node) bool {
			return n.Alias != nil && sp.first(func(below *yaml.Node) bool { return below == n.Alias }) != nil
		})
		if alias != nil {
			return s.inline(alias)
		}
	}
	return nil, errPlace
}

// inline replaces an alias by its value.
func (s *source) inline(alias *spot) ([]byte, error) {
	var value any
	if isKey := alias.parent.Kind == yaml.MappingNode && alias.at%2 == 0; isKey || alias.node.Decode(&value) != nil {
		return nil, errPlace
	}
	h, err := s.replace(alias, object.Copy(value))
	if err != nil {
		return nil, err
	}
	return s.fill(h), nil
}

// first returns the first node at or below sp that matches, or nil.
func (sp *spot) first(matches func(*yaml.Node) bool) *spot {
	if matches(sp.node) {
		return sp
	}
	for i, n := range sp.node.Content {
		below := &spot{parent: sp.node, at: i, node: n, above: sp, flow: sp.flow || flows(sp.node)}
		if found := below.first(matches); found != nil {
			return found
		}
	}
	return nil
}

// skipAnchors lets each node begin behind its anchor, so that an edit of the value leaves the anchor.
func (s *source) skipAnchors(n *yaml.Node) {
	if n.Anchor != "" && n.Style&yaml.TaggedStyle == 0 && n.ShortTag() != "!!null" {
		if at, err := s.body(n); err == nil {
			n.Line, _ = slices.BinarySearch(s.lines, at+1)
			n.Column = utf8.RuneCountInString(s.text[s.lines[n.Line-1]:at]) + 1
		}
	}
	for i, below := range n.Content {
		if n.Kind != yaml.MappingNode || i%2 == 1 {
			s.skipAnchors(below)
		}
	}
}
