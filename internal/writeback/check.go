package writeback

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/holdfast-gitops/holdfast/internal/object"
	"github.com/holdfast-gitops/holdfast/internal/render"
	"github.com/holdfast-gitops/holdfast/internal/yamledit"
)

// Finding says whether edits of an object can be written to its document.
type Finding struct {
	File   string
	Object object.Identity // zero: the file cannot be read

	// Obstacle is why no edit can be written. Empty: edits can be written, except those of the fields in Except, which a
	// kustomization sets.
	Obstacle string
	Except   []string
}

// Check returns a finding for each document of a folder, sorted by file. It judges as Plan does.
func (ix *Index) Check(folder string, r Reading, t render.Tree) ([]Finding, error) {
	p, err := ix.survey(folder, r, t)
	if err != nil {
		return nil, fmt.Errorf("read folder %s: %w", folder, err)
	}
	var all []Finding
	for file, err := range p.unreadable {
		all = append(all, Finding{File: file, Obstacle: fmt.Sprintf("it cannot be read: %v", err)})
	}
	builds := map[string]*outcome{}
	for _, places := range p.places {
		for _, at := range places {
			f := Finding{File: at.file, Object: at.Identity}
			if err := p.judge(at, builds, &f); err != nil {
				f.Obstacle = err.Error()
			}
			all = append(all, f)
		}
	}
	slices.SortFunc(all, func(a, b Finding) int {
		return cmp.Or(strings.Compare(a.File, b.File), strings.Compare(a.Object.String(), b.Object.String()))
	})
	return all, nil
}

// outcome is what a folder with a kustomization makes.
type outcome struct {
	objects map[object.Identity]map[string]any
	err     error
}

// judge returns why no edit of a document can be written. It adds the fields that a kustomization sets to f. builds has the folders
// that were built before.
func (p *plan) judge(at place, builds map[string]*outcome, f *Finding) error {
	if err := at.refuses(); err != nil {
		return err
	}
	if _, _, err := p.find(at.Identity); err != nil {
		return err
	}
	folder := at.builtIn()
	if folder == "" {
		return nil
	}
	b := &outcome{err: errConnected}
	if !p.kustomize.connect() {
		b.objects, b.err = p.objects(folder, nil, at.part(map[string][]byte{at.file: nil}))
	}
	if b.err != nil {
		if builds[folder] == nil {
			builds[folder] = &outcome{}
			builds[folder].objects, builds[folder].err = p.objects(folder, nil, nil)
		}
		b = builds[folder]
	}
	if b.err != nil {
		return b.err
	}
	text, err := p.read(at.file)
	if err != nil {
		return err
	}
	says, err := yamledit.DecodeAt(text, at.Index)
	if err != nil {
		return err
	}
	id := same(at.Identity, b.objects)
	for _, c := range object.Diff(b.objects[id], says) {
		if !c.Remove { // a field that only the build has is nothing that a user wrote
			f.Except = append(f.Except, fmt.Sprintf("%s (%s sets it)", c.Path, p.decider(at.route, id, map[string][]byte{at.file: text}, c)))
		}
	}
	return nil
}
