package mirror

import (
	"github.com/holdfast-gitops/holdfast/gitmirror/branch"
	"github.com/holdfast-gitops/holdfast/internal/object"
	"github.com/holdfast-gitops/holdfast/internal/writeback"
)

// says reports for each edit whether the applier gives its changes at a commit.
func (m *Mirror) says(repo branch.Repository, commit string, t branch.TargetSettings, edits []writeback.Intent) ([]bool, error) {
	s, err := branch.Render(repo, m.index.Renderer, commit, t)
	if err != nil {
		return make([]bool, len(edits)), err
	}
	return writeback.Says(s, edits)
}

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
