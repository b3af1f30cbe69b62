package mirror

import (
	"k8s.io/apimachinery/pkg/types"

	"github.com/holdfast-gitops/holdfast/gitmirror/branch"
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

// view returns what the target's applier reads, and false if that is not known.
func (m *Mirror) view(name types.NamespacedName) (branch.View, bool) {
	m.mu.Lock()
	defer m.mu.Unlock()
	r := m.targets[name]
	if r == nil {
		return branch.View{}, false
	}
	t := r.target.Load()
	return branch.View{Repository: m.repos[repoKey{t.Provider, t.URL}], Folder: t.Reading.From, Reading: t.Reading, Closed: t.Closed}, t.Reading.From != ""
}

// HasEdits reports whether edits of a target are on their way to Git, also if the target was removed.
func (m *Mirror) HasEdits(name types.NamespacedName) bool {
	m.mu.Lock()
	defer m.mu.Unlock()
	if r := m.targets[name]; r != nil && r.inHand.Load() > 0 {
		return true
	}
	for _, b := range m.branches {
		if b.worker.Snapshot().Targets[name].Busy {
			return true
		}
	}
	return false
}
