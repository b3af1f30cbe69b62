package render

import (
	"bytes"
	"cmp"
	"slices"

	"github.com/holdfast-gitops/holdfast/internal/object"
	"github.com/holdfast-gitops/holdfast/internal/render/postbuild"
	"github.com/holdfast-gitops/holdfast/internal/yamledit"
)

// Find returns the object with a live identity, or nil. The name of a generated object may have an older hash.
func (s *Snapshot) Find(id object.Identity) *Object {
	if IsValuesFile(id) {
		return s.findValuesFile(id)
	}
	found := s.byName.find(id)
	if stem, hashed := Stem(id.Name); len(found) == 0 && hashed {
		id.Name = stem
		found = s.byStem.find(id)
	}
	if i := slices.IndexFunc(found, func(o *Object) bool { return o.Namespace == id.Namespace }); i > 0 {
		return found[i]
	}
	return cmp.Or(found...)
}

// Guess returns the objects that may have a live identity once Flux has filled variables from the cluster.
func (s *Snapshot) Guess(id object.Identity) []*Object {
	return slices.DeleteFunc(slices.Clone(s.unresolved), func(o *Object) bool {
		return o.Kind != id.Kind || o.Group != id.Group || !postbuild.MayBecome(o.Name, id.Name) ||
			o.Namespace != "" && id.Namespace != "" && !postbuild.MayBecome(o.Namespace, id.Namespace)
	})
}

// Plain reports whether an object is applied as its document says it, apart from its namespace and variables.
func (s *Snapshot) Plain(o *Object) bool {
	return o.built == nil && !o.needsBuild() && len(s.Settings.Labels)+len(s.Settings.Annotations) == 0
}

// Connected reports whether the document of one object can change another object.
func (s *Snapshot) Connected() bool { return s.connected }

// Source returns what the document of an object says.
func (s *Snapshot) Source(o *Object) (map[string]any, error) {
	if o.Unwritten() {
		return map[string]any{ValuesKey: map[string]any{}}, nil
	}
	text, err := s.documentOf(o)
	if err != nil {
		return nil, cmp.Or[error](s.err, unreadable(o.File, err))
	}
	doc, err := yamledit.Decode(text)
	if err != nil {
		return nil, unreadable(o.File, err)
	}
	if IsValuesFile(o.Identity) {
		return map[string]any{ValuesKey: doc}, nil
	}
	if o.Source.Item > 0 {
		item, _ := object.Lookup(doc, object.Path{{Key: "items"}, {Position: o.Source.Item}})
		return object.MapOf(item), nil
	}
	return doc, nil
}

// documentOf returns the text of an object's document, with masks if it is an encrypted Secret that the Keyring opens.
func (s *Snapshot) documentOf(o *Object) ([]byte, error) {
	if o.masked != nil {
		return o.masked, nil
	}
	return s.Document(o.File, o.Source.Index)
}

// Content returns an object as the applier has it before it replaces variables. Its namespace may be missing.
func (s *Snapshot) Content(o *Object) (content map[string]any, err error) {
	switch err := s.Prepare(o); {
	case err != nil:
		return nil, err
	case o.Problem != nil:
		return nil, o.Problem
	case o.built != nil:
		content = decodeJSON(o.built)
	default:
		if content, err = s.Source(o); err != nil {
			return nil, err
		}
	}
	if s.Masked(o) {
		s.completeMasks(o, object.MapOf(content["data"]))
	}
	for field, pairs := range map[string]map[string]string{"labels": s.Settings.Labels, "annotations": s.Settings.Annotations} {
		for key, value := range pairs {
			if _, err := object.Apply(content, object.Change{Path: object.Path{{Key: "metadata"}, {Key: field}, {Key: key}}, Value: value}); err != nil {
				return nil, unreadable(o.File, err)
			}
		}
	}
	return content, nil
}

// SameBuild reports whether two objects were built, and came out the same.
func SameBuild(a, b *Object) bool { return a.built != nil && bytes.Equal(a.built, b.built) }

// Contents returns those of these objects that the folder applies. Encrypted ones and those with a problem are left out.
func (s *Snapshot) Contents(ids []object.Identity) (map[object.Identity]map[string]any, error) {
	objects := make([]*Object, len(ids))
	for i, id := range ids {
		if o := s.Find(id); o != nil && !o.Source.Sealed && o.PassesThrough(s.Folder) {
			objects[i] = o
		}
	}
	if err := s.Prepare(objects...); err != nil {
		return nil, err
	}
	contents := map[object.Identity]map[string]any{}
	for i, o := range objects {
		if o == nil {
			continue
		}
		if content, err := s.Content(o); err == nil {
			dropSeal(content)
			contents[ids[i]] = content
		}
	}
	return contents, s.err
}

// Identities returns those of all objects.
func (s *Snapshot) Identities() []object.Identity {
	ids := make([]object.Identity, len(s.Objects))
	for i, o := range s.Objects {
		ids[i] = o.Identity
	}
	return ids
}

// Templates returns where the objects have variables. With build, it also finds those in inline patches.
func (s *Snapshot) Templates(build bool) (postbuild.Templates, error) {
	if build {
		if err := s.Prepare(s.Objects...); err != nil {
			return nil, err
		}
	}
	templates := postbuild.Templates{}
	add := func(more postbuild.Templates) {
		for id, t := range more {
			id.Name = postbuild.FillName(id.Name, s.Settings.Variables)
			templates[id] = append(templates[id], t...)
		}
	}
	for _, file := range s.inputs {
		add(file.templates)
	}
	built := postbuild.Templates{}
	for _, o := range s.Objects {
		if bytes.Contains(o.built, []byte("${")) {
			built.Add(decodeJSON(o.built))
		}
	}
	add(built)
	return templates, nil
}
