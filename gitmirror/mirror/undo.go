package mirror

import (
	"errors"

	"k8s.io/apimachinery/pkg/types"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/gitmirror/branch"
	"github.com/holdfast-gitops/holdfast/gitmirror/target"
	"github.com/holdfast-gitops/holdfast/gitmirror/trail"
)

// ErrUnsettled means that an undo cannot be planned yet.
var ErrUnsettled = branch.ErrUnsettled

// PlanUndo returns the Undo for a request, as branch.UndoChoice.Plan does. It has the edits pushed that the plan waits for.
func (m *Mirror) PlanUndo(name types.NamespacedName, asked v1alpha1.UndoRequest, patient bool) (branch.Undo, string, error) {
	r := m.running(name)
	if r == nil || patient && r.snapshot.Load().InHand {
		return branch.Undo{}, "", ErrUnsettled
	}
	snap, t := r.branchState(), r.target.Load()
	before, running := r.newestTrail()
	if !running || !snap.TipKnown || snap.Outdated {
		return branch.Undo{}, "", ErrUnsettled
	}
	own := snap.Targets[name]
	reverts := branch.Reverts{Repository: t.repo, Planner: m.planner(name), Target: t.settings(), Tip: snap.Head(), Proposal: snap.Proposal, Committed: trail.Join(own.Committed, before.Committed)}
	reverts.Target.Reading.Secrets = r
	choice := branch.UndoChoice{Target: own, Unsettled: snap.Unsettled[name], Secrets: r, Revert: reverts.Plan}
	r.own(func() { choice.Untraced, _ = r.state.WithUntraced(nil, 0) })
	choice.Refused = r.world(snap).RefusedToUndo(asked, reverts.Committed)
	u, refusal, err := choice.Plan(asked, patient)
	if errors.Is(err, ErrUnsettled) {
		r.branch.worker.Push()
	}
	return u, refusal, err
}

// Undo has an Undo carried out. Call it once for each Save. It returns false if the target is not mirrored.
func (m *Mirror) Undo(s branch.Save) bool {
	if r := m.running(s.Target); r != nil {
		r.send(target.UndoAsked{Objects: s.Undo.Objects})
	}
	return m.Save(s)
}
