package writeback

import (
	"bytes"
	"fmt"
	"slices"
	"strings"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/internal/object"
	"github.com/holdfast-gitops/holdfast/internal/postbuild"
	"github.com/holdfast-gitops/holdfast/internal/yamledit"
)

// maxNamed bounds the fields that a refusal names beside the first.
const maxNamed = 3

// unfit are the changes of an edit that have no place in its document.
type unfit struct {
	fields []object.Path
	first  error // why the first has none; it names the field
}

func (u *unfit) add(c object.Change, why error) {
	if u.fields = append(u.fields, c.Path); len(u.fields) == 1 {
		u.first = why
	}
}

// refusal returns the refusal of an edit with these changes; nil: u names none.
func (u *unfit) refusal(file string, changes []object.Change) error {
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
		in.Changes[i] = object.WithoutContainerDefaults(c)
	}
	if in.Object.Group == "" && in.Object.Kind == "Service" {
		in.Changes = object.WithTargetPorts(in.Changes, in.Whole)
	}
	fit, no, err := p.sift(at, text, s, in)
	if err != nil {
		return text, refusal(fmt.Sprintf("%s: %v", at.file, err))
	}
	after, err := yamledit.Edit(text, at.Index, fit)
	if err != nil {
		after = text
		// Each change is tried alone, unless that is more work than one Edit may be.
		each := len(fit)*len(text) <= yamledit.MaxWork
		for _, c := range fit {
			next := after
			if each {
				next, err = yamledit.Edit(after, at.Index, []object.Change{c})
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
func (p *plan) sift(at place, text []byte, s v1alpha1.Substitution, in Intent) (fit []object.Change, no unfit, err error) {
	if len(in.Changes) == 1 && at.Version == in.Object.Version && s == "" && p.since == nil && len(at.through) == 0 && len(p.secrets) == 0 && !bytes.Contains(text, []byte("${")) {
		return in.Changes, no, nil
	}
	now, err := yamledit.DecodeAt(text, at.Index)
	if err != nil {
		return nil, no, err
	}
	v := postbuild.Variables{Substitution: s, Unknown: p.unknownApplier, Inline: p.inline, Secrets: p.secrets}
	changes, err := v.Spell(now, in.Whole, in.Changes)
	p.secrets = v.Secrets
	if err != nil {
		return nil, no, err
	}
	object.RenameContainers(now, changes)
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
func overtaken(then, now map[string]any, c object.Change) error {
	at, _ := object.Lookup(now, c.Path)
	if _, ok := object.Merge(c, at); ok {
		return nil
	}
	for _, left := range object.Expand(now, c) {
		said, _ := object.Lookup(then, left.Path)
		says, _ := object.Lookup(now, left.Path)
		live, _ := object.Lookup(c.Old, left.Path[len(c.Path):])
		if !object.SameMeaning(left.Path, said, says) && !object.Covers(left.Path, live, says) {
			return fmt.Errorf("%s was changed in Git at the same time as this edit or later, and Git counts; to have the edited value, set it in Git", left.Path)
		}
	}
	return nil
}
