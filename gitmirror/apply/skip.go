package apply

import "time"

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
