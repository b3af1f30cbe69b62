package target

import (
	"cmp"
	"slices"
	"time"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/gitmirror/ledger"
	"github.com/holdfast-gitops/holdfast/internal/object"
)

// recordChange gives a change to the ledger before its author is known. So an apply that resets an edit is noticed at once.
func (s *State) recordChange(e Changed) {
	c := e.Candidate
	if !c.Initial && !e.Resumed {
		s.Ledger.EndOverrides(c.Intent())
	}
	if s.Ledger.NoteChange(s.spec.idOfChange(c), c, s.spec.Triggered && !s.spec.Watches) {
		s.out.News = true
	}
	s.tellEndedResets()
	for _, r := range slices.Backward(s.Ledger.Of(c.Intent().Object)) {
		if c.Deployed() && s.tellUndoneInReview(r, c.Intent().Changes) {
			return
		}
	}
}

// oneRewindLasts is for how long the changes of all watches count as one restore, which gets one Event.
const oneRewindLasts = time.Minute

// noteRewind asks for a repair, because an object has gone back to an earlier state.
func (s *State) noteRewind(id object.Identity) {
	if s.now.Sub(s.rewoundAt) > oneRewindLasts {
		s.tell(clusterRewound(id))
	}
	s.rewoundAt, s.out.News = s.now, true
}

// fetchedWithin is how long after its apply a commit may still be missing from the store.
const fetchedWithin = 30 * time.Second

// AppliedIfFetched returns the applied commit, or "" while gitmirror may still fetch it. Until then the tip is out of date too,
// so reset fields cannot be judged. age is the time since the apply.
func AppliedIfFetched(git Git, applied, tip string, age time.Duration) string {
	if applied != "" && applied != tip && age < fetchedWithin && !git.Has(applied) {
		return ""
	}
	return applied
}

// ResetsJudged brings the answer to a ledger.ResetQuery: which commits have the edits that an apply has reset.
type ResetsJudged struct{ Query ledger.ResetQuery }

func (e ResetsJudged) fold(s *State) {
	overridden := s.Ledger.Overridden()
	s.out.Resets = s.Ledger.JudgeResets(e.Query, s.now)
	s.tellEndedResets()
	s.out.News = !slices.Equal(overridden, s.Ledger.Overridden()) || slices.ContainsFunc(s.out.Resets, func(u ledger.ResetField) bool { return u.New })
}

// Check asks what an apply has left of the edits that were taken back. The shell calls undo.Leftovers.
type Check struct {
	Before, Applied string
	Live            Live
	TakenBack       []ledger.Record
}

// checkApply asks for one Check after each apply. If the applier has fetched the commit first, that waits for gitmirror's fetch.
func (s *State) checkApply(w World) {
	applied := s.spec.Applied
	fetched := applied == s.checked || applied == w.Checkable
	if s.stopping || applied == "" || !fetched {
		return
	}
	takenBack := s.Ledger.DrainTakenBack(func(r *ledger.Record) bool {
		since := r.Since.Truncate(time.Second)
		if r.State != v1alpha1.EditNotMerged && r.Pushed() && applied == w.Branch.Tip { // the apply of a push may be quicker than its scan
			since = r.Commit.At.Time
		}
		return !s.spec.AppliedAt.Before(since) && !s.pullRequests.Has(r.Intent.Object.Reference())
	})
	if before := cmp.Or(s.checked, applied); before != applied || len(takenBack) > 0 {
		s.out.Check = &Check{Before: before, Applied: applied, Live: w.live(), TakenBack: takenBack}
	}
	s.checked = applied
}
