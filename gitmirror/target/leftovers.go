package target

import (
	"cmp"
	"errors"
	"maps"
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/holdfast-gitops/holdfast/gitmirror/capture"
	"github.com/holdfast-gitops/holdfast/gitmirror/proposal"
	"github.com/holdfast-gitops/holdfast/internal/object"
)

// Check asks for the fields that the commits between two applies have removed in vain. The shell calls Run.
type Check struct {
	Before, Applied string
	Live            Live
	TakenBack       []proposal.Object // their edits were in a pull request, and no commit of the branch had them
}

// checkApply asks for one Check after each apply. If the applier has fetched the commit first, that waits for gitmirror's fetch.
func (s *State) checkApply(w World) {
	applied := s.spec.Applied
	if s.stopping || applied == "" || applied != s.checked && applied != w.Checkable {
		return
	}
	var takenBack []proposal.Object
	if len(s.unchecked) > 0 && !s.spec.AppliedAt.Before(s.proposed.Last.Since.Time) {
		spared := func(o proposal.Object) bool { return s.proposed.Has(o.Object) }
		takenBack = slices.DeleteFunc(slices.Clone(s.unchecked), spared)
		s.unchecked = slices.DeleteFunc(s.unchecked, func(o proposal.Object) bool { return !spared(o) })
	}
	if before := cmp.Or(s.checked, applied); before != applied || len(takenBack) > 0 {
		s.out.Check = &Check{Before: before, Applied: applied, Live: w.live(), TakenBack: takenBack}
	}
	s.checked = applied
}

// Run returns a Notice for each such field. get reads an object from the API server, because the watch may not have brought the
// apply yet. The error names what was not checked.
func (c Check) Run(git Git, editors capture.Editors, get func(Resource, object.Identity) (*unstructured.Unstructured, error)) ([]Notice, error) {
	edited := maps.Clone(c.Live.Objects)
	maps.DeleteFunc(edited, func(_ object.Identity, o *unstructured.Unstructured) bool { return !capture.HasEditor(o) })
	own, unwalked := git.Newest(c.Applied, c.Before)
	if len(edited) == 0 || unwalked != nil || len(c.TakenBack) == 0 && git.OnlyEdits(c.Before, c.Applied) && git.Same(own, c.Applied) {
		return nil, nil
	}
	ids := slices.Collect(maps.Keys(edited))
	before, errBefore := git.Documents(c.Before, ids)
	written, errOwn := git.Documents(own, ids)
	applied, errApplied := git.Documents(c.Applied, ids)
	errs := []error{errBefore, errOwn, errApplied}
	var notices []Notice
	for id, doc := range applied {
		earlier := []map[string]any{before[id], written[id]}
		for _, o := range c.TakenBack {
			if o.Object == id.Reference() {
				earlier = append(earlier, o.Sum.After)
			}
		}
		if len(fieldsLeft(editors, edited[id], doc, earlier...)) == 0 {
			continue
		}
		res, name := c.Live.Resources[id], capture.IdentityOf(edited[id])
		live, err := get(res, name)
		if err != nil {
			errs = append(errs, err)
			continue
		}
		for _, left := range fieldsLeft(editors, live, doc, earlier...) {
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
