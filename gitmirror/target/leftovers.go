package target

import (
	"errors"
	"maps"
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/holdfast-gitops/holdfast/gitmirror/capture"
	"github.com/holdfast-gitops/holdfast/internal/object"
)

// Check asks for the fields that the commits between two applies have removed in vain. The shell calls Run.
type Check struct {
	Before, Applied string
	Live            Live
}

// checkApply asks for one Check after each apply. If the applier has fetched the commit first, that waits for gitmirror's fetch.
func (s *State) checkApply(w World) {
	applied := s.spec.Applied
	if s.stopping || applied == "" || applied == s.checked || applied != w.Checkable {
		return
	}
	if s.checked != "" {
		s.out.Check = &Check{Before: s.checked, Applied: applied, Live: w.live()}
	}
	s.checked = applied
}

// Run returns a Notice for each such field. get reads an object from the API server, because the watch may not have brought the
// apply yet. The error names what was not checked.
func (c Check) Run(git Git, editors capture.Editors, get func(Resource, object.Identity) (*unstructured.Unstructured, error)) ([]Notice, error) {
	edited := maps.Clone(c.Live.Objects)
	maps.DeleteFunc(edited, func(_ object.Identity, o *unstructured.Unstructured) bool { return !capture.HasEditor(o) })
	own, unwalked := git.Newest(c.Applied, c.Before)
	if len(edited) == 0 || unwalked != nil || git.OnlyEdits(c.Before, c.Applied) && git.Same(own, c.Applied) {
		return nil, nil
	}
	ids := slices.Collect(maps.Keys(edited))
	before, errBefore := git.Documents(c.Before, ids)
	written, errOwn := git.Documents(own, ids)
	applied, errApplied := git.Documents(c.Applied, ids)
	errs := []error{errBefore, errOwn, errApplied}
	var notices []Notice
	for id, doc := range applied {
		if len(fieldsLeft(editors, edited[id], doc, before[id], written[id])) == 0 {
			continue
		}
		res, name := c.Live.Resources[id], capture.IdentityOf(edited[id])
		live, err := get(res, name)
		if err != nil {
			errs = append(errs, err)
			continue
		}
		for _, left := range fieldsLeft(editors, live, doc, before[id], written[id]) {
			notices = append(notices, fieldLeft(res, name, left))
		}
	}
	return notices, errors.Join(errs...)
}

// fieldsLeft returns the fields of live that an earlier document had, and that the apply of doc has left, by their pointers.
func fieldsLeft(editors capture.Editors, live *unstructured.Unstructured, doc map[string]any, earlier ...map[string]any) map[string]capture.Leftover {
	if capture.LeftAlone(doc) {
		return nil
	}
	found := map[string]capture.Leftover{}
	for _, was := range earlier {
		for _, left := range editors.Leftovers(was, doc, live) {
			found[left.Pointer] = left
		}
	}
	return found
}
