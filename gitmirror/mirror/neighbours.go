package mirror

import (
	"github.com/holdfast-gitops/holdfast/internal/gitstore"
	"github.com/holdfast-gitops/holdfast/internal/object"
	"github.com/holdfast-gitops/holdfast/internal/writeback"
)

// neighbour is another target with the repository and the tip of its branch.
type neighbour struct {
	*Target
	repo *gitstore.Repository
	tip  string
}

// elsewhere reports whether a new document of an object belongs to another target of the namespace. Two appliers would apply two documents,
// and prune the object when one of them is removed. One applier would fail. A target that has a document keeps it, and else the oldest one gets it.
func (m *Mirror) elsewhere(own *Target, in writeback.Intent) bool {
	others := m.neighbours(own, in)
	if len(others) > 0 && m.has(own, in.Object) { // its deletion may still be on the way
		return false
	}
	for _, n := range others {
		if n.Created.Before(own.Created) || n.Created.Equal(own.Created) && n.Name.Name < own.Name.Name {
			return true
		}
	}
	for _, n := range others {
		docs, err := m.documents(n.repo, n.tip, n.settings(), []object.Identity{in.Object})
		if err == nil && len(docs) > 0 {
			return true
		}
	}
	return false
}

// has reports whether the newest commit has a document of an object in the folder of a target.
func (m *Mirror) has(t *Target, id object.Identity) bool {
	m.mu.Lock()
	r, repo := m.targets[t.Name], m.repos[repoKey{t.Provider, t.URL}]
	m.mu.Unlock()
	if r == nil {
		return false
	}
	docs, err := m.documents(repo, r.worker.Snapshot().Tip, t.settings(), []object.Identity{id})
	return err == nil && len(docs) > 0
}

// folders returns the folders of the other targets that write what own does not write of the same applier.
func (m *Mirror) folders(own *Target, in writeback.Intent) (folders []string) {
	for _, n := range m.neighbours(own, in) {
		if n.Applier == own.Applier {
			folders = append(folders, n.Folder)
		}
	}
	return folders
}

// neighbours returns the other targets of the namespace that mirror the object of an intent, in the same cluster.
func (m *Mirror) neighbours(own *Target, in writeback.Intent) (others []neighbour) {
	if own.Applier.Name == "" {
		return nil
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	for name, r := range m.targets {
		t := r.target.Load()
		if name.Namespace == own.Name.Namespace && t.Cluster.UID == own.Cluster.UID && t.Applier.Name != "" && name != own.Name && t.mirrors(in) {
			others = append(others, neighbour{t, m.repos[repoKey{t.Provider, t.URL}], r.worker.Snapshot().Tip})
		}
	}
	return others
}

// mirrors reports whether the target mirrors the object of an intent.
func (t *Target) mirrors(in writeback.Intent) bool {
	for _, res := range t.Resources {
		if res.Group == in.Object.Group && res.Resource == in.Resource && (res.Namespace == "" || res.Namespace == in.Object.Namespace) {
			return true
		}
	}
	return false
}
