package search

import (
	"slices"
	"strings"

	"sigs.k8s.io/yaml"

	"github.com/holdfast-gitops/holdfast/internal/object"
)

// items adds elements to a value that is named like their list. That value is a list, a map by name, or YAML in a text.
// A changed variable or flag is tried too, because some charts let such a value replace their own.
func (p *proposer) items() {
	list, elements, score := p.Path.List(), p.added, 0
	if last := len(p.Path) - 1; last > 1 && p.Path[last-1].Name != "" && p.Path[last-2].Key == "env" && !p.Remove {
		element, _ := object.Lookup(p.result, p.Path[:last])
		list, elements = p.Path[:last-1], []any{element}
	}
	if len(elements) == 0 {
		return
	}
	if p.Old != nil && listOf(p.Old) == nil {
		score = forOtherForm
	}
	for _, n := range slices.Concat(p.placesFor(list), p.holdersOf(list)) {
		n.score += score
		switch value := n.value.(type) {
		case nil:
			p.set(n.score, n.path, elements)
			p.add(n.score-1, entriesOf(n.path, elements)...)
		case []any:
			p.set(n.score, n.path, withElements(value, elements))
			if flag := textOf(elements[0]); len(elements) == 1 && strings.HasPrefix(flag, "--") {
				p.set(n.score+2*forOtherForm, n.path, append(slices.Clip(value), flag[2:]))
			}
			if len(value) == 0 {
				p.add(n.score+2*forOtherForm, entriesOf(n.path, elements)...)
			}
		case map[string]any:
			p.add(n.score, entriesOf(n.path, elements)...)
			if len(value) == 0 {
				p.set(n.score+forOtherForm, n.path, elements)
			}
			for _, key := range keysOf(value, nil) { // a map with a part for each sort, as env.plain beside env.secret
				if textOf(value[key]) == "" && listOf(value[key]) == nil && object.Has(p.defaults, n.path.With(object.Step{Key: key})) {
					p.add(n.score+forOtherForm, entriesOf(n.path.With(object.Step{Key: key}), elements)...)
				}
			}
		case string:
			text, err := yaml.Marshal(elements)
			if err == nil && (value == "" || strings.HasSuffix(value, "\n")) {
				p.set(n.score+forOtherForm, n.path, value+string(text))
			}
		}
	}
}

// withElements returns a list with more elements. One with the name of another takes its place.
func withElements(list, elements []any) []any {
	list = slices.Clone(list)
	for _, element := range elements {
		name := object.NameOf(element)
		i := slices.IndexFunc(list, func(other any) bool { return name != "" && object.NameOf(other) == name })
		if i >= 0 && object.MapOf(element)["mountPath"] == nil { // a volume may have several mounts
			list[i] = element
		} else {
			list = append(list, element)
		}
	}
	return list
}

// elements makes the step's change in a value that is the list element around it, such as a sidecar or a toleration that the
// chart passes through toYaml.
func (p *proposer) elements() {
	for i, s := range p.Path[:len(p.Path)-1] {
		if !s.InList() {
			continue
		}
		live, _ := object.Lookup(p.result, p.Path[:i+1])
		before, _ := object.Apply(object.Copy(live), object.Change{Path: p.Path[i+1:], Value: p.Old, Remove: p.Old == nil})
		for _, n := range p.nodes {
			if object.MapOf(n.value) == nil || !n.path[len(n.path)-1].InList() {
				continue
			}
			hasName := s.Name != "" && object.NameOf(n.value) == s.Name
			if hasName || object.SameValue(n.value, before) {
				p.add(p.score(n, wordsOf(lastKey(p.Path[:i]))), object.Change{Path: slices.Concat(n.path, p.Path[i+1:]), Value: p.Value, Remove: p.Remove})
			}
		}
	}
}

// holdersOf returns the values that have elements of a list already, whatever their keys are.
func (p *proposer) holdersOf(list object.Path) []node {
	value, _ := object.Lookup(p.result, list)
	var holders []node
	for _, n := range p.nodes {
		if own := listOf(n.value); len(own) > 0 && holds(listOf(value), own[0]) {
			n.score = p.score(n, nil) + 2*forSibling
			holders = append(holders, n)
		}
	}
	return holders
}

// entriesOf returns list elements as entries of the map at path: NAME: value for a variable, and k: v for --k=v. It
// returns nil if an element has no name.
func entriesOf(path object.Path, elements []any) []object.Change {
	var entries []object.Change
	for i := 0; i < len(elements); i++ {
		name := itemName(elements[i])
		if name == "" {
			return nil
		}
		var value any
		if fields := object.MapOf(object.Copy(elements[i])); fields != nil {
			delete(fields, "name")
			value = fields
			if text, ok := fields["value"]; ok && len(fields) == 1 {
				value = text
			} else if len(fields) == 0 { // the API server omits an empty value
				value = ""
			}
		} else if i+1 < len(elements) && isValueOfFlag(elements[i], elements[i+1]) {
			i++
			value = elements[i]
		} else {
			_, value, _ = strings.Cut(textOf(elements[i]), "=")
		}
		entries = append(entries, object.Change{Path: path.With(object.Step{Key: name}), Value: value})
	}
	return entries
}

// withoutInText returns the change of a text of YAML that removes elements, if it has them as items writes them.
func withoutInText(path object.Path, text string, elements []any) []object.Change {
	lines, err := yaml.Marshal(elements)
	rest := strings.Replace(text, string(lines), "", 1)
	if err != nil || rest == text {
		return nil
	}
	return []object.Change{{Path: path, Value: rest}}
}

// removeItems takes the removed elements out of each list or map that has them.
func (p *proposer) removeItems() {
	name := wordsOf(lastKey(p.Path))
	for _, n := range p.nodes {
		var changes []object.Change
		score := 0
		for _, element := range p.removed {
			if _, has := object.MapOf(n.value)[itemName(element)]; has {
				changes = append(changes, object.Change{Path: n.path.With(object.Step{Key: itemName(element)}), Remove: true})
				score = forName // the key is better gone than empty
			}
		}
		rest := slices.DeleteFunc(slices.Clone(listOf(n.value)), func(held any) bool {
			return slices.ContainsFunc(p.removed, func(element any) bool {
				return object.SameValue(held, element) || itemName(held) != "" && itemName(held) == itemName(element)
			})
		})
		if len(rest) < len(listOf(n.value)) {
			changes = []object.Change{{Path: n.path, Value: rest}}
		}
		if text, isText := n.value.(string); isText && strings.Contains(text, "\n") {
			changes = withoutInText(n.path, text, p.removed)
		}
		if len(changes) > 0 {
			p.add(p.score(n, name)+score, changes...)
		}
	}
	if len(p.removed) == 1 { // a variable or a flag that the chart renders only if its own value is set
		for _, n := range p.named(itemName(p.removed[0])) {
			if n.value == true {
				p.set(n.score+forOtherForm, n.path, false)
			} else if textOf(n.value) != "" {
				p.set(n.score+forOtherForm, n.path, "")
			}
		}
	}
}

// variablesInMaps adds all new variables to a map of settings, such as config.public, or to a map that has one of the old variables.
func (r *reshaper) variablesInMaps() {
	old, new := listOf(valueAt(r.rendered, r.part)), listOf(valueAt(r.wanted, r.part))
	if lastKey(r.part) != "env" || !r.grows || max(len(old), len(new)) > maxElements {
		return
	}
	names := namesOf(old)
	added := slices.DeleteFunc(slices.Clone(new), func(variable any) bool { return slices.Contains(names, object.NameOf(variable)) })
	for _, n := range r.nodes {
		own := object.MapOf(n.value)
		if own == nil {
			continue
		}
		if slices.ContainsFunc(names, func(name string) bool { return own[name] != nil }) {
			r.add(n.score+2*forName, entriesOf(n.path, added)...)
		} else if len(own) == 0 && slices.Contains(slices.Concat(n.words[max(len(n.words)-2, 0):]...), "config") {
			r.add(r.score(n, wordsOf("config")), entriesOf(n.path, added)...)
		}
	}
}
