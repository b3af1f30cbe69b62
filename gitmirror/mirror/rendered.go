package mirror

import (
	"github.com/holdfast-gitops/holdfast/gitmirror/branch"
	"github.com/holdfast-gitops/holdfast/internal/object"
	"github.com/holdfast-gitops/holdfast/internal/render"
)

// objects returns the objects that the applier gives at a commit.
func (m *Mirror) objects(repo branch.Repository, commit string, t branch.TargetSettings) ([]object.Identity, error) {
	s, err := branch.Render(repo, m.index.Renderer, commit, t)
	if err != nil {
		return nil, err
	}
	return s.Identities(), nil
}

// documents returns how those of ids are rendered that the target's folder applies at a commit.
func (m *Mirror) documents(repo branch.Repository, commit string, t branch.TargetSettings, ids []object.Identity) (map[object.Identity]map[string]any, error) {
	s, err := branch.Render(repo, m.index.Renderer, commit, t)
	if err != nil {
		return nil, err
	}
	return s.Contents(ids)
}

// LastApplied returns what the applier has made of the commit that it applied last. It returns nil without a trigger, during
// an operation, and if a force push has dropped that commit.
func (r *running) LastApplied() *render.Snapshot {
	m, t := r.mirror, r.target.Load()
	if t.Applied == "" {
		return nil
	}
	s, err := branch.Render(t.repo, m.index.Renderer, t.Applied, t.settings())
	if err != nil {
		return nil
	}
	return s
}
