package mirror

import (
	"github.com/holdfast-gitops/holdfast/gitmirror/branch"
	"github.com/holdfast-gitops/holdfast/internal/render"
)

// commits returns the reader of the target's commits.
func (r *running) commits(t *setup) branch.Commits {
	return branch.Commits{View: t.view(), Target: r.name, Settings: t.settings(), Renderer: r.mirror.planner(r.name).Renderer, History: r.mirror.history}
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
