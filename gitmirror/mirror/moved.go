package mirror

import (
	"context"
	"time"

	"k8s.io/apimachinery/pkg/types"

	"github.com/holdfast-gitops/holdfast/gitmirror/ledger"
	"github.com/holdfast-gitops/holdfast/gitmirror/target"
	"github.com/holdfast-gitops/holdfast/internal/writeback"
)

// Abandon is Remove for a target that its applier has left. It pushes nothing, and returns the waiting edits that no successor has got.
func (m *Mirror) Abandon(name types.NamespacedName) []ledger.Edit {
	r := m.running(name)
	if r == nil {
		return nil
	}
	r.own(func() {
		t := *r.target.Load()
		t.Left = true
		t.Suspended = true
		r.set(t.Target, t.repo)
	})
	r.drain()
	r.passOnEdits()
	lost := r.unpushed()
	m.Remove(name)

	// Until the branch worker has dropped the edits, a new target of this name would revive them, with the old folder.
	ctx, cancel := context.WithTimeout(m.ctx, handOver)
	defer cancel()
	_ = await(ctx, func() bool { // the worker drops them when its fetch ends
		_, known := r.branchState().Targets[name]
		return !known
	})
	return lost
}

// followMove passes on the edits that wait in this target, or in the targets that it succeeds.
func (r *running) followMove() {
	t := r.target.Load()
	if t.Left {
		r.passOnEdits()
		return
	}
	for _, old := range r.mirror.all() {
		if t.Succeeds(old.target.Load().Spec) {
			old.passOnEdits()
		}
	}
}

// passOnEdits gives each waiting edit to the successors that mirror its object. The branch worker keeps its copy, and pushes that
// only if the applier comes back.
func (r *running) passOnEdits() {
	r.passing.Lock()
	defer r.passing.Unlock()
	old, all := r.target.Load().Spec, r.mirror.all()
	for _, edit := range r.unpushed() {
		for _, successor := range all {
			t := successor.target.Load()
			if !t.Succeeds(old) || !t.Mirrors(edit.Intent) {
				continue
			}
			if t.Missed(old, edit, t.watchedSince(edit.Intent)) {
				successor.send(target.Inherited{Edit: edit})
			}
			r.send(target.PassedOn{Edit: edit})
		}
	}
}

func (r *running) unpushed() (edits []ledger.Edit) {
	r.own(func() {
		r.followBranch()
		edits = r.state.Unpushed()
	})
	return edits
}

// watchedSince returns when the target began to watch the object of an intent.
func (t *setup) watchedSince(in writeback.Intent) time.Time {
	for res, at := range t.subscribedAt {
		if res.Covers(in) {
			return at
		}
	}
	return time.Time{}
}
