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
func (m *Mirror) State(name types.NamespacedName) (s target.Report, ok bool) {
	var ended *running
	for r := m.running(name); r != nil && r != ended; r = m.running(name) { // Set may replace a target while it is asked
		if r.own(func() { s = r.report() }) {
			return s, true
		}
		ended = r
	}
	return s, false
}

// report returns the state. Only the owner calls it, so a change on its way is in hand, or the branch worker has it.
func (r *running) report() target.Report {
	world := r.world(r.followBranch())
	s := r.state.Report(time.Now(), world)
	s.Trail.Existing = r.state.Existing(world)
	s.Delays = s.Delays && !r.inspection.replaces.Load()
	if !s.StuckSince.IsZero() {
		s.Stuck = append(s.Stuck, r.state.AheadOfGit()...)
	}
	s.Trail.Changes, s.Trail.FileTable, s.Trail.FileCount = r.listed.Changes, r.listed.FileTable, r.listed.FileCount
	if list := r.inspection.list.Load(); list != nil {
		s.Uneditable = &list.Status
	}
	return guarded(s, r.guard())
}

// followBranch gives the reports of the branch worker to the ledger, and returns the snapshot after them. Only the owner calls it.
func (r *running) followBranch() branch.Snapshot {
	snap, outcomes := r.branch.worker.Take(r.name)
	r.unannounced = append(r.unannounced, r.state.NewCommits(outcomes)...)
	r.step(target.BranchReported{Branch: r.branchOf(snap), Outcomes: outcomes})
	return snap
}

// showProposal shows the core the pull request of a snapshot, and returns its Events. Only the owner calls it.
func (r *running) showProposal(snap branch.Snapshot) []target.Notice {
	if snap.Proposal == nil {
		return nil
	}
	return r.step(target.PullRequests{State: *snap.Proposal}).Notices
}

// world returns what is around the target. For a step, the owner must call it, so that the watches are those of the core.
func (r *running) world(snap branch.Snapshot) target.World {
	t := r.target.Load()
	w := target.World{Branch: r.branchOf(snap), Unreachable: r.cluster.Err() != nil, Live: t.live}
	for _, res := range t.Resources {
		status := t.subs[res.Watched()].Status()
		stream := target.Stream{Resource: res.GroupResource().String(), Synced: status.Running()}
		if status.Err != nil {
			stream.Err, stream.Denied = status.Err.Error(), apierrors.IsForbidden(status.Err)
			w.Unserved = w.Unserved || apierrors.IsNotFound(status.Err)
		}
		w.Streams = append(w.Streams, stream)
	}
	return w
}

// live yields the watched objects that the target sees, each with its resource.
func (t *setup) live(yield func(target.Resource, *unstructured.Unstructured) bool) {
	for res, sub := range t.subs {
		for _, obj := range sub.Objects() {
			if t.Sees(res, obj) && !yield(res, obj) {
				return
			}
		}
	}
}

// branchOf returns the target's part of a snapshot.
func (r *running) branchOf(snap branch.Snapshot) target.Branch {
	b := snap.Of(r.name)
	b.Name = r.branch.key.branch
	if err := r.branch.journalErr.Load(); err != nil {
		b.JournalErr = *err
	}
	return b
}

// HasEdits reports whether edits of a target are on their way to Git, also if the target was removed.
func (m *Mirror) HasEdits(name types.NamespacedName) bool {
	m.mu.RLock()
	defer m.mu.RUnlock()
	if r := m.targets[name]; r != nil && r.snapshot.Load().InFlight {
		return true
	}
	for _, b := range m.branches {
		if b.worker.Snapshot().Targets[name].Busy {
			return true
		}
	}
	return false
}
