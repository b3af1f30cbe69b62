package mirror

import (
	"k8s.io/apimachinery/pkg/types"

	"github.com/holdfast-gitops/holdfast/gitmirror/branch/history"
	"github.com/holdfast-gitops/holdfast/gitmirror/target"
	"github.com/holdfast-gitops/holdfast/internal/render"
)

// commits returns the reader of the target's commits.
func (r *running) commits(t *setup) history.Reader {
	snap := r.branchState()
	return history.Reader{
		Repository: t.repo, Renderer: r.mirror.planner(t.Target).Renderer, Cache: r.mirror.history,
		Target: r.name, Folder: t.Folder, Reading: t.Reading, Closed: t.Closed, Tips: []string{snap.Tip, snap.Head()},
	}
}

// Store returns the reader of a target's commits, and the resources that it mirrors. Both are zero if it is not mirrored.
func (m *Mirror) Store(name types.NamespacedName) (history.Reader, []target.Resource) {
	r := m.running(name)
	if r == nil {
		return history.Reader{}, nil
	}
	t := r.target.Load()
	return r.commits(t), t.Resources
}

// Commits is Store for the requests for applies.
func (m *Mirror) Commits(name types.NamespacedName) history.Commits {
	commits, _ := m.Store(name)
	return commits
}

// LastApplied returns what the applier has made of the commit that it applied last. It returns nil without a trigger, during
// an operation, and if a force push has dropped that commit.
func (r *running) LastApplied() *render.Snapshot {
	t := r.target.Load()
	if t.Applied == "" {
		return nil
	}
	s, err := r.commits(t).Render(t.Applied)
	if err != nil {
		return nil
	}
	return s
}
