package mirror

import (
	"context"
	"reflect"
	"time"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/gitmirror/branch"
	"github.com/holdfast-gitops/holdfast/gitmirror/target"
)

// review reads the commits that a target's branch has gained or lost, and writes an Event for each object with dropped edits.
func (r *running) review(ctx context.Context) {
	m, name := r.mirror, r.name
	before, ok := r.newestTrail()
	snap := r.branchState()
	if !ok || !before.ReviewDue(snap.Tip, snap.Targets[name].Committed, time.Now()) {
		return
	}
	t := r.target.Load()
	if len(t.Resources) == 0 {
		return // a new GitTarget may run before its WatchRule, and old commits are read only once
	}
	reviewer := branch.Reviewer{Repository: t.repo, Renderer: m.planner(name).Renderer, History: m.history, Target: name, Settings: t.settings(), Mirrors: t.spec().MirrorsRendered}
	record, err := reviewer.Review(ctx, branch.Record{Tip: before.Reviewed, Committed: before.Committed, Changes: before.Changes}, snap.Tip, time.Now())
	if ctx.Err() != nil {
		return
	}
	if err != nil {
		r.own(func() { r.trail.ReviewFailed(time.Now()) })
		m.opts.Log.Error(err, "cannot read what the commits of the branch have changed", "target", name, "commit", snap.Tip)
		return
	}
	after := before
	after.Reviewed, after.Committed, after.Changes = record.Tip, record.Committed, record.Changes
	var dropped []v1alpha1.CommittedEdit
	r.own(func() { dropped = r.trail.TakeReview(after, time.Now()) })
	if !reflect.DeepEqual(after.EditTrail, before.EditTrail) {
		m.news.Add(news{target: name})
	}
	for _, event := range target.EditsDropped(dropped, t.Branch) {
		m.opts.Log.Info("edits dropped from the branch", "target", name, "object", event.Object.String())
		m.opts.Refused(ctx, name, event)
	}
}
