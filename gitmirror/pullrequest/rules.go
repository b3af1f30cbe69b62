package pullrequest

import (
	"regexp"
	"time"
)

// pushRule is what the server has refused on a review branch.
type pushRule int

const (
	anyPush pushRule = iota
	noForcePushes
	noMergeCommits
)

// The words with which hosts refuse a push.
var (
	mergeQueue    = regexp.MustCompile(`(?i)added to a merge queue|queued for merging`)
	linearHistory = regexp.MustCompile(`(?i)merge commits|linear history`)
)

// Rejected says that the server has refused a push on the Head of a request, with this text. It reports whether the next Look finds
// another way, so that the rejection is no failure.
func (t *Tracker) Rejected(now time.Time, branch, text string) bool {
	r := t.review(branch)
	switch {
	case r == nil:
		return false
	case mergeQueue.MatchString(text):
		r.queuedAt, r.push = now, retry{}
	case r.plan.replaces:
		r.rule, r.plan = noForcePushes, plan{}
	case r.rule == anyPush && linearHistory.MatchString(text):
		r.rule, r.plan = noMergeCommits, plan{}
	default:
		return false
	}
	return true
}

// queued reports whether a merge queue has just refused a push. Only the next push shows that the request has left the queue.
func (r *review) queued(now time.Time) bool {
	return !r.queuedAt.IsZero() && now.Sub(r.queuedAt) < askEvery
}
