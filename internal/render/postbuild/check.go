package postbuild

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/holdfast-gitops/holdfast/internal/object"
)

// places has lines by the path of their field. A key is a line of its map.
type places map[string][]string

// add adds those lines of keys and values that Flux may have changed, or may change.
func (ps places) add(m markers, at object.Path, value any) {
	for _, l := range object.TextsOf(at, value) {
		for line := range strings.SplitSeq(l.Text, "\n") {
			if strings.Contains(line, "$") || strings.Contains(line, m.prefix) {
				path := l.Path.String()
				ps[path] = append(ps[path], line)
			}
		}
	}
}

func placesOf(m markers, doc map[string]any) places {
	ps := places{}
	ps.add(m, nil, doc)
	return ps
}

// Check returns an error if Flux would make more of the edited document than the user asked for: if it would fill a
// variable in a new place, or change a text that has none. A variable of doc may follow its value to another field.
//
// doc is the document before the edit, and nil for a new object. edit is what the user did, and live is the result.
func (v *Variables) Check(doc, edited, live map[string]any, edit []object.Change) error {
	if !hasDollar(edited) || !v.mayReplace() {
		return nil
	}
	m := newMarkers(doc, edited)
	filled, err := m.fill(doc)
	if err != nil {
		return checkUnparsed(placesOf(m, doc), placesOf(m, edited))
	}
	c := comparison{markers: m, before: placesOf(m, filled), asked: placesOf(m, live)}
	if filled, err = m.fill(edited); err != nil {
		return errors.New("after the edit, Flux could not replace the variables (${…}) of the document; edit it in Git")
	}
	c.after = placesOf(m, filled)
	for _, change := range edit {
		last := len(change.Path) - 1
		c.asked.add(m, change.Path[:last], change.Path[last].Key)
		c.asked.add(m, change.Path, change.Value)
	}
	return c.check()
}

// mayReplace reports whether Flux may replace variables in the documents.
func (v *Variables) mayReplace() bool {
	return v.Substitution != "" || v.Unknown && v.Source != nil && v.Source.PlacedByFlux()
}

func hasDollar(value any) bool {
	switch value := value.(type) {
	case string:
		return strings.Contains(value, "$")
	case []any:
		return slices.ContainsFunc(value, hasDollar)
	case map[string]any:
		for key, below := range value {
			if hasDollar(key) || hasDollar(below) {
				return true
			}
		}
	}
	return false
}

// checkUnparsed is Check for a document that Flux cannot parse, such as a dashboard with ${a.b}. Probably Flux replaces
// nothing in it, but a push may change that.
func checkUnparsed(before, after places) error {
	for _, path := range slices.Sorted(maps.Keys(after)) {
		if slices.ContainsFunc(without(after[path], before[path]), dollars.MatchString) {
			return fmt.Errorf("%s has a new ${ or $$, which Flux may replace; edit it in Git", fieldName(path))
		}
	}
	return nil
}

// comparison has what Flux makes of a document before and after an edit, and what the user asked for.
type comparison struct {
	markers
	before, after, asked places
}

func (c comparison) check() error {
	var known []string
	for _, lines := range c.before {
		known = append(known, c.in(strings.Join(lines, "\n"))...)
	}
	for _, path := range slices.Sorted(maps.Keys(c.after)) {
		lines := without(c.after[path], c.before[path])
		if len(lines) == 0 {
			continue
		}
		field := c.named(fieldName(path))
		added := without(c.in(strings.Join(lines, "\n")), c.in(strings.Join(c.before[path], "\n")))
		if !c.typed(path) {
			added = without(added, known)
		}
		if len(added) > 0 {
			return fmt.Errorf("%s would get the value of %s, which may come from a Secret; write that into the file in Git", field, c.named(added[0]))
		}
		if slices.ContainsFunc(without(lines, c.asked[path]), func(line string) bool { return len(c.in(line)) == 0 }) {
			return fmt.Errorf("%s has ${ or $$, so Flux would apply another text than the live one; edit it in Git", field)
		}
	}
	return nil
}

// typed reports whether Flux takes a text of the user for a variable, in a field or in its path.
func (c comparison) typed(path string) bool {
	count := func(lines []string) int {
		distinct := slices.Compact(slices.Sorted(slices.Values(lines)))
		return strings.Count(strings.Join(distinct, "\n"), "${")
	}
	return len(c.in(path)) > 0 || count(c.asked[path]) > count(c.after[path])
}

func fieldName(path string) string {
	if path == "" {
		return "the top level"
	}
	return path
}

// CheckNew returns an error if the kustomizations give a new object a variable whose value its creator may not know. built
// is what they make of the object, and common has those of its texts that each object of the folder gets.
func (v *Variables) CheckNew(built, common, live map[string]any) error {
	if !hasDollar(built) || !v.mayReplace() {
		return nil
	}
	for _, name := range without(variablesOf(built), slices.Concat(v.Inline, variablesOf(common))) {
		shown := slices.ContainsFunc(v.Secrets, func(s Substitute) bool {
			return s.Variable == "${"+name+"}" && slices.ContainsFunc(object.LeavesOf(nil, live), s.in)
		})
		if !shown {
			return fmt.Errorf("it would get the value of ${%s}, which may come from a Secret; add the object in Git", name)
		}
	}
	return nil
}

// variablesOf returns the names of the variables that Flux fills in a document. It fills none if it cannot parse that.
func variablesOf(doc map[string]any) []string {
	m := newMarkers()
	if _, err := m.fill(doc); err != nil {
		return nil
	}
	return slices.Sorted(maps.Values(m.names))
}
