package round

import (
	"cmp"
	"time"
)

// extendForChains gives the open round the time to finish the chains that an earlier round has left unfinished. Without that, a chain
// whose runs take longer than the Bound would start over with each new commit, and its last member would never run.
//
// Each run of a dependency in such a chain may take the Bound longer than its last run, if that has succeeded. Example: base takes
// 40 seconds, and app waits for it. The first round ends after 30 seconds, and the second waits for base for up to 70. If base fails
// at a timeout of five minutes, each round still ends after 30 seconds, so that it does not delay the pushes of other teams.
func (l *Line) extendForChains(g graph) {
	if !l.isOpen() {
		return
	}
	for name, priority := range g.awaited {
		dependency := l.members[name]
		if priority > unfinished || dependency == nil || dependency.runningSince.IsZero() || dependency.Commit != g.Source.Commit {
			continue
		}
		if ends := dependency.runningSince.Add(dependency.lastRunTook + Bound); ends.After(l.ends) {
			l.ends = ends
		}
	}
}

// timeRun notes when the member's run begins, and at its end how long it has taken.
func (e *entry) timeRun(s Seen) {
	switch {
	case e.Phase == Starting, e.Phase == Running:
		e.runningSince = cmp.Or(e.runningSince, s.Now)
	case e.runningSince.IsZero():
	case s.Kustomizations[e.name].Ready:
		e.lastRunTook = s.Now.Sub(e.runningSince)
		e.runningSince = time.Time{}
	default:
		e.lastRunTook = 0
		e.runningSince = time.Time{}
	}
}
