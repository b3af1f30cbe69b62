package search

import (
	"cmp"
	"reflect"
	"slices"

	"github.com/holdfast-gitops/holdfast/internal/object"
)

// rules propose writes for a step. Each has points for its candidates.
var rules = []struct {
	propose func(*proposer)
	points  int
}{
	{(*proposer).images, 10},
	{(*proposer).equalValues, 8},
	{(*proposer).removals, 8},
	{(*proposer).elements, 8},
	{(*proposer).ownValues, 16},
	{(*proposer).texts, 6},
	{(*proposer).namedValues, 0},
	{(*proposer).items, 0},
}

// How many candidates of a step get a render.
const (
	mostOfRule  = 8 // so that many equal values, such as true, leave room for the other rules
	mostOfRules = 12
	mostWhole   = 2
	mostAlike   = 2
	mostOfStep  = mostOfRules + mostWhole + mostAlike // reshaping gets only what the rules leave of these
)

// candidate is a guess at the writes for a step.
type candidate struct {
	writes    []Write
	score     int
	mayBeIdle bool // each write is a guess of its own, so a render that comes closer does not show that all are needed
}

// writesText reports whether the candidate sets more than booleans and numbers.
func (c candidate) writesText() bool {
	for _, w := range c.writes {
		if _, isText := w.Value.(string); isText || object.MapOf(w.Value) != nil || listOf(w.Value) != nil {
			return true
		}
	}
	return false
}

// proposer collects the candidates of one rule for one step.
type proposer struct {
	step
	subject

	defaults, values, merged map[string]any
	nodes                    []node
	found                    []candidate
	ranked                   int // how many were found when they were last sorted
	copies                   int // of the values, which change has made for this rule
}

func newProposer(outline Outline, values map[string]any, s step) *proposer {
	p := &proposer{step: s, defaults: outline.Defaults, values: values}
	p.merged = object.MapOf(object.Copy(overlay(outline.Defaults, values)))
	p.nodes = nodesOf(outline, values, p.merged)
	p.subject = subjectOf(s, p.nodes)
	return p
}

// candidates returns the writes that may give a step, the likeliest first.
func candidates(outline Outline, values map[string]any, s step) []candidate {
	p := newProposer(outline, values, s)
	return slices.Concat(p.byRules(), best(mostAlike, p.run((*proposer).alikeValues)), best(mostWhole, p.run((*proposer).wholeValues)))
}

// byRules returns the best candidates of all rules.
func (p *proposer) byRules() []candidate {
	var all []candidate
	for _, rule := range rules {
		for _, c := range best(mostOfRule, p.run(rule.propose)) {
			all = append(all, candidate{writes: c.writes, score: c.score + rule.points})
		}
	}
	return best(mostOfRules, all)
}

func (p *proposer) run(rule func(*proposer)) []candidate {
	p.found = nil
	rule(p)
	return p.found
}

// best returns up to n different candidates, by their score.
func best(n int, all []candidate) []candidate {
	slices.SortStableFunc(all, func(a, b candidate) int { return cmp.Compare(b.score, a.score) })
	var chosen []candidate
	for _, c := range all {
		if len(chosen) < n && !slices.ContainsFunc(chosen, func(other candidate) bool { return reflect.DeepEqual(c.writes, other.writes) }) {
			chosen = append(chosen, c)
		}
	}
	return chosen
}

// add proposes changes of the merged values. Those that change nothing are left out.
func (p *proposer) add(score int, changes ...object.Change) {
	if !p.hasRoomFor(score) {
		return
	}
	var writes []Write
	for _, c := range changes {
		old, _ := object.Lookup(p.merged, c.Path)
		if !object.SameValue(old, c.Value) {
			writes = append(writes, p.writeFor(c, writes))
		}
	}
	if len(writes) == 0 {
		return
	}
	p.found = append(p.found, candidate{writes: writes, score: score})
	only := changes[0].Path
	removesParent := len(changes) == 1 && writes[0].Remove && len(writes[0].Path) < len(only)
	if removesParent && !slices.ContainsFunc(only, object.Step.InList) { // the chart may fail without the emptied map
		p.found = append(p.found, candidate{writes: []Write{{Path: only, Remove: true}}, score: score - 1})
	}
}

// hasRoomFor reports whether a candidate with this score would be among the best. A write copies its list, which may be long.
func (p *proposer) hasRoomFor(score int) bool {
	if len(p.found) != p.ranked {
		p.found = best(mostOfRule, p.found)
		p.ranked = len(p.found)
	}
	return len(p.found) < mostOfRule || score > p.found[mostOfRule-1].score
}

// change proposes changes within one of the merged values. Unlike add, it keeps the maps and lists that become empty, because toYaml
// prints them.
func (p *proposer) change(score int, changes ...object.Change) {
	const mostCopies = 200
	if len(changes) == 0 || !p.hasRoomFor(score) || p.copies == mostCopies {
		return
	}
	p.copies++
	root := changes[0].Path // all changes are within it, and it is in no list
	for _, c := range changes {
		root = root[:commonLength(root, c.Path)]
	}
	if i := slices.IndexFunc(root, object.Step.InList); i >= 0 {
		root = root[:i]
	}
	parent, old := root[:len(root)-1], map[string]any{}
	if value, has := object.Lookup(p.merged, root); has {
		old[lastKey(root)] = value
	}
	changed := object.MapOf(object.Copy(old))
	for _, c := range changes {
		c.Path = c.Path[len(parent):]
		if _, err := object.Apply(changed, c); err != nil {
			return
		}
	}
	writes := writesBetween(parent, old, changed)
	for i, w := range writes {
		writes[i].Remove = w.Remove && valueAt(p.defaults, w.Path) == nil // only null removes a default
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
		flag, _ := object.Lookup(p.result, p.Path.List().With(object.Step{Position: last.Position - 1}))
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

// components returns the nodes below those that are named like a key of a field, as podAnnotations.web. They are named after the
// object or its container, or else the chart has them as empty maps or lists.
func (p *proposer) components(name string, field object.Path) []node {
	words := wordsOf(name)
	var found []node
	for _, n := range p.nodes {
		last := len(n.path) - 1
		if last == 0 || n.path[last].InList() || n.path[last-1].InList() {
			continue
		}
		if parent := (node{words: n.words[:len(n.words)-1]}); parent.likeness(words) < 1 {
			continue
		}
		isOwn := len(n.key()) > 0 && len(without(n.key(), p.subject.words)) == 0
		isEmpty := textOf(n.value) == "" && len(object.MapOf(n.value))+len(listOf(n.value)) == 0
		fits := isOwn || isEmpty
		if fits && !slices.Contains(field, n.path[last]) {
			n.score = p.score(n, nil) + forName + forOtherForm
			found = append(found, n)
		}
	}
	return found
}

// structural are the keys of objects that charts do not name values after.
var structural = []string{"spec", "template", "metadata", "jobTemplate"}

// placesFor returns where the values may have a field. Such a place is named like a key of the field's path and has the
// rest of the path below it, as limits.memory below resources.
func (p *proposer) placesFor(field object.Path) []node {
	var places []node
	for i := len(field) - 1; i >= 0 && !field[i].InList(); i-- {
		if slices.Contains(structural, field[i].Key) {
			continue
		}
		for _, n := range slices.Concat(p.named(field[i].Key), p.components(field[i].Key, field)) {
			places = append(places, descend(n, field[i+1:])...)
		}
	}
	return places
}

// beside returns places for a field in the maps of the values that have other keys of the field's own map.
func (p *proposer) beside(field object.Path, siblings []string) []node {
	var places []node
	for _, n := range p.nodes {
		own := object.MapOf(n.value)
		shared := 0
		for _, key := range siblings {
			if own[key] != nil {
				shared++
			}
		}
		if shared > 0 && 2*shared >= min(len(own), len(siblings)) {
			n.score = p.score(n, nil) + min(shared, 4)*forSibling
			places = append(places, descend(n, field)...)
		}
	}
	return places
}

// descend returns the place at some keys below a node, or none if a value on the way is no map.
func descend(n node, keys object.Path) []node {
	for _, key := range keys {
		if n.value != nil && object.MapOf(n.value) == nil {
			return nil
		}
		n.path, n.value = n.path.With(key), object.MapOf(n.value)[key.Key]
		n.score++
	}
	return []node{n}
}
