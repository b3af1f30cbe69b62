package writeback

import (
	"crypto/sha256"
	"fmt"
	"slices"

	"github.com/holdfast-gitops/holdfast/internal/object"
	"github.com/holdfast-gitops/holdfast/internal/postbuild"
	"github.com/holdfast-gitops/holdfast/internal/render"
	"github.com/holdfast-gitops/holdfast/internal/yamledit"
)

// Says reports for each intent whether folder has its changes already; for none if there is an error. It fails as Plan does.
func (ix *Index) Says(folder string, r Reading, t render.Tree, intents []Intent) ([]bool, error) {
	out := make([]bool, len(intents))
	p, err := ix.survey(folder, r, t)
	if err != nil {
		return out, fmt.Errorf("read folder %s: %w", folder, err)
	}
	docs := map[object.Identity]map[string]any{}
	for i, in := range intents {
		if in.Gone {
			_, found, _ := p.find(in.Object)
			out[i] = !found
			continue
		}
		doc, known := docs[in.Object]
		if !known {
			var at place
			if at, doc = p.said(in.Object); at.Listed {
				doc = nil // what is said is the whole List
			}
			docs[in.Object] = doc
		}
		out[i] = doc != nil && !slices.ContainsFunc(in.Changes, func(c object.Change) bool {
			if object.HasRenamed(doc, c) {
				return false
			}
			c, err := postbuild.EscapeChange(postbuild.SubstitutionOf(r.Substitution, doc), object.WithoutContainerDefaults(c))
			return err != nil || !c.In(doc)
		})
	}
	return out, nil
}

// Objects returns the objects that have a document in folder.
func (ix *Index) Objects(folder string, r Reading, t render.Tree) ([]object.Identity, error) {
	p, err := ix.survey(folder, r, t)
	if err != nil {
		return nil, fmt.Errorf("read folder %s: %w", folder, err)
	}
	var ids []object.Identity
	for _, places := range p.places {
		for _, at := range places {
			ids = append(ids, at.Identity)
		}
	}
	return ids, nil
}

// Documents returns what the documents of objects say in folder. Objects without one document are left out.
func (ix *Index) Documents(folder string, r Reading, t render.Tree, ids []object.Identity) (map[object.Identity]map[string]any, error) {
	p, err := ix.survey(folder, r, t)
	if err != nil {
		return nil, fmt.Errorf("read folder %s: %w", folder, err)
	}
	docs := map[object.Identity]map[string]any{}
	for _, id := range ids {
		if at, doc := p.said(id); doc != nil && at.refuses() == nil {
			docs[id] = doc
		}
	}
	return docs, nil
}

// refused returns changes with what the object's document says in their place.
func (p *plan) refused(id object.Identity, changes []object.Change) []object.Change {
	at, doc := p.said(id)
	if doc == nil {
		return changes
	}
	changes = slices.Clone(changes)
	for i, c := range changes {
		var said any = doc
		if !at.Listed {
			said, _ = object.Lookup(doc, c.Path)
		}
		changes[i].Said = fmt.Sprintf("%x", sha256.Sum256(fmt.Append(nil, said)))
	}
	return changes
}

// said returns the place of the object's one document in the tree and what it says there; nil: it has none that can be read, or
// there is no tree.
func (p *plan) said(id object.Identity) (place, map[string]any) {
	if p == nil {
		return place{}, nil
	}
	at, found, err := p.find(id)
	if !found || err != nil {
		return at, nil
	}
	text, err := p.tree.Read(at.file)
	if err != nil {
		return at, nil
	}
	doc, err := yamledit.DecodeAt(text, at.Index)
	if err != nil {
		return at, nil
	}
	return at, doc
}
