package mirror

import (
	"slices"
	"time"

	"github.com/holdfast-gitops/holdfast/gitmirror/branch/history"
	"github.com/holdfast-gitops/holdfast/gitmirror/target"
	"github.com/holdfast-gitops/holdfast/internal/render"
	"github.com/holdfast-gitops/holdfast/internal/writeback"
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
	tip    string // of the branch; commit also has the edits in review
	target *setup // nil before the first list
}

// listFiles lists the files of a target again if they may have changed.
func (r *running) listFiles() {
	before := r.listing
	if time.Since(before.at) < listFilesEvery {
		return
	}
	t := r.target.Load()
	snap := r.branchState()
	now := listing{at: time.Now(), commit: snap.Head(), tip: snap.Tip, target: t}
	if now.commit == "" || now.commit == before.commit && t == before.target {
		return
	}
	commits := r.commits(t).OfFolder()
	if before.target != nil && readsAs(before.target, t) && commits.Same(before.commit, now.commit) {
		r.listing.commit, r.listing.tip, r.listing.target = now.commit, now.tip, t
		return
	}
	rendered, err := commits.Render(now.commit)
	if err != nil { // the condition Validated says why
		r.listing = listing{at: now.at}
		return
	}
	hidden, err := hiddenChanges(commits, before, now, rendered)
	if err != nil {
		r.mirror.opts.Log.Error(err, "cannot check for changes that an edit hides", "target", r.name, "commit", now.commit)
	}
	r.notify(r.ctx, hidden)
	files, count := t.Files(rendered)
	r.listing = now
	r.own(func() {
		if count != r.listed.FileCount || files != r.listed.FileTable {
			r.mirror.news.Add(news{target: r.name})
		}
		r.listed.FileTable, r.listed.FileCount = files, count
	})
}

// hiddenChanges returns a Notice for each push since the last listing that the line of a live edit overrides. A line that only a pull
// request has will do so after its merge.
func hiddenChanges(commits history.Reader, before, now listing, rendered *render.Snapshot) (notices []target.Notice, _ error) {
	hidden, err := commits.Hidden(before.commit, now.commit, rendered)
	onBranch := hidden
	if err == nil && len(hidden) > 0 && now.commit != now.tip {
		if rendered, err = commits.Render(now.tip); err == nil {
			onBranch, err = commits.Hidden(before.tip, now.tip, rendered)
		}
	}
	for _, note := range hidden {
		if slices.ContainsFunc(onBranch, func(other writeback.Note) bool { return other.Object == note.Object && other.Field == note.Field }) {
			notices = append(notices, target.ChangeHidden(note))
		} else {
			notices = append(notices, target.ChangeHiddenByMerge(note))
		}
	}
	return notices, err
}
