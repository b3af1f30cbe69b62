package pullrequest

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/internal/status"
)

// state returns what is known now.
func (l *look) state() State {
	s := State{
		Tip: l.tip, Head: l.combined.head, Number: l.number, Next: l.nextBranch(), Unproven: slices.Sorted(maps.Keys(l.unproven)),
		Ended: l.ended, EndedAt: l.endedAt, Arrivals: l.arrivals,
	}
	for _, r := range l.reviews {
		open := Request{
			PullRequest: withObjects(r.status, r.objects), Edited: r.objects,
			Commits:  slices.DeleteFunc(slices.Clone(r.withDropped(r.seen.commits)), isStandIn),
			Personal: r.personal(), Approved: r.call.approved,
			Head: r.plan.head, Remote: r.seen.remote, Conflict: r.plan.conflict, Queued: r.queued(l.now),
		}
		open.Message = status.Message("%s", l.advice(r))
		if err := cmp.Or(r.push.err, r.call.err); err != nil {
			open.Failure = err.Error()
		}
		s.Open = append(s.Open, open)
		sooner := s.Again.IsZero() || r.call.at.Before(s.Again)
		if sooner && r.call.at.After(l.now) {
			s.Again = r.call.at
		}
	}
	return s
}

// advice returns what a person must do or know, or "".
func (l *look) advice(r *review) string {
	base := l.origin.Base
	posing := slices.IndexFunc(r.seen.commits, func(c Commit) bool { return c.Personal && c.Write != "" })
	switch {
	case r.call.request.State == v1alpha1.ReviewMerged && r.push.err == nil:
		return fmt.Sprintf("it is merged, but %s lacks the merge; if that lasts for %.0f minutes, its edits are taken back", base, mergedWithin.Minutes())
	case !r.status.ClosedAt.IsZero():
		return fmt.Sprintf("it is closed; reopen it before %s to keep its edits, or delete its branch to take them back now",
			r.status.ClosedAt.Add(l.grace()).UTC().Format("15:04:05 MST"))
	case len(r.objects) == 0 && personal(r.seen.commits):
		return "it has a commit of a person, so merge or close it yourself"
	case r.plan.conflict != nil:
		return r.plan.conflict.Error()
	case !r.queuedAt.IsZero():
		return "it is in a merge queue; later edits stay live, and get a new request after the merge"
	case posing >= 0:
		return fmt.Sprintf("commit %.10s looks like a live edit, but gitmirror has not made it; review it as a person's commit", r.seen.commits[posing].Hash)
	case r.call.noAPI != nil:
		return fmt.Sprintf("open a pull request from that branch into %s, or delete it to take the edits back (%v)", base, r.call.noAPI)
	}
	return r.call.warning
}
