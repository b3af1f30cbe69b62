package history

import (
	"cmp"
	"path"
	"slices"

	"github.com/holdfast-gitops/holdfast/gitmirror/apply/run"
	"github.com/holdfast-gitops/holdfast/gitmirror/target"
	"github.com/holdfast-gitops/holdfast/internal/object"
	"github.com/holdfast-gitops/holdfast/internal/render"
)

// isEdit reports whether a commit is one of the edits that a range expects.
func (r Reader) isEdit(in run.Range, commit string) bool {
	made, isOwn := r.Cache.made.Peek(commit)
	isOwn = isOwn && slices.Contains(in.Writers, made.target)
	for _, e := range in.Listed {
		if e.Commit == commit && e.Review == nil {
			isOwn, made.live = true, e.Live
		}
	}
	if isOwn && !in.NotBefore.IsZero() {
		logged, err := r.Repository.Log(commit)
		isOwn = err == nil && !logged.At.Before(in.NotBefore)
	}
	expected := made.live || in.WithEffects
	return isOwn && expected
}

// touching returns the spans of a range that are no edits, and that may change what the applier reads.
func (r Reader) touching(in run.Range) []span {
	if r.Same(in.From, in.To) {
		return nil
	}
	all := span{in.From, in.To}
	pushes, known := r.pushes(all, func(commit string) bool { return r.isEdit(in, commit) })
	if !known {
		return []span{all}
	}
	return slices.DeleteFunc(pushes, func(s span) bool { return r.Same(s.from, s.to) })
}

// AreEdits implements run.Git.
func (r Reader) AreEdits(in run.Range) bool {
	return r.root() != "" && in.From != "" && in.To != "" && len(r.touching(in)) == 0
}

// Pushed implements run.Git.
func (r Reader) Pushed(in run.Range, id object.Identity) (changes []object.Change, err error) {
	if r.root() == "" || in.From == "" {
		return nil, errNotApplied
	}
	r.Folder = r.root()
	if render.IsValuesFile(id) { // it may be outside the folder of the chart
		r.Folder = path.Dir(id.Name)
	}
	for _, push := range r.touching(in) {
		found, err := r.between(push.from, push.to, mayBecome(id))
		if err != nil {
			return nil, err
		}
		for _, d := range found {
			renamed := object.IdentityOf(d.Before).Name != object.IdentityOf(d.After).Name
			if d.opaque || renamed {
				return []object.Change{{}}, nil
			}
			changes = append(changes, d.Changes...)
		}
	}
	return changes, nil
}

// Parent implements run.Git.
func (r Reader) Parent(commit string) string {
	parent, err := r.Repository.Parent(commit)
	if err != nil {
		return ""
	}
	return parent
}

// Differing implements run.Git.
func (r Reader) Differing(from, to string) (objects []object.Identity, err error) {
	if r.Same(from, to) {
		return nil, nil
	}
	r.Folder = r.root()
	all, err := r.between(from, to, func(*render.Snapshot, *render.Object) bool { return true })
	for _, d := range all {
		if d.Action() != "" { // an encrypted file may be the same
			objects = append(objects, d.Object)
		}
	}
	return objects, err
}

// Manifests implements run.Git.
func (r Reader) Manifests(commit string, ids []object.Identity) (target.Documents, error) {
	r.Folder = cmp.Or(r.root(), r.Folder)
	return r.Documents(commit, ids)
}

// KSOPSDigest implements run.Git.
func (r Reader) KSOPSDigest(commit, liveName string) (string, error) {
	r.Folder = cmp.Or(r.root(), r.Folder)
	s, err := r.Render(commit)
	if err != nil {
		return "", err
	}
	return s.KSOPSDigest(liveName)
}
