package branch

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/types"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/internal/gitstore"
	"github.com/holdfast-gitops/holdfast/internal/object"
	"github.com/holdfast-gitops/holdfast/internal/render"
	"github.com/holdfast-gitops/holdfast/internal/status"
)

const (
	// maxLine is how many commits Review looks at.
	maxLine = 200
	// maxCompared is how many of them it builds: those that change what the applier reads.
	maxCompared = 20
)

// Reviewer reads from Git what has happened to the objects of one target. It only reads, so it runs beside the branch worker.
type Reviewer struct {
	Repository *gitstore.Repository
	Renderer   *render.Renderer
	History    *History
	Target     types.NamespacedName
	Settings   TargetSettings

	// Mirrors reports whether the target mirrors an object of a snapshot.
	Mirrors func(*render.Snapshot, *render.Object) bool
}

// Record is what a target knows of the commits of its branch. Its lists are as in a status.
type Record struct {
	Tip       string // up to which the branch was reviewed; "": not since the start
	Committed []v1alpha1.CommittedEdit
	Changes   []v1alpha1.PushedChange
}

// Review returns a record that is up to date with tip. It adds the changes of new commits, removes those that the branch has lost,
// and marks the edits whose commits it has lost. No edit of old may be newer than tip. The lists of old stay as they are.
func (r Reviewer) Review(ctx context.Context, old Record, tip string, now time.Time) (Record, error) {
	m := move{since: old.Tip, tip: tip}
	if m.since == "" && len(old.Changes) > 0 {
		m.since = old.Changes[0].Commit
	}
	var err error
	m.line, m.forward, err = r.Repository.Line(tip, m.since, maxLine)
	if err != nil {
		return old, err
	}
	m.lost, err = r.lostCommits(old, m)
	if err != nil {
		return old, err
	}
	var changes []v1alpha1.PushedChange
	// An edit and its revert together leave the folder as it was.
	hasEdit := slices.ContainsFunc(old.Committed, func(e v1alpha1.CommittedEdit) bool {
		return slices.ContainsFunc(m.line, func(c gitstore.Logged) bool { return c.Hash == e.Commit })
	})
	if !m.forward || old.Tip == "" || hasEdit || !r.same(m.since, tip) { // most commits are of other folders
		changes, err = r.changesOf(ctx, m, old.Committed)
		if err != nil {
			return old, err
		}
	}
	edits, changes := completeEdits(old.Committed, changes)
	kept := slices.DeleteFunc(slices.Clone(old.Changes), func(c v1alpha1.PushedChange) bool { return m.lost[c.Commit] })
	next := Record{Tip: tip, Changes: joinChanges(changes, kept)}
	next.Committed, err = r.judgeEdits(edits, m, next.Changes, now)
	if err != nil {
		return old, err
	}
	return next, nil
}

// completeEdits returns a copy of edits with the fields that changes has for them, and the other changes.
func completeEdits(edits []v1alpha1.CommittedEdit, changes []v1alpha1.PushedChange) (_ []v1alpha1.CommittedEdit, others []v1alpha1.PushedChange) {
	edits = slices.Clone(edits)
	for _, c := range changes {
		i := slices.IndexFunc(edits, func(e v1alpha1.CommittedEdit) bool {
			return e.Commit == c.Commit && render.SameObject(e.Object, c.Object)
		})
		if i < 0 {
			others = append(others, c)
		} else if len(edits[i].ChangedFields().Fields) == 0 {
			edits[i].Changed = &c.ChangedFields
		}
	}
	return edits, others
}

// same reports whether the applier provably reads the same at two commits.
func (r Reviewer) same(a, b string) bool {
	reading := r.Settings.Reading
	return r.History.Same(View{Repository: r.Repository, Folder: cmp.Or(reading.From, r.Settings.Folder), Reading: reading, Closed: true}, a, b)
}

// changesOf returns the changes by the commits of a move, newest first.
func (r Reviewer) changesOf(ctx context.Context, m move, edits []v1alpha1.CommittedEdit) ([]v1alpha1.PushedChange, error) {
	older := slices.DeleteFunc(slices.Clone(edits), func(e v1alpha1.CommittedEdit) bool { return m.lost[e.Commit] })
	var all []v1alpha1.PushedChange
	compared := 0
	for i, commit := range m.line {
		parent := ""
		switch {
		case i+1 < len(m.line):
			parent = m.line[i+1].Hash
		case m.forward:
			parent = m.since
		case len(commit.Parents) > 0:
			parent = commit.Parents[0]
		}
		older = slices.DeleteFunc(older, func(e v1alpha1.CommittedEdit) bool { return e.Commit == commit.Hash })
		if r.reportedAsEdits(commit.Hash, edits) || r.same(parent, commit.Hash) {
			continue
		}
		if err := ctx.Err(); err != nil {
			return nil, err
		}
		changes, err := r.compare(parent, commit.Hash)
		if err != nil {
			return nil, err
		}
		for _, c := range changes {
			c.Author, c.Commit, c.At = printable(commit.Author.Name), commit.Hash, status.Moment(commit.At)
			c.LiveEdit, c.After = writeOf(commit.Message) != "", newestEditOf(c.Object, older)
			all = append(all, c)
		}
		if compared++; compared == maxCompared {
			break
		}
	}
	return all, nil
}

// reportedAsEdits reports whether a commit needs no build, because the branch worker has named its objects and fields.
func (r Reviewer) reportedAsEdits(commit string, edits []v1alpha1.CommittedEdit) bool {
	made, known := r.History.made.Peek(commit)
	reported := known && made.target == r.Target
	for _, e := range edits {
		if e.Commit == commit && e.Action == v1alpha1.EditUpdate && len(e.ChangedFields().Fields) == 0 {
			return false
		}
		reported = reported || e.Commit == commit
	}
	return reported
}

// newestEditOf returns the commit of an object's first edit in a list, or "".
func newestEditOf(ref v1alpha1.ObjectReference, edits []v1alpha1.CommittedEdit) string {
	for _, e := range edits {
		if render.SameObject(e.Object, ref) {
			return e.Commit
		}
	}
	return ""
}

// joinChanges returns a new list with the changes of both, each once, within the bounds of a status.
func joinChanges(newer, older []v1alpha1.PushedChange) (all []v1alpha1.PushedChange) {
	for _, c := range slices.Concat(newer, older) {
		count, listed := 0, false
		for _, other := range all {
			if render.SameObject(other.Object, c.Object) {
				count++
				listed = listed || other.Commit == c.Commit
			}
		}
		if !listed && count < v1alpha1.MaxEditsPerObject {
			all = append(all, c)
		}
		if len(all) == v1alpha1.MaxChanges {
			break
		}
	}
	return all
}

// folderAt is what the applier makes of one commit.
type folderAt struct {
	*render.Snapshot
	hashes map[string]string // of the folder's files, by path
}

func (r Reviewer) folderAt(commit string) (folderAt, error) {
	tree, err := read(r.Repository, commit, r.Settings.Folder)
	if err != nil {
		return folderAt{}, err
	}
	files, err := tree.Files()
	if err != nil {
		return folderAt{}, err
	}
	at := folderAt{hashes: make(map[string]string, len(files))}
	for _, f := range files {
		at.hashes[f.Path] = f.Hash
	}
	at.Snapshot, err = r.Renderer.Render(r.Settings.Folder, r.Settings.Reading.Settings, tree)
	return at, err
}

// broken reports whether a missing object may only be hidden by a faulty file.
func (f folderAt) broken() bool {
	return slices.ContainsFunc(f.Omitted, func(p *render.Problem) bool { return p.Code == render.Unreadable || p.Code == render.BuildFailed })
}

// compare returns the mirrored objects that differ between two commits, each with its action and its fields.
func (r Reviewer) compare(parent, commit string) ([]v1alpha1.PushedChange, error) {
	before, err := r.folderAt(parent)
	if unfit(err) {
		before, err = r.folderAt("")
	}
	if err != nil {
		return nil, err
	}
	after, err := r.folderAt(commit)
	if unfit(err) {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	changes, err := r.updates(before, after)
	if err != nil {
		return nil, fmt.Errorf("compare commit %s with its parent: %w", commit, err)
	}
	return slices.Concat(changes, r.onlyIn(after, before, v1alpha1.EditCreate), r.onlyIn(before, after, v1alpha1.EditDelete)), nil
}

// onlyIn returns a change with that action for each mirrored object that only one of two commits has. If a faulty file may hide
// the object in the other commit, its own file counts as updated.
func (r Reviewer) onlyIn(one, other folderAt, action v1alpha1.EditAction) (changes []v1alpha1.PushedChange) {
	broken := other.broken()
	for _, o := range one.Objects {
		switch hash := other.hashes[o.File]; {
		case other.Find(o.Identity) != nil, !r.Mirrors(one.Snapshot, o):
		case !broken, hash == "" && one.hashes[o.File] != "":
			changes = append(changes, v1alpha1.PushedChange{Object: o.Reference(), Action: action})
		case hash != one.hashes[o.File]:
			changes = append(changes, v1alpha1.PushedChange{Object: o.Reference(), Action: v1alpha1.EditUpdate})
		}
	}
	return changes
}

// updates returns the changes of the mirrored objects that both commits have. If the content of an object is not known, as with
// an encrypted document, a change of its file counts.
func (r Reviewer) updates(before, after folderAt) (changes []v1alpha1.PushedChange, _ error) {
	var ids []object.Identity
	fileChanged := map[object.Identity]bool{}
	for _, o := range after.Objects {
		old := before.Find(o.Identity)
		if old == nil || !r.Mirrors(after.Snapshot, o) {
			continue
		}
		hash := after.hashes[o.File] // "" outside the folder
		fileChanged[o.Identity] = hash != before.hashes[old.File]
		if fileChanged[o.Identity] || hash == "" || !before.Plain(old) || !after.Plain(o) {
			ids = append(ids, o.Identity)
		}
	}
	was, err := before.Contents(ids)
	if err != nil {
		return nil, err
	}
	is, err := after.Contents(ids)
	if err != nil {
		return nil, err
	}
	for _, id := range ids {
		c := v1alpha1.PushedChange{Object: id.Reference(), Action: v1alpha1.EditUpdate}
		known := was[id] != nil && is[id] != nil
		if known {
			c.ChangedFields = object.FieldsOf(object.Diff(was[id], is[id]))
		}
		if len(c.Fields) > 0 || !known && fileChanged[id] {
			changes = append(changes, c)
		}
	}
	return changes, nil
}

// unfit reports whether an error says that a commit has no usable folder. Another try gives the same.
func unfit(err error) bool {
	return errors.Is(err, gitstore.ErrPath) || errors.Is(err, gitstore.ErrTooLarge)
}
