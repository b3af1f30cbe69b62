package manifest

import (
	"bytes"
	"fmt"
	"slices"
	"strings"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
)

// maxNamed bounds the fields that a refusal names beside the first.
const maxNamed = 3

// unfit are the changes of an edit that have no place in its document.
type unfit struct {
	fields []Path
	first  error // why the first has none; it names the field
}

func (u *unfit) add(c Change, why error) {
	if u.fields = append(u.fields, c.Path); len(u.fields) == 1 {
		u.first = why
	}
}

// refusal returns the refusal of an edit with these changes; nil: u names none.
func (u *unfit) refusal(file string, changes []Change) error {
	if len(u.fields) == 0 {
		return nil
	}
	text := fmt.Sprintf("%s: %v", file, u.first)
	if others := u.fields[1:]; len(others) > 0 {
		var names []string
		for _, p := range others[:min(len(others), maxNamed)] {
			names = append(names, p.String())
		}
		text += "; refused too: " + strings.Join(names, ", ")
		if more := len(others) - len(names); more > 0 {
			text += fmt.Sprintf(" and %d more", more)
		}
	}
	if len(u.fields) < len(changes) {
		text += "; so the other fields of this edit are not written either"
	}
	return refusal(text)
}

// edit returns text, the file of at, with the changes of in. If one has no place there, it refuses all, because a part of
// a request may be worse than none.
func (p *plan) edit(at place, text []byte, s v1alpha1.Substitution, in Intent) ([]byte, error) {
	in.Changes = slices.Clone(in.Changes)
	for i, c := range in.Changes {
		in.Changes[i] = withoutContainerDefaults(c)
	}
	if in.Object.Group == "" && in.Object.Kind == "Service" {
		in.Changes = withTargetPorts(in.Changes, in.Whole)
	}
	fit, no, err := p.sift(at, text, s, in)
	if err != nil {
		return text, refusal(fmt.Sprintf("%s: %v", at.file, err))
	}
	after, err := Edit(text, at.Index, fit)
	if err != nil {
		after = text
		// Each change is tried alone, unless that is more work than one Edit may be.
		each := len(fit)*len(text) <= maxWork
		for _, c := range fit {
			next := after
			if each {
				next, err = Edit(after, at.Index, []Change{c})
			}
			if err != nil {
				no.add(c, err)
				continue
			}
			after = next
		}
	}
	if at.builtIn() != "" && len(fit) > 0 && len(no.fields) == 0 {
		lost, err := p.lost(at.route, in.Object, map[string][]byte{at.file: after}, fit)
		if err != nil {
			return text, refusal(err.Error())
		}
		for i, c := range fit {
			if lost[i] != nil {
				no.add(c, lost[i])
			}
		}
	}
	if err := no.refusal(at.file, in.Changes); err != nil {
		return text, err
	}
	return after, nil
}

// sift returns the changes of in as the document must say them, without those that it may not say.
func (p *plan) sift(at place, text []byte, s v1alpha1.Substitution, in Intent) (fit []Change, no unfit, err error) {
	if len(in.Changes) == 1 && at.Version == in.Object.Version && s == "" && p.since == nil && len(at.through) == 0 && len(p.secrets) == 0 && !bytes.Contains(text, []byte("${")) {
		return in.Changes, no, nil
	}
	now, err := document(text, at.Index)
	if err != nil {
		return nil, no, err
	}
	changes, err := p.withVariables(s, now, in)
	if err != nil {
		return nil, no, err
	}
	renameContainers(now, changes)
	_, then := p.since.said(in.Object)
	for _, c := range changes {
		err := fitsVersion(now, at.Version, in.Object.Version, c)
		if err == nil && p.since != nil {
			err = overtaken(then, now, c)
		}
		if err == nil {
			err = at.overrides(c)
		}
		if err != nil {
			no.add(c, err)
			continue
		}
		fit = append(fit, c)
	}
	return fit, no, nil
}

// overtaken returns an error that names the field if a push after the edit c has set it: the document says something else there
// now than it said then, and it is neither what c made nor what was live before.
func overtaken(then, now map[string]any, c Change) error {
	at, _ := lookup(now, c.Path)
	if _, ok := merge(c, at); ok {
		return nil
	}
	for _, left := range expand(now, c) {
		said, _ := lookup(then, left.Path)
		says, _ := lookup(now, left.Path)
		live, _ := lookup(c.Old, left.Path[len(c.Path):])
		if !sameMeaning(left.Path, said, says) && !covers(left.Path, live, says) {
			return fmt.Errorf("%s was changed in Git at the same time as this edit or later, and Git counts; to have the edited value, set it in Git", left.Path)
		}
	}
	return nil
}

// covers reports whether a live value is what a document says, perhaps with defaults beyond it. No default adds a list element.
func covers(p Path, live, says any) bool {
	d := differ{same: sameMeaning, keep: true}
	d.values(p, live, says)
	liveList, _ := live.([]any)
	saysList, _ := says.([]any)
	return len(d.changes) == 0 && len(liveList) == len(saysList)
}
