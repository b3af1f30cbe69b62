package mirror

import (
	"context"
	"reflect"
	"slices"
	"time"

	"github.com/holdfast-gitops/holdfast/gitmirror/branch"
	"github.com/holdfast-gitops/holdfast/gitmirror/target"
	"github.com/holdfast-gitops/holdfast/gitmirror/trail"
	"github.com/holdfast-gitops/holdfast/internal/render"
)

const (
	// sampleEvery is how often the edits that wait are listed.
	sampleEvery = time.Second
	// listFilesEvery is the least time between two lists of a target's files.
	listFilesEvery = 5 * time.Second
)

// listing is what a list of files was made from.
type listing struct {
	at        time.Time
	commit    string
	settings  render.Settings
	resources []Resource
}

// sample calls f for each target, one at a time, again and again until ctx is done.
func (m *Mirror) sample(ctx context.Context, f func(*running)) {
	tick := time.NewTicker(sampleEvery)
	defer tick.Stop()
	for {
		select {
		case <-ctx.Done():
			return
		case <-tick.C:
		}
		for _, r := range m.all() {
			if ctx.Err() == nil {
				f(r)
			}
		}
	}
}

// sampleTrail updates the waiting edits and the files of a target.
func (r *running) sampleTrail() {
	waiting := false
	r.own(func() {
		own := r.withUntraced(r.branchState())
		waiting = r.trail.Sample(own.Waiting, own.WaitingCount)
	})
	if r.listFiles() || waiting {
		r.mirror.news.Add(news{target: r.name})
	}
}

// followBranch brings the trail up to date with a snapshot, and returns the target's part of that. Only the owner calls it.
func (r *running) followBranch(snap branch.Snapshot) branch.TargetState {
	own := r.withUntraced(snap)
	r.trail.Follow(own.Committed, own.WaitingCount)
	r.trail.FollowProposal(snap.Proposal, snap.Outdated)
	return own
}

// showProposal shows the core the pull request of the newest snapshot, and returns its Events. Only the owner calls it.
func (r *running) showProposal(snap branch.Snapshot) []target.Notice {
	if snap.Proposal == nil {
		return nil
	}
	r.followBranch(snap)
	return r.step(target.Proposed{State: *snap.Proposal, Edits: r.trail.Committed}).Notices
}

// newestTrail returns a copy of the trail. It reports false if the target has ended.
func (r *running) newestTrail() (copied trail.Trail, ok bool) {
	ok = r.own(func() {
		r.followBranch(r.branchState())
		copied = r.trail
	})
	return copied, ok
}

// listFiles lists the files of a target again if they may have changed, and reports whether they have.
func (r *running) listFiles() (changed bool) {
	before := r.listed
	if time.Since(before.at) < listFilesEvery {
		return false
	}
	t := r.target.Load()
	now := listing{at: time.Now(), commit: r.branchState().Head(), settings: t.Reading.Settings, resources: t.Resources}
	commits := r.commits(t)
	commits.View = t.folderView()
	if now.commit == "" || slices.Equal(now.resources, before.resources) && reflect.DeepEqual(now.settings, before.settings) &&
		commits.Same(before.commit, now.commit) {
		return false
	}
	rendered, err := commits.Render(now.commit)
	if err != nil { // the condition Validated says why
		r.listed = listing{at: now.at}
		return false
	}
	hidden, err := commits.Hidden(before.commit, now.commit, rendered)
	if err != nil {
		r.mirror.opts.Log.Error(err, "cannot check for changes that an edit hides", "target", r.name, "commit", now.commit)
	}
	for _, note := range hidden {
		r.mirror.opts.Refused(r.ctx, r.name, target.ChangeHidden(note))
	}
	files, count := trail.Files(rendered, t.spec().MirrorsRendered)
	r.listed = now
	r.own(func() {
		changed = count != r.trail.FileCount || !slices.Equal(files, r.trail.Files)
		r.trail.Files, r.trail.FileCount = files, count
	})
	return changed
}

// markApplied notes which committed edits are in the history of a newly applied commit.
func (r *running) markApplied() {
	before, ok := r.newestTrail()
	t := r.target.Load()
	if !ok || t.Tried != "" {
		return
	}
	if found, isNew := before.FindApplied(t.Applied, t.repo.Walk); isNew {
		r.own(func() { r.trail.MarkApplied(t.Applied, found) })
	}
}
