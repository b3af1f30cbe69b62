package postbuild

import (
	"bytes"
	"slices"
	"strings"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/internal/object"
	"github.com/holdfast-gitops/holdfast/internal/yamledit"
)

// template has the fields of a document that have a variable.
type template []templateField

// templateField has the texts of a document at one path. There are several in a list without names.
type templateField struct {
	path  object.Path
	texts []string
	keys  bool // texts are the keys of the map at path
}

// templateOf returns the template of a document. It is empty if the document opts out of variables.
func templateOf(doc map[string]any) template {
	if SubstitutionOf(v1alpha1.SubstitutionAlways, doc) == "" {
		return nil
	}
	return fieldsWithVariable(object.LeavesOf(nil, doc), false)
}

// keyTemplateOf returns the maps of a document that have a variable in a key.
func keyTemplateOf(doc map[string]any) template {
	if SubstitutionOf(v1alpha1.SubstitutionAlways, doc) == "" {
		return nil
	}
	return fieldsWithVariable(object.KeysOf(nil, doc), true)
}

// fieldsWithVariable groups texts by their paths, and returns the groups that have a variable.
func fieldsWithVariable(leaves []object.Leaf, keys bool) template {
	var t template
	index := map[string]int{}
	for _, l := range leaves {
		i, known := index[l.Path.String()]
		if !known {
			i, t = len(t), append(t, templateField{path: l.Path, keys: keys})
			index[l.Path.String()] = i
		}
		t[i].texts = append(t[i].texts, l.Text)
	}
	return slices.Clone(slices.DeleteFunc(t, func(f templateField) bool { return !slices.ContainsFunc(f.texts, object.Variable.MatchString) }))
}

// filling is a live text that Flux may have made from a pattern, which is a text with variables.
type filling struct {
	object.Leaf
	pattern string
	certain bool // it is a whole field, and no other text of the document fits
}

// fillings compares the template with the leaves of a live object.
func (t template) fillings(live []object.Leaf) (all []filling) {
	for _, f := range t {
		var texts []string
		whole := true
		for _, l := range live {
			// A name may have a variable, and a variable may stand for a whole list or map.
			if len(l.Path) >= len(f.path) && slices.EqualFunc(f.path, l.Path[:len(f.path)], stepFits) {
				texts, whole = append(texts, l.Text), whole && slices.Equal(l.Path, f.path)
			}
		}
		patterns, filled := without(f.texts, texts), without(texts, f.texts)
		if slices.EqualFunc(patterns, filled, fits) {
			for i, text := range filled {
				once := len(without(texts, []string{text})) == len(texts)-1
				all = append(all, filling{object.Leaf{Path: f.path, Text: text}, patterns[i], whole && once})
			}
			continue
		}
		// A push or a refused edit has changed a part of the field. Other lines and elements still show their values.
		patterns = linesOf(patterns)
		filled = without(linesOf(filled), patterns)
		for _, pattern := range patterns {
			parsed := parsePattern(pattern)
			if len(parsed.variables) == 0 {
				continue
			}
			for _, text := range filled {
				if _, ok := parsed.match(text); ok && text != "" {
					all = append(all, filling{object.Leaf{Path: f.path, Text: text}, pattern, false})
				}
			}
		}
	}
	return all
}

func stepFits(doc, live object.Step) bool {
	return doc == live || strings.Contains(doc.Key+doc.Name, "${")
}

func linesOf(texts []string) []string { return strings.Split(strings.Join(texts, "\n"), "\n") }

// without returns the texts that others does not have.
func without(texts, others []string) []string {
	others = slices.Sorted(slices.Values(others))
	return slices.DeleteFunc(slices.Clone(texts), func(text string) bool {
		_, found := slices.BinarySearch(others, text)
		return found
	})
}

// Templates say where the objects of a folder have variables. The keys have group, kind and name only.
type Templates map[object.Identity]template

func templateKey(obj map[string]any) object.Identity {
	id := object.IdentityOf(obj)
	id.Namespace = ""
	return id
}

// Add adds the template of a document.
func (ts Templates) Add(doc map[string]any) {
	if t := append(templateOf(doc), keyTemplateOf(doc)...); len(t) > 0 {
		ts[templateKey(doc)] = append(ts[templateKey(doc)], t...)
	}
}

// TemplatesIn returns the templates of a file that Scan accepts.
func TemplatesIn(file []byte) Templates {
	if !bytes.Contains(file, []byte("${")) {
		return nil
	}
	ts := Templates{}
	chunks, _ := yamledit.Split(file)
	for _, chunk := range chunks {
		doc, _ := yamledit.Decode(chunk) // what is no mapping has no template
		for _, obj := range append(object.MapsOf(doc["items"]), doc) {
			ts.Add(obj)
		}
	}
	return ts
}

// HasKind reports whether an object of that kind has a variable.
func (ts Templates) HasKind(group, kind string) bool {
	for id := range ts {
		if id.Group == group && id.Kind == kind {
			return true
		}
	}
	return false
}

// Substitutes returns the values that a live object has in the place of variables, if they are long enough to be secrets.
func (ts Templates) Substitutes(live map[string]any) []Substitute {
	key := templateKey(live)
	t := slices.Clip(ts[key])
	if len(t) == 0 {
		for id, other := range ts {
			if id.Kind == key.Kind && id.Group == key.Group && MayBecome(id.Name, key.Name) {
				t = append(t, other...)
			}
		}
	}
	if len(t) == 0 {
		return nil
	}
	live = object.Sanitize(live)
	var values template
	var all []filling
	for _, f := range t {
		if !f.keys {
			values = append(values, f)
			continue
		}
		keys := slices.DeleteFunc(object.KeysOf(nil, live), func(key object.Leaf) bool { return len(key.Path) != len(f.path) })
		all = append(all, template{f}.fillings(keys)...)
	}
	return substitutesOf(append(all, values.fillings(object.LeavesOf(nil, live))...)...)
}

// Size returns about how many bytes the templates take.
func (ts Templates) Size() (n int) {
	for _, t := range ts {
		for _, field := range t {
			for _, text := range field.texts {
				n += len(text) + 40*len(field.path)
			}
		}
	}
	return n
}
