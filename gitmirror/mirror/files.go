package mirror

import (
	"slices"
	"time"

	"github.com/holdfast-gitops/holdfast/gitmirror/target"
)

const (
	// sampleEvery is how often the edits that wait are listed.
	sampleEvery = time.Second
	// listFilesEvery is the least time between two lists of a target's files.
	listFilesEvery = 5 * time.Second
)

// listing is what a list of files was made from.
type listing struct {
	at     time.Time
	commit string
	target *setup // nil before the first list
}

// listFiles lists the files of a target again if they may have changed.
func (r *running) listFiles() {
	before := r.listing
	if time.Since(before.at) < listFilesEvery {
		return
	}
	t := r.target.Load()
	now := listing{at: time.Now(), commit: r.branchState().Head(), target: t}
	if now.commit == "" || now.commit == before.commit && t == before.target {
		return
	}
	commits := r.commits(t).OfFolder()
	if before.target != nil && readsAs(before.target, t) && commits.Same(before.commit, now.commit) {
		r.listing.commit, r.listing.target = now.commit, t
		return
	}
	rendered, err := commits.Render(now.commit)
	if err != nil { // the condition Validated says why
		r.listing = listing{at: now.at}
		return
	}
	hidden, err := commits.Hidden(before.commit, now.commit, rendered)
	if err != nil {
		r.mirror.opts.Log.Error(err, "cannot check for changes that an edit hides", "target", r.name, "commit", now.commit)
	}
	for _, note := range hidden {
		r.notify(r.ctx, []target.Notice{target.ChangeHidden(note)})
	}
	files, count := t.Files(rendered)
	r.listing = now
	r.own(func() {
		if count != r.listed.FileCount || !slices.Equal(files, r.listed.Files) {
			r.mirror.news.Add(news{target: r.name})
		}
		r.listed.Files, r.listed.FileCount = files, count
	})
}
