package mirror

import (
	"github.com/holdfast-gitops/holdfast/gitmirror/branch/history"
	"github.com/holdfast-gitops/holdfast/gitmirror/target"
	"github.com/holdfast-gitops/holdfast/internal/object"
	"github.com/holdfast-gitops/holdfast/internal/render"
)

// newIndex returns the Renderer that all targets share. It cannot build, and it never waits for a remote base.
func newIndex(o Options) *render.Renderer {
	index := render.New(indexedFiles, nil)
	if o.Bases == nil {
		return index
	}
	return index.WithRemotes(o.Bases)
}

// patientCommits is commits for a goroutine of this target alone. It waits for remote bases.
func (r *running) patientCommits(t *setup) history.Reader {
	commits := r.commits(t)
	if bases := r.mirror.opts.Bases; bases != nil {
		commits.Renderer = commits.Renderer.WithRemotes(bases.Waiting(r.waits))
	}
	return commits
}

// EditedFields implements writeback.History.
func (r *running) EditedFields(id object.Identity) []string {
	return target.EditedFields(r.records(id))
}
