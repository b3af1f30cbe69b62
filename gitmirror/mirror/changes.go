package mirror

import (
	"cmp"

	"k8s.io/apimachinery/pkg/types"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/gitmirror/branch"
	"github.com/holdfast-gitops/holdfast/internal/gitstore"
	"github.com/holdfast-gitops/holdfast/internal/object"
)

// Same reports whether the target's applier provably applies the same at two commits.
func (m *Mirror) Same(name types.NamespacedName, a, b string) bool {
	v, ok := m.view(name)
	return ok && m.history.Same(v, a, b)
}

// Edited returns the objects that were edited between two commits. It reports whether the edits of the writers are all
// that has changed for the target's applier.
func (m *Mirror) Edited(name types.NamespacedName, writers []types.NamespacedName, from, to string) ([]object.Identity, bool) {
	v, ok := m.view(name)
	if !ok {
		return nil, false
	}
	return m.history.Edited(v, writers, from, to)
}

// HasOpenRange reports whether the target's applier may take a new version of a chart's dependency for a commit.
func (m *Mirror) HasOpenRange(name types.NamespacedName, commit string) bool {
	v, ok := m.view(name)
	return !ok || v.HasOpenRange(commit)
}

// view returns what the target's applier reads, and false if that is not known.
func (m *Mirror) view(name types.NamespacedName) (branch.View, bool) {
	r := m.running(name)
	if r == nil {
		return branch.View{}, false
	}
	v := r.target.Load().view()
	return v, v.Folder != ""
}

// view returns what the target's applier reads. Its Folder is "" if that is not known.
func (t *setup) view() branch.View {
	return branch.View{Repository: t.repo, Folder: t.Reading.From, Reading: t.Reading, Closed: t.Closed}
}

// folderView returns what the target's folder is made of, also if its applier is not known.
func (t *setup) folderView() branch.View {
	return branch.View{Repository: t.repo, Folder: cmp.Or(t.Reading.From, t.Folder), Reading: t.Reading, Closed: true}
}

// Store returns the repository of a target, and the kinds that it mirrors. The repository is nil if it is not mirrored.
func (m *Mirror) Store(name types.NamespacedName) (repo *gitstore.Repository, kinds []v1alpha1.MirroredKind) {
	r := m.running(name)
	if r == nil {
		return nil, nil
	}
	t := r.target.Load()
	for _, res := range t.Resources {
		kinds = append(kinds, v1alpha1.MirroredKind{Group: res.Group, Kind: res.Kind, Namespace: res.Namespace})
	}
	return t.repo, kinds
}

// Components returns the kustomize components that the applier of a target adds, from the root of the repository.
func (m *Mirror) Components(name types.NamespacedName) []string {
	r := m.running(name)
	if r == nil {
		return nil
	}
	return r.target.Load().Reading.Components()
}

// HasEdits reports whether edits of a target are on their way to Git, also if the target was removed.
func (m *Mirror) HasEdits(name types.NamespacedName) bool {
	m.mu.RLock()
	defer m.mu.RUnlock()
	if r := m.targets[name]; r != nil && r.snapshot.Load().InHand {
		return true
	}
	for _, b := range m.branches {
		if b.worker.Snapshot().Targets[name].Busy {
			return true
		}
	}
	return false
}
