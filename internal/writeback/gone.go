package writeback

import (
	"errors"
	"fmt"
	"maps"
	"path"
	"slices"

	"github.com/holdfast-gitops/holdfast/internal/object"
	"github.com/holdfast-gitops/holdfast/internal/yamledit"
)

// remove returns the text of the document's file without the document, or nil if nothing else is in the file. Then the file also leaves
// the kustomization that lists it. live is the object that was deleted. If a push has changed the document meanwhile, it stays, unless
// live had that change too.
func (p *plan) remove(at place, text []byte, live map[string]any) ([]byte, error) {
	if now, err := yamledit.DecodeAt(text, at.Index); p.since != nil && err == nil {
		if _, was := p.since.said(at.Identity); !object.SameValue(was, now) && !object.Contains(nil, live, now) {
			return nil, fmt.Errorf("%s was changed in Git at the same time as this deletion or later, and Git counts", at.file)
		}
	}
	documents := 0
	for _, n := range p.behind {
		documents += n
	}
	if documents == 1 {
		return nil, errors.New("it is the last object in the folder, and an applier cannot apply an empty folder; delete the GitTarget and the applier instead")
	}
	chunks, err := yamledit.Split(text)
	if err != nil {
		return nil, err
	}
	rest, alone := slices.Delete(slices.Clone(chunks), at.Index, at.Index+1), true
	for _, chunk := range rest {
		node, err := yamledit.ParseNode(chunk)
		if err != nil {
			return nil, err
		}
		alone = alone && node == nil
	}
	files := map[string][]byte{at.file: slices.Concat(rest...)}
	if alone {
		files[at.file] = nil
		if by := p.kustomize.listedIn[at.file]; len(by) > 0 {
			if err := p.unlist(at.file, by[0], files); err != nil {
				return nil, err
			}
		}
	}
	if at.builtIn() != "" {
		if _, err := p.lost(at.route, at.Identity, files, nil); err != nil {
			return nil, err
		}
	}
	p.forget(at, alone)
	text = files[at.file]
	delete(files, at.file)
	maps.Copy(p.edited, files)
	return text, nil
}

// unlist adds to files the kustomization without file in its resources.
func (p *plan) unlist(file string, by *located, files map[string][]byte) error {
	if err := p.outside(by); err != nil {
		return err
	}
	text, err := p.read(by.file)
	if err != nil {
		return fmt.Errorf("read %s: %w", by.file, err)
	}
	for _, entry := range by.resources {
		if path.Join(path.Dir(by.file), entry) != file {
			continue
		}
		if text, err = yamledit.Edit(text, 0, []object.Change{{Path: object.Path{{Key: "resources"}, {Name: entry}}, Remove: true}}); err != nil {
			return fmt.Errorf("%s: %w", by.file, err)
		}
	}
	says, err := yamledit.Decode(text)
	if err != nil {
		return fmt.Errorf("%s: %w", by.file, err)
	}
	if list, _ := says["resources"].([]any); len(list) == 0 {
		return fmt.Errorf("it is the last resource of %s, and kustomize builds no empty folder; remove the folder in Git", by)
	}
	files[by.file] = text
	return nil
}

// forget removes the place of a document, and its file if the document was alone there.
func (p *plan) forget(gone place, alone bool) {
	for id, places := range p.places {
		places = slices.DeleteFunc(slices.Clone(places), func(at place) bool { return at.file == gone.file && at.Index == gone.Index })
		for i := range places {
			if places[i].file == gone.file && places[i].Index > gone.Index {
				places[i].Index--
			}
		}
		p.places[id] = places
	}
	p.behind[gone.builtIn()]--
	if alone {
		delete(p.files, gone.file)
		delete(p.kustomize.listedIn, gone.file)
		delete(p.kustomize.applied, gone.file)
	}
}
