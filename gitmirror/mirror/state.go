package mirror

import (
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"

	"github.com/holdfast-gitops/holdfast/gitmirror/branch"
	"github.com/holdfast-gitops/holdfast/gitmirror/target"
)

// State returns the state of a target, and false if it is not mirrored.
func (m *Mirror) State(name types.NamespacedName) (s State, ok bool) {
	m.mu.RLock() // until the answer, or a target that Set replaces would seem not to be mirrored
	defer m.mu.RUnlock()
	r := m.targets[name]
	ok = r != nil && r.own(func() { s = r.report() })
	return s, ok
}

// report returns the State. Only the owner calls it, so a change on its way is in hand, or the branch worker has it.
func (r *running) report() State {
	snap, inHand := r.branchState(), r.state.Snapshot().InHand
	own, world := r.followBranch(snap), r.world(snap)
	core := r.state.Report(time.Now(), world)
	s := State{
		Streams: world.Streams, Unserved: world.Unserved, Blind: core.Blind, PushErr: core.PushErr, FetchErr: core.FetchErr, PathErr: core.PathErr,
		Refused: core.Refused, RefusedObjects: core.RefusedObjects, Withheld: core.Withheld, LeftOut: core.LeftOut, Overridden: core.Overridden,
		Pending: own.Pending, Suspended: own.Suspended, Pushed: own.Pushed, Unpushed: own.Unpushed, Trail: r.trail.EditTrail,
		Tip: snap.Tip, Busy: own.Busy || inHand, EditedAt: own.EditedAt, MovedAt: snap.MovedAt, ForeignMoves: snap.ForeignMoves,
		Proposal: snap.Proposal, Tracing: core.Tracing, ChartErr: core.ChartErr,
	}
	if !inHand {
		s.StuckSince, s.Stuck = own.StuckSince, own.Stuck
	}
	return s
}

// world returns what is around the target. For a step, the owner must call it, so that the watches are those of the core.
func (r *running) world(snap branch.Snapshot) target.World {
	t := r.target.Load()
	w := target.World{Branch: r.branchOf(snap), Unreachable: r.cluster.Err() != nil, Live: t.live}
	for _, res := range t.Resources {
		status := t.subs[res.Watched()].Status()
		stream := Stream{Resource: res.GroupResource().String(), Synced: status.Running()}
		if status.Err != nil {
			stream.Err, stream.Denied = status.Err.Error(), apierrors.IsForbidden(status.Err)
			w.Unserved = w.Unserved || apierrors.IsNotFound(status.Err)
		}
		w.Streams = append(w.Streams, stream)
	}
	return w
}

// live yields the watched objects, each with its resource.
func (t *setup) live(yield func(Resource, *unstructured.Unstructured) bool) {
	for res, sub := range t.subs {
		for _, obj := range sub.Objects() {
			if !yield(res, obj) {
				return
			}
		}
	}
}

// branchOf returns the target's part of a snapshot.
func (r *running) branchOf(snap branch.Snapshot) target.Branch {
	b := snap.Of(r.name)
	b.Refused = r.refusals.WithoutDeployed(b.Refused)
	if err := r.branch.journalErr.Load(); err != nil {
		b.JournalErr = *err
	}
	return b
}
