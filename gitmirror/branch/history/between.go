package history

import (
	"cmp"
	"errors"
	"reflect"
	"slices"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/gitmirror/apply/run"
	"github.com/holdfast-gitops/holdfast/internal/object"
	"github.com/holdfast-gitops/holdfast/internal/render"
	"github.com/holdfast-gitops/holdfast/internal/render/postbuild"
	"github.com/holdfast-gitops/holdfast/internal/writeback"
)

// Selector reports whether an object of a snapshot is of interest. Only such objects are built.
type Selector func(*render.Snapshot, *render.Object) bool

// mayBecome selects what may become one of some live objects. Several documents may, if their names have variables.
func mayBecome(ids ...object.Identity) Selector {
	return func(_ *render.Snapshot, o *render.Object) bool {
		return slices.ContainsFunc(ids, func(id object.Identity) bool { return names(o.Identity, id) })
	}
}

// names reports whether a document may be that of a live object.
func names(document, live object.Identity) bool {
	if document.Kind != live.Kind {
		return false
	}
	if postbuild.MayBecome(document.Name, live.Name) {
		document.Name = live.Name
	}
	if postbuild.MayBecome(document.Namespace, live.Namespace) {
		document.Namespace = live.Namespace
	}
	return render.SameObject(document.Reference(), live.Reference())
}

// version is what the applier makes of one commit.
type version struct {
	*render.Snapshot
	hashes map[string]string // of the folder's files, by path
	broken bool              // a missing object may only be hidden by a faulty file

	lacksBase bool // a missing object of a remote base may still be applied
}

func (r Reader) version(commit string) (v version, err error) {
	if v.hashes, err = r.Hashes(commit); err != nil {
		return v, err
	}
	if v.Snapshot, err = r.Render(commit); err != nil {
		return v, err
	}
	isFault := func(p *render.Problem) bool { return p.Code == render.Unreadable || p.Code == render.BuildFailed }
	v.broken = slices.ContainsFunc(v.Omitted, isFault) || slices.ContainsFunc(v.Objects, lacksRemoteInput)
	v.lacksBase = slices.ContainsFunc(v.Omitted, func(p *render.Problem) bool { return p.Code == render.Remote })
	return v, nil
}

// lacksRemoteInput reports whether an object needs a component or a patch that could not be fetched. Not even its name is certain.
func lacksRemoteInput(o *render.Object) bool {
	return o.Problem != nil && o.Problem.Code == render.Remote
}

// mayHave reports whether the version has an object of another one, or a faulty file or a missing base that may hide it.
func (v version) mayHave(o *render.Object, other version) bool {
	fileIsGone := v.hashes[o.File] == "" && other.hashes[o.File] != ""
	mayBeHidden := (v.broken || lacksRemoteInput(o)) && !fileIsGone
	mayBeInBase := v.lacksBase && render.IsRemote(o.File)
	return mayBeHidden || mayBeInBase || v.Find(o.Identity) != nil
}

// difference is how one object differs between two commits.
type difference struct {
	writeback.Transition
	// opaque reports whether a version is encrypted, or cannot be built. The hash of its file then stands for its content.
	opaque bool
}

// between returns the selected objects that differ, or may differ, between two commits.
func (r Reader) between(from, to string, selects Selector) ([]difference, error) {
	before, errBefore := r.version(from)
	if unfit(errBefore) {
		before, errBefore = r.version("")
	}
	after, errAfter := r.version(to)
	if err := cmp.Or(errBefore, errAfter); err != nil {
		return nil, err
	}
	objects := suspects(before, after, selects)
	ids := make([]object.Identity, len(objects))
	for i, o := range objects {
		ids[i] = o.Identity
	}
	was, errBefore := before.Contents(ids)
	is, errAfter := after.Contents(ids)
	var all []difference
	for _, o := range objects {
		var d difference
		content := func(built map[string]any, at, other version) map[string]any {
			if built != nil || !at.mayHave(o, other) {
				return built
			}
			d.opaque = true
			return map[string]any{"file": at.hashes[o.File]}
		}
		d.Transition = writeback.Transition{Object: o.Identity, Before: content(was[o.Identity], before, after)}.To(content(is[o.Identity], after, before))
		if d.opaque && before.hashes[o.File] == after.hashes[o.File] {
			d.Changes = nil
		}
		if d.opaque || !reflect.DeepEqual(d.Before, d.After) {
			all = append(all, d)
		}
	}
	return all, cmp.Or(errBefore, errAfter)
}

// suspects returns the selected objects of both versions, without those whose files prove that they are the same.
func suspects(before, after version, selects Selector) (objects []*render.Object) {
	for _, o := range slices.Concat(after.Objects, after.ValuesFiles) {
		old, hash := before.Find(o.Identity), after.hashes[o.File] // "" outside the folder
		same := old != nil && hash != "" && hash == before.hashes[old.File] && before.Plain(old) && after.Plain(o)
		if !same && selects(after.Snapshot, o) {
			objects = append(objects, o)
		}
	}
	for _, o := range slices.Concat(before.Objects, before.ValuesFiles) {
		if after.Find(o.Identity) == nil && selects(before.Snapshot, o) {
			objects = append(objects, o)
		}
	}
	return objects
}

var errNotApplied = errors.New("the applied commit is not known")

// Changed returns the objects that the commits add, change or remove for the applier.
func (r Reader) Changed(c run.Comparison) ([]object.Identity, error) {
	if r.root() == "" || c.From == "" {
		return nil, errNotApplied
	}
	if r.Same(c.From, c.To) {
		return nil, nil
	}
	r.Folder = r.root()
	all, err := r.between(c.From, c.To, mayBecome(c.Objects...))
	changed := differing(c.Objects, slices.DeleteFunc(all, func(d difference) bool { return r.onlyMerged(c, d) }))
	pushes, known := r.pushes(span{c.From, c.To}, func(commit string) bool {
		_, ours := r.Cache.editsIn(commit, c.Writers)
		return ours
	})
	if err != nil || len(changed) == 0 || !known {
		return changed, err
	}
	var byPush []difference
	for _, push := range pushes {
		found, err := r.between(push.from, push.to, mayBecome(changed...))
		if err != nil {
			return nil, err
		}
		byPush = append(byPush, found...)
	}
	return differing(changed, byPush), nil
}

// differing returns those of the live objects that have one of the differences.
func differing(objects []object.Identity, all []difference) []object.Identity {
	return slices.DeleteFunc(slices.Clone(objects), func(id object.Identity) bool {
		return !slices.ContainsFunc(all, func(d difference) bool { return names(d.Object, id) })
	})
}

// onlyMerged reports whether merges of live edits are all that has changed an object. If in doubt, it reports false.
func (r Reader) onlyMerged(c run.Comparison, d difference) bool {
	content := d.Before
	for _, a := range c.Arrivals {
		if names(d.Object, a.Sum.Object) && !r.Includes(c.From, a.Tip) {
			content, _ = a.Sum.Onto(content)
		}
	}
	return !d.opaque && d.Action() == v1alpha1.EditUpdate && object.SameValue(content, d.After)
}

// span is the commits after from, up to to.
type span struct{ from, to string }

// pushes returns the spans of commits that are no edits. It returns false if the first parents do not lead to the start.
func (r Reader) pushes(all span, isEdit func(commit string) bool) ([]span, bool) {
	var spans []span
	commit := all.to
	for range maxEditedCommits {
		if commit == all.from {
			return spans, true
		}
		parent, err := r.Repository.Parent(commit)
		if err != nil || parent == "" {
			break
		}
		switch {
		case isEdit(commit):
		case len(spans) > 0 && spans[len(spans)-1].from == commit:
			spans[len(spans)-1].from = parent
		default:
			spans = append(spans, span{parent, commit})
		}
		commit = parent
	}
	return nil, false
}
