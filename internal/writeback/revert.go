package writeback

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/internal/object"
	"github.com/holdfast-gitops/holdfast/internal/render"
)

// Reversal names a commit of live edits to take back.
type Reversal struct {
	Before, After render.Tree       // the folder at the commit's parent, and at the commit
	Edited        []object.Identity // live identities of the commit's objects; a document may lack the namespace
	Only          bool              // the other objects of the commit keep their edits
	Stay          object.FieldNames // so do these Helm values, such as image.tag

	IsUndo bool // the commit takes edits back itself, so its values come from Git

	Values []v1alpha1.HelmEdit // those that are taken back

	Fields map[object.Identity][]string // by Edited; the other fields of such an object stay
}

// Reverted is the plan of a commit that takes edits back.
type Reverted struct {
	Result
	Objects   []v1alpha1.UndoneObject // none: the folder has the old values already
	InTheWay  string                  // what a later commit has done, such as "has deleted X"; "": nothing is in the way
	Uncovers  bool                    // a later push to a line that the edit has hidden decides then, so the old values do not come back
	Unwritten bool                    // no change of the folder's files gives exactly the old values
}

// Revert returns the files that take back a commit in the folder now. It gives the files their old text, as git revert does. If later
// commits have changed the same lines, it writes the old values as an edit. A render proves that no other object or field changes.
func (pl Planner) Revert(folder string, r Reading, now render.Tree, rev Reversal) (Reverted, error) {
	before, errBefore := pl.renderAll(folder, r, rev.Before)
	after, errAfter := pl.renderAll(folder, r, rev.After)
	tip, errTip := pl.renderTip(folder, r, now)
	if err := cmp.Or(errBefore, errAfter, errTip); err != nil {
		return Reverted{}, err
	}
	if err := rev.checkRendered(before, after); err != nil {
		return Reverted{}, err
	}
	var out Reverted
	v := reverter{Reading: r, tip: tip, restored: before.Snapshot, inverses: rev.inverses(before, after, tip)}
	for _, inv := range v.inverses {
		out.add(inv)
	}
	if out.InTheWay != "" || len(out.Objects) == 0 {
		return out, nil
	}
	texts, err := oldTexts(rev, now)
	if err != nil {
		return out, err
	}
	got, err := v.firstComplete(texts, map[string][]byte{})
	if got == nil {
		if followers := rev.sharingTag(v.inverses, before, after, tip); err == nil && len(followers) > 0 {
			rev.Edited = slices.Concat(rev.Edited, followers)
			out, err = pl.Revert(folder, r, now, rev)
			out.NeedsRun = true
			return out, err
		}
		out.Unwritten = err == nil
		return out, err
	}
	out.Files = got.files
	out.Uncovers = rev.uncoversValue(before.Snapshot, got.Snapshot) || slices.ContainsFunc(v.inverses, got.lacksOldValue)
	return out, nil
}

func (out *Reverted) add(inv inverse) {
	out.Objects, out.Written = append(out.Objects, inv.report()), append(out.Written, inv.live)
	out.InTheWay = cmp.Or(out.InTheWay, inv.blocked)
	out.Rehashed = out.Rehashed || inv.key.Name != inv.live.Name
	out.NeedsRun = out.NeedsRun || out.Rehashed || inv.follows
	switch inv.action {
	case v1alpha1.EditCreate:
		out.Created = append(out.Created, inv.live)
	case v1alpha1.EditDelete:
		out.Removed = append(out.Removed, inv.live)
	}
}

// renderedFolder is a snapshot with all its objects.
type renderedFolder struct {
	*render.Snapshot
	output
}

func (pl Planner) renderAll(folder string, r Reading, t render.Tree) (renderedFolder, error) {
	s, err := pl.Render(folder, r.Settings, t)
	if err != nil {
		return renderedFolder{}, err
	}
	all, err := outputOf(s)
	return renderedFolder{s, all}, err
}

// renderTip is renderAll for the commit that gets a change. It fails while the host of a remote base is waited for.
func (pl Planner) renderTip(folder string, r Reading, t render.Tree) (renderedFolder, error) {
	tip, err := pl.renderAll(folder, r, t)
	if err != nil {
		return tip, err
	}
	return tip, tip.Unavailable()
}

// with returns the folder with other content for some files.
func (f renderedFolder) with(files map[string][]byte) (renderedFolder, error) {
	s, err := f.With(files)
	if err != nil {
		return renderedFolder{}, err
	}
	all, err := outputOf(s)
	return renderedFolder{s, all}, err
}

// liveNames returns the identities of Edited by outputKey.
func (rev Reversal) liveNames(before, after renderedFolder) map[object.Identity]object.Identity {
	edited := map[object.Identity]object.Identity{}
	for _, id := range rev.Edited {
		in := &Intent{Object: id}
		if o := cmp.Or(locate(after.Snapshot, in), locate(before.Snapshot, in)); o != nil {
			edited[outputKey(o)] = id
		}
	}
	return edited
}

// checkRendered fails if an edited object may be in a remote base whose host fails. The commit would seem to change nothing in it.
func (rev Reversal) checkRendered(before, after renderedFolder) error {
	failure := cmp.Or(before.HostFailure(), after.HostFailure())
	if failure == nil {
		return nil
	}
	for _, id := range rev.Edited {
		in := &Intent{Object: id}
		if o := cmp.Or(locate(after.Snapshot, in), locate(before.Snapshot, in)); o == nil || o.Problem != nil {
			return fmt.Errorf("read the edit of %s: %s", id, failure.Message)
		}
	}
	return nil
}

// inverses returns what takes the commit back at the tip, for each object that still has a part of its edit.
func (rev Reversal) inverses(before, after, tip renderedFolder) []inverse {
	edited := rev.liveNames(before, after)
	var all []inverse
	for _, key := range before.differing(after.output) {
		old := onlyFields(rev.Fields[edited[key]], before.output[key], after.output[key])
		old = rev.withStaying(old, after.output[key])
		inv := rev.invert(old, after.output[key], tip.output[key])
		inv.partial = !old.same(before.output[key])
		live, named := edited[key]
		inv.follows = !named
		if named {
			inv.live.Namespace = live.Namespace
		}
		if named && strings.Contains(inv.live.Name, "${") {
			inv.live.Name = live.Name
		}
		if inv.action != "" && (named || !rev.Only) {
			all = append(all, inv)
		}
	}
	return all
}

// oldTexts returns the files of the folder now without the changes of the commit. It leaves out a file in which a later commit has
// changed the same lines. It returns none if a new file of the commit has changed since, because that file must stay listed.
func oldTexts(rev Reversal, now render.Tree) (map[string][]byte, error) {
	before, errBefore := hashesOf(rev.Before)
	after, errAfter := hashesOf(rev.After)
	tip, errTip := hashesOf(now)
	if err := cmp.Or(errBefore, errAfter, errTip); err != nil {
		return nil, err
	}
	all := maps.Clone(before.hashes)
	maps.Copy(all, after.hashes)
	texts := map[string][]byte{}
	for file, hash := range all {
		if hash != "" && before.hashes[file] == after.hashes[file] {
			continue
		}
		old, errOld := before.text(file)
		edited, errEdited := after.text(file)
		current, errCurrent := tip.text(file)
		switch err := cmp.Or(errOld, errEdited, errCurrent); {
		case errors.Is(err, render.ErrUnreadable):
		case err != nil:
			return nil, err
		case bytes.Equal(old, edited):
		case bytes.Equal(edited, current):
			texts[file] = old
		case old == nil && current != nil:
			return map[string][]byte{}, nil
		case old != nil && edited != nil && current != nil:
			if merged, clean := object.Merge(object.Change{Old: string(edited), Value: string(old)}, string(current)); clean {
				texts[file] = []byte(merged.(string))
			}
		}
	}
	return texts, nil
}

// hashedFolder is a Tree with the hashes of its folder's regular files.
type hashedFolder struct {
	render.Tree
	hashes map[string]string
}

func hashesOf(t render.Tree) (hashedFolder, error) {
	files, err := t.Files()
	f := hashedFolder{t, map[string]string{}}
	for _, file := range files {
		if !file.Other {
			f.hashes[file.Path] = file.Hash
		}
	}
	return f, err
}

// text returns the content of a file, or nil if the folder does not have it.
func (f hashedFolder) text(file string) ([]byte, error) {
	if _, exists := f.hashes[file]; !exists {
		return nil, nil
	}
	return f.Read(file)
}

// reverter finds the files for inverses.
type reverter struct {
	Reading
	tip      renderedFolder
	restored *render.Snapshot // has the values that an undo brings back; nil: the commit is no undo
	inverses []inverse
}

// revertedFolder is the tip with the files of a revert.
type revertedFolder struct {
	renderedFolder
	files map[string][]byte
}

// lacksOldValue reports whether a reverted field has another value than before its edit.
func (f revertedFolder) lacksOldValue(inv inverse) bool {
	return slices.ContainsFunc(inv.changes, func(c object.Change) bool {
		return !object.Same(f.output[inv.key].content, inv.want.content, c.Path)
	})
}

// firstComplete returns the first result of complete that has files, or nil.
func (v reverter) firstComplete(starts ...map[string][]byte) (*revertedFolder, error) {
	for _, start := range starts {
		got, err := v.complete(start)
		if err != nil {
			return nil, err
		}
		if got != nil && len(got.files) > 0 {
			return got, nil
		}
	}
	return nil, nil
}

// complete returns start with the edits that it still needs: old values that it lacks, and the edits of other objects that it has
// dropped. It returns nil unless the result gives what the inverses ask for.
func (v reverter) complete(start map[string][]byte) (*revertedFolder, error) {
	got, err := v.tip.with(start)
	if err != nil {
		return nil, err
	}
	if len(got.Omitted) > len(v.tip.Omitted) { // such as a patch whose file is gone, and whose entry is not
		return nil, nil
	}
	files := maps.Clone(start)
	if intents := v.lacking(got.output); len(intents) > 0 {
		p := newPlan(v.Reading, got.Snapshot)
		p.restored = v.restored
		plan, err := p.run(intents)
		if err != nil {
			return nil, err
		}
		maps.Copy(files, plan.Files)
		if got, err = v.tip.with(files); err != nil {
			return nil, err
		}
	}
	if len(v.lacking(got.output)) > 0 || len(got.Omitted) > len(v.tip.Omitted) {
		return nil, nil
	}
	return &revertedFolder{got, files}, nil
}

// lacking returns the intents that lead from got to the tip with the inverses.
func (v reverter) lacking(got output) []Intent {
	want := maps.Clone(v.tip.output)
	for _, inv := range v.inverses {
		want[inv.key] = inv.wantedOf(got[inv.key], v.tip.output[inv.key])
	}
	var intents []Intent
	for _, key := range got.differing(want) {
		have, wanted := got[key], want[key]
		switch {
		case wanted.Object == nil:
			intents = append(intents, Intent{Object: have.Identity, Whole: have.content, Gone: true})
		case have.Object == nil:
			resource, _ := meta.UnsafeGuessKindToResource(schema.GroupVersionKind{Kind: wanted.Kind}) // it only names the file
			intents = append(intents, Intent{Object: wanted.Identity, Resource: resource.Resource, Whole: wanted.content, Create: true})
		default:
			intents = append(intents, Intent{Object: have.Identity, Whole: wanted.content, Changes: differences(have.content, wanted.content)})
		}
	}
	return intents
}
