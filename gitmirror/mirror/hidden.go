package mirror

import (
	"slices"

	"k8s.io/apimachinery/pkg/types"

	"github.com/holdfast-gitops/holdfast/gitmirror/branch"
	"github.com/holdfast-gitops/holdfast/gitmirror/target"
	"github.com/holdfast-gitops/holdfast/internal/render"
	"github.com/holdfast-gitops/holdfast/internal/writeback"
)

// reportHidden writes an Event for each change between two commits that has no effect, because the patch of a live edit
// overrides its line. now is the folder at tip.
func (r *running) reportHidden(v branch.View, before, tip string, now *render.Snapshot) {
	m := r.mirror
	if before == "" || !slices.ContainsFunc(now.Objects, func(o *render.Object) bool { return !now.Plain(o) }) {
		return
	}
	if _, onlyEdits := m.history.Edited(v, []types.NamespacedName{r.name}, before, tip); onlyEdits {
		return
	}
	notes, err := r.hiddenChanges(v.Repository, before, tip, now)
	if err != nil {
		m.opts.Log.Error(err, "cannot check for changes that an edit hides", "target", r.name, "commit", tip)
	}
	for _, n := range notes {
		m.opts.Refused(r.ctx, r.name, target.ChangeHidden(n))
	}
}

// hiddenChanges returns the changes for reportHidden. It also compares tip with the newest edit, whose patch may be newer
// than before.
func (r *running) hiddenChanges(repo branch.Repository, before, tip string, now *render.Snapshot) ([]writeback.Note, error) {
	edit, err := branch.Newest(repo, tip, before)
	if err != nil {
		return nil, err
	}
	var all []writeback.Note
	for _, commit := range slices.Compact([]string{before, edit}) {
		then, err := branch.Render(repo, r.mirror.index.Renderer, commit, r.target.Load().settings())
		if err != nil {
			return nil, err
		}
		notes, err := writeback.HiddenChanges(then, now)
		if err != nil {
			return nil, err
		}
		for _, n := range notes {
			if !slices.ContainsFunc(all, func(known writeback.Note) bool { return known.Object == n.Object && known.Field == n.Field }) {
				all = append(all, n)
			}
		}
	}
	return branch.OfLiveEdits(repo, tip, all)
}
