package branch

import (
	"cmp"
	"errors"
	"slices"
	"time"

	"github.com/holdfast-gitops/holdfast/gitmirror/undo"
	"github.com/holdfast-gitops/holdfast/internal/git/store"
	"github.com/holdfast-gitops/holdfast/internal/render"
	"github.com/holdfast-gitops/holdfast/internal/writeback"
)

// kustomize can need many seconds for one folder, and the other targets of the branch must not wait for that. So a plan that takes
// longer than Options.Patience goes on in the background, and only the writes of its target wait. Its files are never committed,
// because the tip may move meanwhile. The write is planned again instead, which is quick: the folder is open then, and the Renderer
// remembers the builds.

// draft is the plan of one write.
type draft struct {
	plan      writeback.Result
	held      []writeback.Refusal // the deletions that need a confirmation
	deletions Deletions
	err       error // why the folder cannot be written
}

// drafting is a draft that another goroutine makes. A target has at most one.
type drafting struct {
	write string
	done  chan struct{}
	draft draft // valid once done is closed
}

// endsWithin reports whether the draft is ready within a time.
func (d *drafting) endsWithin(patience time.Duration) bool {
	select {
	case <-d.done:
		return true
	case <-time.After(patience):
		return false
	}
}

// hasEnded reports whether the draft is ready.
func (d *drafting) hasEnded() bool {
	select {
	case <-d.done:
		return true
	default:
		return false
	}
}

// draftInTime returns the result of makeDraft. If the branch is shared and that takes too long, the draft has errStillPlanning.
func (p *performer) draftInTime(w Write, shared bool, makeDraft func() draft) draft {
	if earlier := p.slow[w.Target]; earlier != nil {
		if !earlier.hasEnded() {
			return draft{err: errStillPlanning}
		}
		delete(p.slow, w.Target)
		switch {
		case earlier.write != w.ID:
		case errors.As(earlier.draft.err, new(interface{ Interrupted() })): // no such build is remembered, so it would be slow again
			return earlier.draft
		default:
			return makeDraft() // without a bound, so that each write gets its turn
		}
	}
	if !shared || p.patience == 0 {
		return makeDraft()
	}
	next := &drafting{write: w.ID, done: make(chan struct{})}
	go func() {
		defer close(next.done)
		next.draft = makeDraft()
	}()
	if next.endsWithin(p.patience) {
		return next.draft
	}
	p.slow[w.Target] = next
	return draft{err: errStillPlanning}
}

// draftOn plans a write on the commit parent, whose folder is now. It may run beside the effects for other targets.
func (p *performer) draftOn(parent string, w Write, now, since *store.Tree) draft {
	plan, err := p.plan(w, now, since, w.Intents)
	for _, base := range w.LaterBases {
		later := p.folderAt(base, w)
		if other, errOther := p.plan(w, now, later, w.Intents); errOther != nil || overtakenIn(other) > overtakenIn(plan) {
			plan, since, err = other, later, cmp.Or(err, errOther)
		}
	}
	if w.Undo != nil {
		plan, err = undo.Folder{Store: p.repo, Planner: p.planner(w.Target), Path: w.Folder, Reading: w.Reading}.Files(parent, *w.Undo)
	}
	rest, held, deletions := holdDeletions(w, plan.Removed)
	if len(held) > 0 {
		plan, err = p.plan(w, now, since, rest)
	}
	if err == nil && awaitsMove(w, now, plan) {
		err = errFolderGone
	}
	return draft{plan: plan, held: held, deletions: deletions, err: err}
}

var errFolderGone = errors.New("the branch no longer has it, so edits wait until Flux or Argo CD reads the folder to which it has moved")

// awaitsMove reports whether a plan refuses an edit while the applier's own folder has none of the files that it has applied. Example:
// bob renames the folder, and alice edits before Flux has read the new path. A refusal would be final.
func awaitsMove(w Write, now *store.Tree, plan writeback.Result) bool {
	refusesUpdate := slices.ContainsFunc(plan.Refused, func(r writeback.Refusal) bool { return len(r.Changes) > 0 })
	if !refusesUpdate || w.Reading.From != w.Folder {
		return false
	}
	files, err := now.Files()
	if err != nil || len(files) == 0 || w.Reading.History == nil {
		return err == nil && len(files) == 0
	}
	applied := w.Reading.History.LastApplied()
	if applied == nil || !applied.ReadsFrom(w.Folder) { // an Application with inline values reads no file
		return false
	}
	return !slices.ContainsFunc(files, func(f render.File) bool { return applied.Reads(f.Path) })
}
