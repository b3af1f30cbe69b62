package mirror

import (
	"time"

	"k8s.io/apimachinery/pkg/types"

	"github.com/holdfast-gitops/holdfast/gitmirror/branch"
	"github.com/holdfast-gitops/holdfast/gitmirror/capture"
	"github.com/holdfast-gitops/holdfast/gitmirror/target"
	"github.com/holdfast-gitops/holdfast/internal/writeback"
)

// Undone returns the edits of a target that applies have undone. applied is the commit that was applied last, or empty
// during an operation. ended is when that was.
func (m *Mirror) Undone(name types.NamespacedName, applied string, ended time.Time) []capture.Undone {
	r := m.running(name)
	if r == nil {
		return nil
	}
	t, inHand := r.target.Load(), r.snapshot.Load().InHand // read it before the branch, or a change on its way may be missed in both
	snap := r.branchState()
	applied = target.Judgeable(r.commits(t), applied, snap.Tip, time.Since(ended))
	var doubts capture.Doubts
	var notices []target.Notice
	r.own(func() {
		notices = r.showProposal(r.branchState())
		doubts = r.state.Doubts(capture.Branch{Applied: applied, Ended: ended.Unix(), Tip: snap.Tip, InHand: inHand || snap.Targets[name].Busy})
	})
	r.notify(r.ctx, notices)
	doubts.Ask(func(commit string, edits []writeback.Intent) []bool {
		says, err := branch.Says(t.repo, m.planner(name).Renderer, commit, t.settings(), edits)
		if err != nil {
			m.opts.Log.Error(err, "cannot find out whether a commit has the edits that were undone", "target", name, "commit", commit)
		}
		return says
	})
	return r.send(target.Judged{Doubts: doubts}).Undone
}
