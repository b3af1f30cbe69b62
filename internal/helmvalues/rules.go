package helmvalues

import (
	"encoding/json"
	"slices"
	"strings"

	"sigs.k8s.io/yaml"

	"github.com/holdfast-gitops/holdfast/internal/object"
)

// Points that a rule gives to its less likely forms.
const (
	forPart      = -3 // the value is only a part of the field
	forOtherForm = -4 // a list for an empty map, a text for a number, and the like
)

// equalValues changes a value that is the old field, or the part of it that changes, as "info" in "--level=info".
func (p *proposer) equalValues() {
	old, new := textOf(p.Old), textOf(p.Value)
	if old == "" || p.Remove {
		return
	}
	names := p.names()
	for _, n := range p.nodes {
		text := textOf(n.value)
		if text == "" {
			continue
		}
		replacement, ok := replacePart(old, new, text)
		score := forPart
		if text == old || object.SameMeaning(p.Path, n.value, p.Old) {
			replacement, ok, score = new, true, 0
		}
		if !ok {
			continue
		}
		score += p.bestScore(n, names)
		value := withTypeOf(n.value, replacement)
		p.set(score, n.path, value)
		if number, isNumber := value.(int64); isNumber && number >= 1e6 { // a template prints it as 1e+06
			p.set(score+forOtherForm, n.path, replacement)
		}
	}
}

// withTypeOf returns a text as a number or a boolean, if the old value is one and the text reads the same.
func withTypeOf(old any, text string) any {
	var value any
	if _, isText := old.(string); isText || json.Unmarshal([]byte(text), &value) != nil {
		return text
	}
	if value = object.Copy(value); textOf(value) != text {
		return text
	}
	return value
}

// structural are the keys of objects that charts do not name values after.
var structural = []string{"spec", "template", "metadata", "jobTemplate"}

// namedValues sets a value that is named like a key of the field's path. The rest of the path goes below it, as
// limits.memory below resources.
func (p *proposer) namedValues() {
	if p.Remove || len(p.added)+len(p.removed) > 0 {
		return
	}
	p.setNamed(p.Path, p.Value)
	if path, value, ok := settingIn(textOf(p.Old), textOf(p.Value)); ok {
		p.setNamed(slices.Concat(p.Path, path), value)
		p.setNamed(slices.Concat(keys("config"), path), value)
	}
	if p.Path[0].Key == "data" {
		p.setNamed(slices.Concat(keys("config"), p.Path[1:]), p.Value)
	}
}

func (p *proposer) setNamed(path object.Path, value any) {
	for i := len(path) - 1; i >= 0 && !path[i].InList(); i-- {
		if slices.Contains(structural, path[i].Key) {
			continue
		}
		rest := path[i+1:]
		for _, n := range p.named(path[i].Key) {
			isMap := object.MapOf(n.value) != nil
			fits := isMap == (len(rest) > 0 || object.MapOf(value) != nil) && listOf(n.value) == nil
			if fits || n.value == nil {
				p.set(n.score+len(rest), slices.Concat(n.path, rest), value)
			}
		}
	}
}

// items adds elements to a value that is named like their list. That value is a list, a map by name, or YAML in a text.
// A changed variable or flag is tried too, because some charts let such a value replace their own.
func (p *proposer) items() {
	list, elements, score := p.list(), p.added, 0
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
	for _, n := range p.named(lastKey(list)) {
		asList, asMap := n.score+score, n.score+score
		switch value := n.value.(type) {
		case nil:
			p.set(asList, n.path, elements)
			p.add(asMap-1, entriesOf(n.path, elements)...)
		case []any:
			p.set(asList, n.path, slices.Concat(value, elements))
			if flag := textOf(elements[0]); len(elements) == 1 && strings.HasPrefix(flag, "--") {
				p.set(asList+2*forOtherForm, n.path, append(slices.Clip(value), flag[2:]))
			}
			if len(value) == 0 {
				p.add(asMap+2*forOtherForm, entriesOf(n.path, elements)...)
			}
		case map[string]any:
			p.add(asMap, entriesOf(n.path, elements)...)
			if len(value) == 0 {
				p.set(asList+forOtherForm, n.path, elements)
			}
		case string:
			text, err := yaml.Marshal(elements)
			if err == nil && (value == "" || strings.HasSuffix(value, "\n")) {
				p.set(asList+forOtherForm, n.path, value+string(text))
			}
		}
	}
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

// removals removes the values that hold a removed field or element.
func (p *proposer) removals() {
	if len(p.added) > 0 || !p.Remove && len(p.removed) == 0 {
		return
	}
	if len(p.removed) > 0 {
		p.removeItems()
		return
	}
	names := p.names()
	for _, n := range p.nodes {
		isNamed := lastKey(n.path) == lastKey(p.Path) || n.likeness(names[0]) > 0.6
		if n.value == nil || !isNamed || textOf(n.value) != textOf(p.Old) && !object.SameMeaning(p.Path, n.value, p.Old) {
			continue
		}
		score := p.bestScore(n, names)
		if zero, ok := omittedScalars[lastKey(p.Path)]; ok {
			p.set(score+1, n.path, zero)
		}
		p.add(score, object.Change{Path: n.path, Remove: true})
	}
}

func (p *proposer) removeItems() {
	name := wordsOf(lastKey(p.Path))
	for _, n := range p.nodes {
		var changes []object.Change
		for _, element := range p.removed {
			if _, has := object.MapOf(n.value)[itemName(element)]; has {
				changes = append(changes, object.Change{Path: n.path.With(object.Step{Key: itemName(element)}), Remove: true})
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
		if len(changes) > 0 {
			p.add(p.score(n, name), changes...)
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

// presets are the fields for which a chart may have a default in its templates, which a value replaces whole.
var presets = []string{"affinity", "args", "command", "livenessProbe", "nodeSelector", "readinessProbe", "resources",
	"securityContext", "startupProbe", "strategy", "tolerations", "updateStrategy"}

// wholeValues sets a value to all of the field that the step is in. Later defaults of the chart then no longer apply to
// that field, so this rule is the last.
func (p *proposer) wholeValues() {
	i := slices.IndexFunc(p.Path, func(s object.Step) bool { return slices.Contains(presets, s.Key) })
	if i < 0 {
		return
	}
	whole, _ := object.Lookup(p.result, p.Path[:i+1])
	for _, n := range p.named(p.Path[i].Key) {
		if lastKey(n.path) == p.Path[i].Key {
			n.score += forKnownWord
		}
		if whole != nil && textOf(n.value) == "" {
			p.set(n.score, n.path, whole)
		}
	}
}
