package target

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/gitmirror/ledger"
	"github.com/holdfast-gitops/holdfast/internal/capture"
	"github.com/holdfast-gitops/holdfast/internal/keep"
	"github.com/holdfast-gitops/holdfast/internal/object"
)

// recordChange gives a change to the ledger before its author is known. So an apply that resets an edit is noticed at once.
func (s *State) recordChange(e Changed) {
	c := e.Candidate
	if !c.Initial && !e.Resumed {
		s.Ledger.EndOverrides(c.Intent())
	}
	s.noteYield(e)
	if s.spec.HandsOver && !c.Initial && s.Ledger.FollowLiveFields(c) {
		s.out.News = true
	}
	if s.Ledger.NoteChange(s.spec.idOfChange(c), c, s.spec.Triggered && !s.spec.Watches) {
		s.out.News = true
	}
	s.tellEndedResets()
	s.tellIfTemporaryIsUndone(e)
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
type ResetsJudged struct {
	Query ledger.ResetQuery
	World World // needs only Live
}

func (e ResetsJudged) fold(s *State) {
	overridden := s.Ledger.Overridden()
	live := e.World.Lookup()
	s.Ledger.EndResetsOfDeletions(func(id object.Identity) bool { return HasLeft(live(id), s.spec.Applier) })
	s.out.Resets = s.Ledger.JudgeResets(e.Query, s.now)
	s.tellEndedResets()
	s.out.News = !slices.Equal(overridden, s.Ledger.Overridden()) || slices.ContainsFunc(s.out.Resets, func(u ledger.ResetField) bool { return u.New })
}

// HasLeft reports whether a live object is no longer the concern of an applier, so that no user needs to delete it: another app has it,
// or it only waits for a finalizer, as a claim does while a pod uses it. It reports false for nil.
func HasLeft(live *unstructured.Unstructured, applier v1alpha1.ApplierReference) bool {
	if live == nil {
		return false
	}
	return live.GetDeletionTimestamp() != nil || capture.BelongsElsewhere(live, applier)
}

// Check asks what an apply has left of the edits that were taken back. The shell calls undo.Leftovers.
type Check struct {
	Before, Applied string
	Applier         v1alpha1.ApplierReference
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
	lookup := w.Lookup()
	for _, r := range takenBack {
		if field := leftByClientSideUpgrade(r, lookup(r.Intent.Object)); field != nil {
			s.tell(notice(r.Intent.Object, v1alpha1.ReasonFieldLeft, "the edit of %s (%s) was taken back in Git, and stays live, because "+
				"a client-side upgrade of Helm does not reset a custom resource. Set the old value with kubectl", r.Intent.Object, field))
		}
	}
	if before := cmp.Or(s.checked, applied); before != applied || len(takenBack) > 0 {
		live := w.live()
		maps.DeleteFunc(live.Objects, func(_ object.Identity, obj *unstructured.Unstructured) bool { return s.leavesSkipMarkToHolder(obj) })
		s.out.Check = &Check{Before: before, Applied: applied, Applier: s.spec.Applier, Live: live, TakenBack: takenBack}
	}
	s.checked = applied
}

// leftByClientSideUpgrade returns the first field of a taken-back edit that no upgrade resets, or nil. For a custom resource, a
// client-side upgrade writes only what differs between two revisions, and no revision has had the edit. live may be nil.
func leftByClientSideUpgrade(r ledger.Record, live *unstructured.Unstructured) object.Path {
	wasOnlyLive := r.Commit.Helm.OfHelmRelease() && r.Commit.AppliedWith == "" && r.State != v1alpha1.EditUndone
	if live == nil || !wasOnlyLive || !keep.IsCustom(live.Object) || !capture.PatchedByHelm(live) {
		return nil
	}
	for _, c := range r.Intent.Changes {
		if c.Old != nil && c.In(live.Object) { // the holder removes an added field
			return c.Path
		}
	}
	return nil
}
