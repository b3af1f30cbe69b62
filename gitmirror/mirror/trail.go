package mirror

import (
	"cmp"
	"context"
	"reflect"
	"slices"
	"time"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/gitmirror/branch"
	"github.com/holdfast-gitops/holdfast/gitmirror/trail"
	"github.com/holdfast-gitops/holdfast/internal/render"
)

const (
	// sampleEvery is how often the edits that wait are listed.
	sampleEvery = time.Second
	// listFilesEvery is the least time between two lists of a target's files.
	listFilesEvery = 5 * time.Second
	// maxAppliedWalk is how many commits before an applied one are searched for edits.
	maxAppliedWalk = 1000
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

// newestTrail returns a copy of the trail. It reports false if the target has ended.
func (r *running) newestTrail() (copied trail.Trail, ok bool) {
	ok = r.own(func() {
		own := r.withUntraced(r.branchState())
		r.trail.Follow(own.Committed, own.WaitingCount)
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
	m, t := r.mirror, r.target.Load()
	now := listing{at: time.Now(), commit: r.branchState().Tip, settings: t.Reading.Settings, resources: t.Resources}
	view := branch.View{Repository: t.repo, Folder: cmp.Or(t.Reading.From, t.Folder), Reading: t.Reading, Closed: true}
	if now.commit == "" || slices.Equal(now.resources, before.resources) && reflect.DeepEqual(now.settings, before.settings) &&
		m.history.Same(view, before.commit, now.commit) {
		return false
	}
	rendered, err := branch.Render(t.repo, m.index.Renderer, now.commit, t.settings())
	if err != nil { // the condition Validated says why
		r.listed = listing{at: now.at}
		return false
	}
	r.reportHidden(view, before.commit, now.commit, rendered)
	files, count := filesOf(rendered, &t.Target)
	r.listed = now
	r.own(func() {
		changed = count != r.trail.FileCount || !slices.Equal(files, r.trail.Files)
		r.trail.Files, r.trail.FileCount = files, count
	})
	return changed
}

// filesOf returns the first objects that a target mirrors, and the number of all.
func filesOf(rendered *render.Snapshot, t *Target) (files []v1alpha1.ObjectFile, count int32) {
	for _, o := range rendered.Objects {
		if !t.mirrorsRendered(rendered, o) {
			continue
		}
		if count++; count <= v1alpha1.MaxFiles {
			files = append(files, v1alpha1.ObjectFile{Object: o.Reference(), File: o.File})
		}
	}
	return files, count
}

// mirrorsRendered reports whether the target mirrors an object of a snapshot.
func (t *Target) mirrorsRendered(rendered *render.Snapshot, o *render.Object) bool {
	return o.PassesThrough(rendered.Folder) && slices.ContainsFunc(t.Resources, func(res Resource) bool {
		return res.Group == o.Group && res.Kind == o.Kind && (res.Namespace == "" || o.Namespace == "" || res.Namespace == o.Namespace)
	})
}

// markApplied notes which committed edits are in the history of a newly applied commit.
func (r *running) markApplied() {
	before, ok := r.newestTrail()
	t := r.target.Load()
	if !ok || t.Applied == "" || t.Tried != "" || t.Applied == before.Applied {
		return
	}
	sought, found := before.Unapplied(), map[string]bool{}
	walked := 0
	err := t.repo.Walk(t.Applied, before.Applied, func(hash, _ string) bool {
		if walked++; sought[hash] {
			found[hash] = true
		}
		return len(found) < len(sought) && walked < maxAppliedWalk
	})
	if err != nil {
		return // the commit is not fetched yet, and the fetch is news
	}
	r.own(func() { r.trail.MarkApplied(t.Applied, found) })
}
