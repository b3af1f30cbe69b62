package mirror

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/holdfast-gitops/holdfast/gitmirror/audit/fact"
	"github.com/holdfast-gitops/holdfast/gitmirror/branch"
	"github.com/holdfast-gitops/holdfast/gitmirror/target"
	"github.com/holdfast-gitops/holdfast/internal/gitstore"
	"github.com/holdfast-gitops/holdfast/internal/object"
)

// compare runs a Search, and waits for the authors of what it finds. If the mirror stops before, the next start finds the edits again.
func (r *running) compare(t *setup, q target.Search) {
	found, err := r.find(t, q)
	r.send(target.Searched{Err: err})
	if err != nil {
		return
	}
	seen := time.Now()
	named := r.cluster.Authors.Await(r.waits, func(now time.Time) (next time.Time) {
		found = slices.DeleteFunc(found, func(f target.Found) bool {
			again := r.send(r.askAuthors(f, seen, now)).AskAgain
			if !again.IsZero() && (next.IsZero() || again.Before(next)) {
				next = again
			}
			return again.IsZero()
		})
		return next
	})
	if named {
		r.send(target.Compared{})
	}
}

// askAuthors returns what is known so far about the authors of found edits.
func (r *running) askAuthors(f target.Found, seen, now time.Time) target.Answered {
	if f.Object != nil {
		patches, until := r.cluster.Authors.Patches(f.Object.GetUID(), f.Written, seen, now)
		return target.Answered{Found: f, Seen: seen, Patches: patches, Until: until}
	}
	id := f.Intent.Object
	answer := r.cluster.Authors.Deleter(fact.Ref{Group: id.Group, Resource: f.Intent.Resource, Namespace: id.Namespace, Name: id.Name}, seen, now)
	return target.Answered{Found: f, Seen: seen, Deleter: answer.By, Until: answer.Until}
}

// find reads the commits that a Search compares, and returns the edits that it finds.
func (r *running) find(t *setup, q target.Search) ([]target.Found, error) {
	m, start, ids := r.mirror, time.Now(), slices.Collect(maps.Keys(q.Live.Objects))
	documents := func(commit string) (target.Documents, error) {
		docs, err := m.documents(t.repo, commit, t.settings(), ids)
		if errors.Is(err, gitstore.ErrPath) || errors.Is(err, gitstore.ErrTooLarge) {
			return nil, nil // no edit can be written to such a folder
		}
		return docs, err
	}
	since := t.Applied
	applied, err := documents(since)
	if _, gone := t.repo.Parent(since); err != nil && gone == nil {
		return nil, fmt.Errorf("read the applied commit, to look for edits from before the start: %w", err)
	}
	if err != nil {
		m.opts.Log.Info("the commit that was applied last cannot be read, for example after a force push; edits made since then are compared with the newest commit",
			"target", r.name, "commit", since, "cause", err.Error())
		since = q.Tip
	}
	tried := applied
	if t.Tried != "" && err == nil {
		if docs, err := documents(t.Tried); err == nil { // else a force push has taken the bad commit back
			tried = docs
		}
	}
	commit, errWalk := branch.Newest(t.repo, q.Tip, since)
	own, errOwn := documents(commit)
	newest, errTip := documents(q.Tip)
	if err := errors.Join(errWalk, errOwn, errTip); err != nil {
		return nil, fmt.Errorf("look for edits from before the start, which each apply waits for: %w", err)
	}
	found, notices := q.Edits(target.Commits{Applied: applied, Tried: tried, Own: own, Tip: newest}, r.snapshot.Load().Editors, start)
	r.notify(r.ctx, notices)
	return slices.Concat(found, r.findInReleases(t, q, start), r.findDeleted(t, q, commit)), nil
}

// findDeleted returns the deletions that a Search finds. commit is gitmirror's newest one.
func (r *running) findDeleted(t *setup, q target.Search, commit string) []target.Found {
	ids, err := r.mirror.objects(t.repo, commit, t.settings())
	own, errOwn := r.mirror.documents(t.repo, commit, t.settings(), ids)
	newest, errTip := r.mirror.documents(t.repo, q.Tip, t.settings(), ids)
	if err := errors.Join(err, errOwn, errTip); err != nil {
		return nil // find has read the same, so the folder cannot be edited
	}
	return q.Deletions(own, newest, func(id object.Identity) bool { return r.branch.worker.RestoredDeletion(r.name, id) })
}
