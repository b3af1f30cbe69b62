package writeback

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/internal/object"
	"github.com/holdfast-gitops/holdfast/internal/render"
)

// ErrNoPlace means that a folder has changed so much that an earlier commit cannot be made again in it.
var ErrNoPlace = errors.New("the edit has no place there any more")

// Transition is what commits do to one rendered object.
type Transition struct {
	Key           object.Identity // of the object in Contents
	Object        object.Identity // the live object, without its version
	Before, After map[string]any  // nil: the folder does not have the object
	Changes       []object.Change // of an update
}

// Contents are the rendered objects of one commit. A generated name has the same hash in all commits.
type Contents struct {
	Objects map[object.Identity]map[string]any
	Faults  int // how many files or builds are left out; they may hide objects

	LacksBase bool // the host of a remote base fails, so the same commit may give more objects later
}

// Action returns what the transition does, or "" if it does nothing.
func (t Transition) Action() v1alpha1.EditAction {
	switch {
	case t.Before == nil && t.After != nil:
		return v1alpha1.EditCreate
	case t.Before != nil && t.After == nil:
		return v1alpha1.EditDelete
	case len(t.Changes) > 0:
		return v1alpha1.EditUpdate
	}
	return ""
}

// To returns t with another end.
func (t Transition) To(after map[string]any) Transition {
	t.After, t.Changes = after, nil
	if t.Before != nil && after != nil {
		t.Changes = differences(t.Before, after)
	}
	return t
}

// Reversed returns the transition that takes t back.
func (t Transition) Reversed() Transition {
	before := t.Before
	t.Before = t.After
	return t.To(before)
}

// Then returns t and a later transition as one. What other commits have changed between them is left out, unless the later
// transition changes it again.
func (t Transition) Then(later Transition) Transition {
	if len(t.Changes) > 0 && len(later.Changes) > 0 { // a push between them may have set what the later one sets back
		if start, fits := t.Reversed().Onto(later.Before); fits {
			t.Before, t.After = withValuesOf(t.Before, start, later.Changes), withValuesOf(t.After, later.Before, later.Changes)
		}
	}
	after, fits := later.Onto(t.After)
	if !fits {
		after = later.After
	}
	return t.To(after)
}

// withValuesOf returns content with the values that another version has at the paths of the changes.
func withValuesOf(content, version map[string]any, changes []object.Change) map[string]any {
	between := Transition{Before: content}.To(version)
	between.Changes = slices.DeleteFunc(between.Changes, func(c object.Change) bool { return !slices.ContainsFunc(changes, c.Touches) })
	if result, fits := between.Onto(content); fits {
		return result
	}
	return content
}

// Onto makes the transition in another version of the object, which may be nil. Where both have changed a value, t wins.
// It reports false if that version has no place for a change.
func (t Transition) Onto(content map[string]any) (map[string]any, bool) {
	switch {
	case t.Before == nil, t.After == nil:
		return t.After, true
	case content == nil:
		return nil, false
	}
	result := object.MapOf(object.Copy(content))
	for _, c := range t.Changes {
		if err := t.make(result, c); err != nil {
			return nil, false
		}
	}
	return result, true
}

// make makes one change. Other members of a collection and other lines of a text stay.
func (t Transition) make(content map[string]any, c object.Change) error {
	if object.Same(t.After, content, c.Path) {
		return nil
	}
	c.Value = object.Copy(c.Value)
	return object.Make(content, c)
}

// Lacking returns the part of the transition that a version of the object lacks, and reports whether there is one.
func (t Transition) Lacking(content map[string]any) (Transition, bool) {
	switch t.Action() {
	case v1alpha1.EditCreate:
		return t, content == nil || len(differences(content, t.After)) > 0
	case v1alpha1.EditDelete:
		return t, content != nil
	}
	if content != nil {
		t.Changes = slices.DeleteFunc(slices.Clone(t.Changes), func(c object.Change) bool { return hasChange(content, c) })
	}
	return t, len(t.Changes) > 0
}

// In reports whether a version of the object has all of the transition.
func (t Transition) In(content map[string]any) bool {
	_, lacks := t.Lacking(content)
	return !lacks
}

// Contents renders all objects of a folder.
func (pl Planner) Contents(folder string, r Reading, t render.Tree) (Contents, error) {
	rendered, err := pl.renderTip(folder, r, t)
	if err != nil {
		return Contents{}, err
	}
	all := Contents{Objects: map[object.Identity]map[string]any{}, Faults: len(rendered.Omitted), LacksBase: rendered.HostFailure() != nil}
	for key, o := range rendered.output {
		all.Objects[key] = o.content
	}
	return all, nil
}

// Transitions returns what a commit does to each object that it changes.
func (pl Planner) Transitions(folder string, r Reading, commit Reversal) ([]Transition, error) {
	before, errBefore := pl.renderAll(folder, r, commit.Before)
	after, errAfter := pl.renderAll(folder, r, commit.After)
	if err := cmp.Or(errBefore, errAfter); err != nil {
		return nil, err
	}
	if err := commit.checkRendered(before, after); err != nil {
		return nil, err
	}
	edited := commit.liveNames(before, after)
	var all []Transition
	for _, key := range before.differing(after.output) {
		was, is := before.output[key], after.output[key]
		live := cmp.Or(edited[key], cmp.Or(was.Object, is.Object).Identity)
		all = append(all, Transition{Key: key, Object: live.Unversioned(), Before: was.content}.To(is.content))
	}
	return all, nil
}

// Replay returns the files that make parts of a commit again in the folder now. It keeps the commit's text where it can, and a
// render proves that nothing else changes. The error may wrap ErrNoPlace.
func (pl Planner) Replay(folder string, r Reading, now render.Tree, commit Reversal, parts []Transition) (map[string][]byte, error) {
	after, errAfter := pl.renderAll(folder, r, commit.After)
	tip, errTip := pl.renderTip(folder, r, now)
	if err := cmp.Or(errAfter, errTip); err != nil {
		return nil, err
	}
	v := reverter{Reading: r, tip: tip}
	if commit.IsUndo {
		v.restored = after.Snapshot
	}
	for _, part := range parts {
		at := tip.output[part.Key]
		content, fits := part.Onto(at.content)
		if !fits || at.Object == nil && len(tip.Omitted) > len(after.Omitted) {
			return nil, fmt.Errorf("%s: %w", part.Object, ErrNoPlace)
		}
		inv := inverse{key: part.Key, action: v1alpha1.EditUpdate} // without changes, it allows only what it wants
		if content != nil {
			inv.want = outputObject{cmp.Or(at.Object, after.output[part.Key].Object), content}
		}
		v.inverses = append(v.inverses, inv)
	}
	if len(v.lacking(tip.output)) == 0 {
		return nil, nil
	}
	texts, err := oldTexts(Reversal{Before: commit.After, After: commit.Before}, now)
	if err != nil {
		return nil, err
	}
	got, err := v.complete(texts)
	if err == nil && (got == nil || !maps.EqualFunc(got.files, texts, bytes.Equal)) {
		// With only some of the texts, a new patch file would stay behind without its entry.
		got, err = v.firstComplete(map[string][]byte{}, texts)
	}
	if got == nil {
		return nil, cmp.Or(err, fmt.Errorf("%s: %w", parts[0].Object, ErrNoPlace))
	}
	return got.files, nil
}
