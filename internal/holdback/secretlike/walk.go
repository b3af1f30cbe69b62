package secretlike

import (
	"cmp"
	"encoding/json"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/holdfast-gitops/holdfast/internal/object"
)

// walker visits the literals of a value. Find and Replace share it, so that they have the same order.
type walker struct {
	visit  func(Literal) string
	copies bool        // without it, the results of the methods mean nothing
	path   object.Path // of the value in hand, with masked steps
}

func (w *walker) walkFrom(at object.Path, value any) any {
	w.path = make(object.Path, 0, len(at)+16)
	var f field
	for _, step := range at {
		step.Key, step.Name = Mask(step.Key), Mask(step.Name)
		w.path = append(w.path, step)
		if step.InList() {
			f.pairName = step.Name
		} else {
			f = f.below(step.Key)
		}
	}
	return w.walk(value, f)
}

func (w *walker) walk(value any, f field) any {
	var text string
	switch value := value.(type) {
	case map[string]any:
		return w.walkMap(value, f)
	case []any:
		return w.walkList(value, f)
	case string:
		text = value
	case float64:
		text = strconv.FormatFloat(value, 'f', -1, 64)
	case int64, int, int32, json.Number:
		text = fmt.Sprint(value)
	}
	if spans := spansInField(text, f); len(spans) > 0 {
		return w.replace(text, spans, w.path, f.key)
	}
	return value
}

// entry is a key of a map.
type entry struct {
	key, masked string
}

// compareEntries orders keys so that a Marker in place of a token changes nothing. Keys that differ only in their
// Markers follow the numbers of those.
func compareEntries(a, b entry) int {
	if order := strings.Compare(a.masked, b.masked); order != 0 {
		return order
	}
	return cmp.Or(cmp.Compare(len(a.key), len(b.key)), strings.Compare(a.key, b.key))
}

func (w *walker) walkMap(fields map[string]any, f field) any {
	entries := make([]entry, 0, 8)
	for key := range fields {
		entries = append(entries, entry{key, Mask(key)})
	}
	slices.SortFunc(entries, compareEntries)
	isNamedElement := len(w.path) > 0 && w.path[len(w.path)-1].Name != ""
	if _, hasValue := fields["value"]; hasValue && f.pairName == "" {
		f.pairName = pairNameOf(fields)
	}
	var out map[string]any
	if w.copies && fields != nil {
		out = make(map[string]any, len(fields))
	}
	for _, e := range entries {
		key, value := e.key, fields[e.key]
		if e.masked != key {
			key = w.replace(key, spansInName(key), w.path, f.key)
		}
		if name, isText := value.(string); isText && isNamedElement && e.key == "name" {
			if spans := spansInName(name); len(spans) > 0 {
				value = w.replace(name, spans, w.path[:len(w.path)-1], f.key)
			}
		} else {
			w.path = append(w.path, object.Step{Key: e.masked})
			value = w.walk(value, f.below(e.masked))
			w.path = w.path[:len(w.path)-1]
		}
		if w.copies {
			out[key] = value
		}
	}
	return out
}

// pairNameOf returns the name of a pair such as {key: password, value: …}, or "".
func pairNameOf(fields map[string]any) string {
	for _, key := range []string{"name", "key"} {
		if name, _ := fields[key].(string); isPlainName(name) {
			return name
		}
	}
	if path, _ := fields["path"].(string); fields["op"] != nil && pathByte.hasAll(path) && len(spansInName(path)) == 0 {
		return lastSegment(path) // a JSON patch
	}
	return ""
}

// isPlainName reports whether the text is one word that has no literal.
func isPlainName(text string) bool { return wordByte.hasAll(text) && len(spansInName(text)) == 0 }

func (w *walker) walkList(elements []any, f field) any {
	var out []any
	if w.copies {
		out = slices.Clone(elements)
	}
	var line commandLine
	for i, element := range elements {
		depth, below := len(w.path), f
		below.pairName = Mask(object.NameOf(element))
		if below.pairName != "" {
			w.path = append(w.path, object.Step{Name: below.pairName})
		}
		argument, _ := element.(string)
		element = w.walk(element, line.fieldOf(argument, below))
		w.path = w.path[:depth]
		if w.copies {
			out[i] = element
		}
	}
	return out
}

// replace visits the spans of a text, and returns the new text. The key is for the spans that have none.
func (w *walker) replace(text string, spans []span, path object.Path, key string) string {
	path = slices.Clip(append(object.Path(nil), path...))
	key = printable(key)
	return rewrite(text, spans, func(s span) string {
		return w.visit(Literal{Path: path, Key: cmp.Or(printable(s.key), key), Value: text[s.start:s.end]})
	})
}

// maxKeyLength is the longest Key, in bytes, apart from the dots that show a cut.
const maxKeyLength = 64

// printable returns a key as a message can show it. It keeps the end of a long key, which says the most.
func printable(key string) string {
	if len(key) > maxKeyLength {
		key = "…" + strings.ToValidUTF8(key[len(key)-maxKeyLength:], "")
	}
	return strings.Map(func(r rune) rune {
		if !strconv.IsPrint(r) {
			return '?'
		}
		return r
	}, key)
}
