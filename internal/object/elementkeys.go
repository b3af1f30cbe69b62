package object

import (
	"bytes"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/holdfast-gitops/holdfast/internal/object/managed"
)

// The API server tells the elements of a list apart by the keys that the schema gives the list, such as the mountPath of a mount.
// It names each element by those keys in managedFields, also in a custom resource.

// byName are the keys of a list whose elements a Step needs only a Name for.
var byName = []string{"name"}

// stepTo returns the step that selects an element by some keys, with a Name such as port=53,protocol=UDP. It reports false if the
// element lacks one of the keys.
func stepTo(element any, keys []string) (_ Step, complete bool) {
	if slices.Equal(keys, byName) {
		return Step{Name: NameOf(element)}, NameOf(element) != ""
	}
	values := map[string]any{}
	var words []string
	for _, key := range keys {
		value := Copy(MapOf(element)[key])
		switch {
		case key == "protocol" && (value == nil || value == "TCP"): // documents and messages leave this default out
			value = "TCP"
		case value == nil:
			return Step{}, false
		default:
			words = append(words, fmt.Sprintf("%s=%v", key, value))
		}
		values[key] = value
	}
	var text bytes.Buffer
	encoder := json.NewEncoder(&text)
	encoder.SetEscapeHTML(false) // the search for secrets in a path must find each value as it is
	err := encoder.Encode(values)
	return Step{Name: strings.Join(words, ","), Keys: strings.TrimSpace(text.String())}, err == nil && len(words) > 0
}

// keyValues returns the Keys of s as a map.
func (s Step) keyValues() map[string]any { return managed.KeysOf("k:" + s.Keys) }

// Sibling returns the step that selects another element of the same list in the same way as s.
func (s Step) Sibling(element any) Step {
	if s.Keys != "" {
		sibling, _ := stepTo(element, slices.Sorted(maps.Keys(s.keyValues())))
		return sibling
	}
	if text, isText := element.(string); isText {
		return Step{Name: text}
	}
	key, _, selects := strings.Cut(s.Name, "=")
	if value, has := MapOf(element)[key]; has && selects {
		return Step{Name: fmt.Sprintf("%s=%v", key, value)}
	}
	return Step{Name: NameOf(element)}
}

// Candidates returns the places of all elements of a list that s may lead to. Without Keys, those are the elements with its
// name, its text, or its KEY=VALUE.
func (s Step) Candidates(list []any) []int {
	var exact, byDefault []int
	values := s.keyValues()
	for i, element := range list {
		switch fits, lacksKey := hasKeys(element, values); {
		case s.Keys == "" && s.Name != "" && s.Sibling(element).Name == s.Name, fits && !lacksKey:
			exact = append(exact, i)
		case fits:
			byDefault = append(byDefault, i)
		}
	}
	if len(exact) > 0 {
		return exact
	}
	return byDefault
}

// hasKeys reports whether an element has the values of some keys. An element of a document may leave some of them to their defaults.
func hasKeys(element any, values map[string]any) (fits, lacksKey bool) {
	for key, value := range values {
		switch actual := MapOf(element)[key]; {
		case actual == nil && key == "protocol" && (value == "UDP" || value == "SCTP"):
			return false, false
		case actual == nil:
			lacksKey = true
		case !SameValue(actual, value):
			return false, false
		default:
			fits = true
		}
	}
	return fits, lacksKey
}

// sameAs reports whether two steps lead to the same value. Names decide unless both steps have keys.
func (s Step) sameAs(other Step) bool {
	if s.Keys != "" && other.Keys != "" {
		return s.Keys == other.Keys
	}
	return s.Key == other.Key && s.Name == other.Name && s.Position == other.Position
}

// List returns the path of the list whose element p names, or p if that names no element. p must not be empty.
func (p Path) List() Path {
	if last := len(p) - 1; p[last].InList() {
		return p[:last]
	}
	return p
}

// KeyedList returns the path of the first list in which p selects an element by Keys, or p if there is none.
func (p Path) KeyedList() Path {
	if i := slices.IndexFunc(p, func(s Step) bool { return s.Keys != "" }); i >= 0 {
		return p[:i:i]
	}
	return p
}

// ListsWithEqualKeys returns the lists of a live object or of its manifest in which two elements have the same keys, such as
// an env with one variable twice. owned has the fields of all managers of the live object.
func ListsWithEqualKeys(obj map[string]any, owned managed.Set) Paths {
	return equalKeysBelow(nil, obj, owned)
}

func equalKeysBelow(p Path, value any, owned managed.Set) (lists Paths) {
	for _, key := range slices.Sorted(maps.Keys(MapOf(value))) {
		lists = append(lists, equalKeysBelow(p.With(Step{Key: key}), MapOf(value)[key], owned.At(key))...)
	}
	list, _ := value.([]any)
	keys := slices.Compact(slices.Sorted(slices.Values(owned.ListKeys())))
	if owned == nil && len(list) > 0 && p[len(p)-1].Key == "env" && isContainer(p[:len(p)-1]) {
		keys = byName // the manifest brings the first variables of the object
	}
	if len(keys) == 0 {
		return lists
	}
	var ofElements managed.Set // all elements have one schema, so each shows the keys of the lists in a new one
	for member := range owned {
		ofElements = ofElements.Union(owned.Below(member))
	}
	counts := map[Step]int{}
	for _, element := range list {
		step, complete := stepTo(element, keys)
		if !complete {
			continue
		}
		if counts[step]++; counts[step] == 2 {
			lists = append(lists, p)
		}
		lists = append(lists, equalKeysBelow(p.With(step), element, ofElements)...)
	}
	return lists
}
