package apply

import (
	"time"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/internal/binding"
)

// listDelay is how long after a commit the untouched apps are listed. The apps that it touches go first. After five seconds, the
// holder would write of each untouched app that it is behind.
const listDelay = 2 * time.Second

// skipsByList reports whether the next request would only say that the tip has the files of the applied commit, and the list of skips
// in the GitProvider can stand for it.
//
// An app whose edits are in the commits gets its own request, and so does an app for which a run is due. A push that reverts an edit
// also leaves the same files, but it needs a run.
func (s Seen) skipsByList() bool {
	isUntouched := s.SameAs != "" && s.LiveSince == s.SameAs
	return s.MayBeListed && isUntouched && s.Due == "" && s.Protection == nil && s.needsNoRun()
}

// ListedWithin is how long a skip may take to arrive in the cache of its GitProvider. After that, the trigger gets a request of its own.
const ListedWithin = 3 * time.Second

// AwaitedSkip is a skip on its way into the list of a GitProvider. It is zero once the skip has arrived.
type AwaitedSkip struct {
	IsLost bool // it has not arrived in time, and no request has followed

	skip  v1alpha1.Skip
	until time.Time
}

// AwaitSkip returns the AwaitedSkip for a skip that is sent now.
func AwaitSkip(skip v1alpha1.Skip, now time.Time) AwaitedSkip {
	return AwaitedSkip{skip: skip, until: now.Add(ListedWithin)}
}

// Remaining returns how long the skip may still take, or 0.
func (a AwaitedSkip) Remaining(now time.Time) time.Duration { return max(a.until.Sub(now), 0) }

// Follow returns what is still awaited, and the skips that count for the trigger with a binding.SkipKey. listed are those that the
// GitProvider has. A skip that is on its way counts in their place, so that it is decided once.
func (a AwaitedSkip) Follow(key string, listed []v1alpha1.Skip, now time.Time) (AwaitedSkip, []v1alpha1.Skip) {
	sent, arrived := binding.SkippedRequest(key, []v1alpha1.Skip{a.skip}), binding.SkippedRequest(key, listed)
	switch {
	case sent == nil, arrived != nil && arrived.ID == sent.ID:
		return AwaitedSkip{}, listed
	case a.Remaining(now) > 0:
		return a, []v1alpha1.Skip{a.skip}
	}
	a.IsLost = true
	return a, listed
}
