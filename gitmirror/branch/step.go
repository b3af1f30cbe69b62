package branch

import (
	"errors"
	"maps"
	"reflect"
	"slices"
	"time"

	"github.com/holdfast-gitops/holdfast/internal/writeback"
)

const (
	firstBackoff = time.Second
	maxBackoff   = time.Minute
	// folderRetry is when to try a folder again that could not be written, if the tip does not move before.
	folderRetry = time.Minute
	// maxMovedInRow is how many pushes in a row may find the branch moved; one more counts as a failure.
	maxMovedInRow = 3
	// maxBatch bounds the writes of one push.
	maxBatch = 50
	// initialIdle and initialMax limit the commit window of the objects that existed before the start. They come all at once.
	initialIdle = time.Second
	initialMax  = time.Minute
)

// ErrBranchGone says that the repository is empty now, although the branch had commits. If only the branch is missing, Err is
// store.ErrBranchNotFound. Nothing is pushed until the branch is back: a new history with only our files would read as if all
// others had been deleted.
var ErrBranchGone = errors.New("the branch is gone from the repository; put it back to what it was")

// errKeepsMoving says that others push faster than we do.
var errKeepsMoving = errors.New("others push faster than this; trying again more slowly")

// Step folds one event into s and returns at most one effect. It consumes s.
func Step(s State, e Event) (State, []Effect) {
	now := e.at()
	e = s.ignoreStale(e)
	switch e := e.(type) {
	case Edited:
		s = s.edited(e)
	case Unparked:
		s.unpark(e.ID)
	case Explained:
		s = s.explained(e)
	case Yielded:
		for _, id := range e.Edits {
			s.yielded[id] = e.Reason
		}
	case Recalled:
		s.recall(now, e.Target)
	case Restored:
		s = s.restored(e)
	case SaveAsked:
		s = s.saveAsked(e)
	case SaveForgotten:
		if v := s.saves[e.ID]; v != nil {
			v.forgotten = true
		}
	case Ticked:
		s = s.closeWindows(now, nil)
	case TargetSet:
		s = s.targetSet(e)
	case TargetRemoved:
		s = s.targetRemoved(e)
	case Repointed:
		s = s.repointed()
	case PushWanted:
		s.pushWanted = true
		s = s.closeWindows(now, func(commitWindow) bool { return true })
	case Noticed:
		s = s.noticed(e)
	case Stopped:
		s.stopping = true
		s = s.closeWindows(now, func(commitWindow) bool { return true })
		maps.DeleteFunc(s.saves, func(_ string, v *saving) bool { return v.waits() }) // the next start asks for them again
	case Synced:
		s = s.synced(e)
	case Committed:
		if s.doing == rehearsing {
			s = s.rehearsed(e)
			break
		}
		s = s.committed(e)
		if len(s.sent) > 0 {
			s.doing, s.newestAtStart = pushing, s.newest
			return s, []Effect{s.push()}
		}
	case Pushed:
		s = s.pushed(e)
	}
	return s.next(now)
}

// next returns the effect that is due, if none is running. A sync comes before a commit.
func (s State) next(now time.Time) (State, []Effect) {
	if s.doing == idle {
		s = s.refuseYielded(now)
	}
	s = s.forgetRemoved().expireSaves(now)
	s.takeSaves()
	if s.dormant() {
		return s, nil
	}
	s.pushWanted = s.pushWanted && len(s.writes) > 0
	backsOff := s.failures > 0 && now.Before(s.retryAt)
	if s.doing == idle && backsOff && s.pollsMeanwhile() && !now.Before(s.nextPoll) {
		return s.beginSync(now) // syncDue stays, because the next try begins with a sync of its own
	}
	if s.doing != idle {
		return s, nil
	}
	if backsOff {
		return s.rehearse(now)
	}
	s = s.splitByRequest()
	var batch []Write
	if s.batchAt = s.pacedUntil(now); s.batchAt.IsZero() {
		batch, s.batchAt = s.batch(now)
	}
	if s.syncDue || s.lookDue(batch) || !s.tipKnown && (len(batch) > 0 || !s.stopping) || !s.stopping && !now.Before(s.nextPoll) {
		s.syncDue = false
		return s.beginSync(now)
	}
	if len(batch) > 0 {
		s.doing = committing
		commit := s.commit(batch)
		commit.Shared = len(s.targets) > 1
		return s, []Effect{commit}
	}
	return s.rehearse(now)
}

// pollsMeanwhile reports whether the branch is polled until the next try. It is if only pushes fail, so that a hot-fix is seen.
func (s State) pollsMeanwhile() bool { return s.failed == pushing && !s.stopping }

func (s State) beginSync(now time.Time) (State, []Effect) {
	s.doing, s.newestAtStart = syncing, s.newest
	sync := s.sync(now)
	s.syncedAt, s.news = now, false
	return s, []Effect{sync}
}

// sync returns the next Sync. It asks for every write in doubt, however often the write was planned since.
func (s State) sync(now time.Time) Sync {
	out := Sync{Since: s.doubtBase, Judged: s.judged, Look: s.look()}
	for _, t := range s.targets {
		out.Parent = max(out.Parent, t.settings.Parent)
	}
	for _, w := range s.writes {
		if !w.inDoubt {
			continue
		}
		doubt := Doubt{Write: w.ID, Commit: w.commit}
		if w.restored && w.commit == "" {
			doubt.Unplanned = new(s.toPlan(now, w))
		}
		out.Doubts = append(out.Doubts, doubt)
	}
	for _, v := range s.saves {
		if !v.searched {
			v.sought, out.Since, out.Doubts = true, "", append(out.Doubts, Doubt{Write: v.ID})
		}
	}
	return out
}

// batch returns the writes to plan now, in order. If there are none, next is when to look again, or zero if only an event changes
// that. Writes that were in a rejected push come after all others, one author at a time.
func (s State) batch(now time.Time) (out []Write, next time.Time) {
	for _, turn := range []standing{unsuspected, suspected, rejected} {
		if out, next = s.batchOf(now, turn); len(out) > 0 {
			break
		}
	}
	return out, next
}

// batchOf returns the batch of the writes with one standing. All writes of a target that is suspended or cannot be planned wait.
// A write also waits behind an earlier one that waits and edits the same fields, or the older value would win.
func (s State) batchOf(now time.Time, turn standing) (out []Write, next time.Time) {
	waiting := map[targetObject][]writeback.Intent{}
	for _, w := range s.writes {
		t, r, standing := s.targets[w.Target], s.rejections[w.Author], s.standingOf(w)
		until := t.planningUntil
		if t.err != nil {
			until = later(until, t.retryAt)
		}
		if r != nil && standing != unsuspected {
			until = later(until, r.retryAt)
		}
		waits := now.Before(until)
		if waits && (next.IsZero() || until.Before(next)) {
			next = until
		}
		waits = waits || t.settings.Suspended || standing != turn || s.requestOf(w).Blocked()
		waits = waits || standing == rejected && !s.isRetriedNext(now, w)
		for _, in := range w.Intents {
			waits = waits || slices.ContainsFunc(waiting[targetObject{w.Target, in.Object}], in.Touches)
		}
		if waits {
			for _, in := range w.Intents {
				of := targetObject{w.Target, in.Object}
				waiting[of] = append(waiting[of], in)
			}
			continue
		}
		if (s.oneAuthor || turn != unsuspected) && len(out) > 0 && out[0].Author != w.Author {
			break
		}
		if len(out) > 0 && !s.sharesPush(out[0], w) {
			break
		}
		out = append(out, s.toPlan(now, w))
		if len(out) == s.batchSize() || turn == suspected && len(out) >= w.pushLimit {
			break
		}
	}
	return out, next
}

// toPlan returns a write with the settings that its target has now.
func (s State) toPlan(now time.Time, w *pending) Write {
	t, write := s.targets[w.Target], w.Write
	write.Base, write.Style, write.Reading, write.Recent = w.base.commit, t.settings.Style, t.settings.Reading, t.recentDeletions(now)
	write.Parent = t.settings.Parent
	for _, e := range w.edits {
		write.Edits, write.Reasons = append(write.Edits, e.ID), append(write.Reasons, e.Reason)
		isUnordered := e.Resumed || e.KnownTip != ""
		if isUnordered && write.Resumed == nil {
			write.Resumed = &Resumed{KnownTip: e.KnownTip, Made: e.At, Tip: s.tip}
		}
	}
	if s.proposing != nil {
		write = s.proposed(write, s.requestOf(w))
	}
	if w.unsaid != "" {
		write.Message, write.Reasons, write.Empty = "", nil, false
	}
	return write
}

func (s State) targetSet(e TargetSet) State {
	t, ok := s.targets[e.Target]
	if !ok {
		t = &target{}
		s.targets[e.Target] = t
	}
	switch {
	case !e.Settings.Suspended:
		t.suspendedSince = time.Time{}
	case !t.settings.Suspended:
		t.suspendedSince = e.Now
	}
	if !reflect.DeepEqual(t.settings.Style, e.Settings.Style) { // the server may accept the commits now
		clear(s.rejections)
		s.retryAt = time.Time{}
	}
	s.syncDue = s.syncDue || !reflect.DeepEqual(t.settings.Proposal, e.Settings.Proposal) // the text of a request may change
	t.settings, t.removed = e.Settings, false
	return s.closeWindows(e.Now, nil)
}

func (s State) targetRemoved(e TargetRemoved) State {
	t, ok := s.targets[e.Target]
	if !ok {
		return s
	}
	t.removed = true
	return s.closeWindows(e.Now, func(w commitWindow) bool { return w.target == e.Target })
}

// forgetRemoved drops the removed targets that have no writes left. It also drops those that are suspended or cannot be planned, with
// their writes.
func (s State) forgetRemoved() State {
	for name, t := range s.targets {
		if !t.removed || s.doing != idle || s.err == nil && s.lookDue(nil) {
			continue
		}
		stuck := t.err != nil || t.settings.Suspended
		s = s.settle(func(w *pending) bool { return w.Target == name && (stuck || s.requestOf(w).Blocked()) })
		if !slices.ContainsFunc(s.writes, func(w *pending) bool { return w.Target == name }) {
			delete(s.targets, name)
			s.parked = slices.DeleteFunc(slices.Clone(s.parked), func(e windowEdit) bool { return e.Target == name })
		}
	}
	return s
}

// repointed forgets all that was known of the repository. The writes stay, and those in doubt stay in doubt, because the new address
// may lead to the same history.
func (s State) repointed() State {
	s.stale = s.doing != idle
	s.tip, s.tipKnown, s.tipOurs, s.doubtBase, s.movedInRow = "", false, false, "", 0
	s.err, s.errSince, s.failed, s.failures, s.retryAt = nil, time.Time{}, idle, 0, time.Time{}
	for _, t := range s.targets {
		t.retryAt = time.Time{}
	}
	clear(s.rejections)
	s.oneAuthor = false
	return s
}

// ignoreStale returns e. If e answers an effect that began before Repointed, it returns a Ticked instead.
func (s *State) ignoreStale(e Event) Event {
	switch e.(type) {
	case Synced, Committed, Pushed:
		if s.stale {
			s.stale, s.doing = false, idle
			return Ticked{Now: e.at()}
		}
	}
	return e
}

func later(a, b time.Time) time.Time {
	if b.After(a) {
		return b
	}
	return a
}
