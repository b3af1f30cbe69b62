package helmvalues

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/holdfast-gitops/holdfast/internal/object"
)

// rules propose writes for a step. Each has points for its candidates, and a bound on how many of them get a render.
var rules = []struct {
	propose func(*proposer)
	points  int
	most    int
}{
	{(*proposer).images, 10, 8},
	{(*proposer).equalValues, 8, 8},
	{(*proposer).removals, 8, 8},
	{(*proposer).texts, 6, 4},
	{(*proposer).namedValues, 0, 8},
	{(*proposer).items, 0, 10},
	{(*proposer).wholeValues, -100, 2},
}

// candidate is a guess at the writes for a step.
type candidate struct {
	writes []Write
	score  int
}

// proposer collects the candidates of one rule for one step.
type proposer struct {
	step
	subject

	defaults, values, merged map[string]any
	nodes                    []node
	found                    []candidate
}

// candidates returns the writes that may give a step, the likeliest first.
func candidates(outline Outline, values map[string]any, s step) []candidate {
	p := &proposer{step: s, defaults: outline.Defaults, values: values}
	p.merged = object.MapOf(object.Copy(overlay(outline.Defaults, values)))
	p.nodes = nodesOf(outline, values, p.merged)
	p.subject = subjectOf(s, p.nodes)
	var all []candidate
	for _, rule := range rules {
		p.found = nil
		rule.propose(p)
		found := ranked(p.found)
		for _, c := range found[:min(len(found), rule.most)] {
			all = append(all, candidate{writes: c.writes, score: c.score + rule.points})
		}
	}
	return ranked(all)
}

// ranked sorts candidates by their score, and drops repeated ones.
func ranked(all []candidate) []candidate {
	slices.SortStableFunc(all, func(a, b candidate) int { return cmp.Compare(b.score, a.score) })
	seen := map[string]bool{}
	return slices.DeleteFunc(all, func(c candidate) bool {
		text := fmt.Sprintf("%#v", c.writes)
		repeated := seen[text]
		seen[text] = true
		return repeated
	})
}

// add proposes changes of the merged values. Those that change nothing are left out.
func (p *proposer) add(score int, changes ...object.Change) {
	var writes []Write
	for _, c := range changes {
		old, _ := object.Lookup(p.merged, c.Path)
		if !object.SameValue(old, c.Value) {
			writes = append(writes, p.writeFor(c, writes))
		}
	}
	if len(writes) > 0 {
		p.found = append(p.found, candidate{writes: writes, score: score})
	}
}

// set proposes one value.
func (p *proposer) set(score int, path object.Path, value any) {
	p.add(score, object.Change{Path: path, Value: value})
}

// writeFor returns the write for a change of the merged values that follows the earlier writes.
func (p *proposer) writeFor(c object.Change, earlier []Write) Write {
	w := Write{Path: c.Path, Value: c.Value}
	if i := slices.IndexFunc(c.Path, object.Step.InList); i >= 0 {
		w.Path = c.Path[:i]
		list, _ := object.Lookup(p.merged, w.Path)
		for _, e := range earlier {
			if slices.Equal(e.Path, w.Path) {
				list = e.Value
			}
		}
		c.Path = c.Path[i:]
		w.Value, _ = object.Apply(object.Copy(list), c) // a value that does not fit fails its render
	}
	byDefault, _ := object.Lookup(p.defaults, w.Path)
	isGone := w.Value == nil && byDefault == nil
	isEmptied := listOf(w.Value) != nil && len(listOf(w.Value))+len(listOf(byDefault)) == 0
	if isGone || isEmptied {
		return p.removal(w.Path)
	}
	return w
}

// removal returns the write that removes a value of the user, with the maps that had nothing else.
func (p *proposer) removal(path object.Path) Write {
	for len(path) > 1 {
		parent, _ := object.Lookup(p.values, path[:len(path)-1])
		if len(object.MapOf(parent)) != 1 {
			break
		}
		path = path[:len(path)-1]
	}
	return Write{Path: path, Remove: true}
}

// names returns the names that a value for the step may have: the last keys of its path, the names of its elements, and
// the words before the change in its text.
func (p *proposer) names() [][]string {
	names := [][]string{wordsOf(lastKey(p.Path)), wordsOf(labelOf(textOf(p.Old), textOf(p.Value)))}
	if n := len(p.Path); n > 1 && p.Path[n-1].Key == "value" {
		names = append(names, wordsOf(p.Path[n-2].Name))
	}
	for _, element := range p.removed {
		names = append(names, wordsOf(itemName(element)))
	}
	if last := p.Path[len(p.Path)-1]; last.Position > 1 { // the flag before its value
		flag, _ := object.Lookup(p.result, p.list().With(object.Step{Position: last.Position - 1}))
		if isValueOfFlag(flag, p.Old) {
			names = append(names, wordsOf(itemName(flag)))
		}
	}
	return names
}

// bestScore returns the score of a node for the name that fits it best.
func (p *proposer) bestScore(n node, names [][]string) int {
	score := p.score(n, nil)
	for _, name := range names {
		score = max(score, p.score(n, name))
	}
	return score
}

// named returns the nodes whose key is like a name, with their scores.
func (p *proposer) named(name string) []node {
	words := wordsOf(name)
	var found []node
	for _, n := range p.nodes {
		if !n.path[len(n.path)-1].InList() && n.likeness(words) > 0.6 {
			n.score = p.score(n, words)
			found = append(found, n)
		}
	}
	return found
}
