package round

import (
	"cmp"
	"maps"
	"slices"
	"time"
)

// paceOfHundred is the Pace for each hundred members.
const paceOfHundred = 25 * time.Millisecond

// Line is the members of one source, and their round. The zero Line is empty. It is not safe for concurrent use.
type Line struct {
	members map[string]*entry
	arrived int // how many requests have joined

	began      time.Time // of the open round; zero between rounds
	ends       time.Time // when the open round ends at the latest; a chain can put that off
	started    int       // how many members the open round has admitted
	paused     time.Time // since when the next round waits for the source; zero if it does not
	hasFetched bool      // a fetch was asked for since the last round began
	expired    string    // the commit of the last round that reached the Bound

	mark    string    // of the newest freeze that this Line asked for
	found   string    // the mark of another Line's freeze
	foundAt time.Time // when that was first seen
}

// entry is a member with its place in the Line.
type entry struct {
	Member
	name       string
	number     int       // of its request, in the order of arrival
	since      time.Time // when its request joined
	fetch      string    // the token of a fetch that began after that
	fetched    bool      // as in Turn
	passedOver bool      // a round that could have run it has ended
	admitted   time.Time // when it got the permit Start; zero if it has none, or has started
	prefetched string    // its newest Prefetch that was served
	noticed    int64     // its newest NoticedAt that was served
	turn       Turn

	runningSince time.Time     // since when its operation is known; zero if it has none
	lastRunTook  time.Duration // 0 if that run has failed, or was not seen
}

// isStarting reports whether the member is about to read the source.
func (e *entry) isStarting() bool { return !e.admitted.IsZero() }

// needsFetch reports whether this holder must fetch for the member.
func (e *entry) needsFetch() bool {
	return (e.Phase == Waiting || e.Phase == Leaving) && !e.fetched && !e.Elsewhere
}

// wantsPrefetch reports whether the member knows of a push that no fetch has looked for. commit is what the source has.
func (e *entry) wantsPrefetch(commit string) bool {
	pushed := e.Prefetch != "" && e.Prefetch != e.prefetched && e.Prefetch != commit
	return (pushed || e.NoticedAt != 0 && e.NoticedAt != e.noticed) && !e.Elsewhere
}

// Join adds a member or updates it, and reports whether that changed anything.
func (l *Line) Join(name string, m Member, now time.Time) bool {
	if l.members == nil {
		l.members = map[string]*entry{}
	}
	e := l.members[name]
	switch {
	case e != nil && e.Member == m:
		return false
	case e == nil:
		e = &entry{name: name, turn: Turn{Permit: Wait}}
		l.members[name] = e
	}
	if m.Phase == Waiting && e.Phase != Waiting || m.Phase == Leaving && e.Phase != Leaving { // a newer request keeps the place
		l.arrived++
		e.number, e.since, e.passedOver = l.arrived, now, false
	}
	if m.Ask != e.Ask {
		e.fetch, e.fetched = "", false
	}
	switch {
	case m.Phase == Starting:
		e.admitted = cmp.Or(e.admitted, now)
	case m.Phase != Waiting, m.Ask != e.Ask:
		e.admitted = time.Time{}
	}
	e.Member = m
	return true
}

// Leave removes a member.
func (l *Line) Leave(name string) { delete(l.members, name) }

// Len returns the number of members.
func (l *Line) Len() int { return len(l.members) }

// Pace returns how long a Step may be put off, so that it serves many events. A Step costs by the number of members. The pace is
// 0 below a hundred.
func (l *Line) Pace() time.Duration { return time.Duration(len(l.members)/100) * paceOfHundred }

// Turn returns the turn of a member as of the last Step.
func (l *Line) Turn(name string) Turn {
	if e := l.members[name]; e != nil {
		return e.turn
	}
	return Turn{Permit: Wait}
}

// Phase returns the phase of a member.
func (l *Line) Phase(name string) Phase {
	if e := l.members[name]; e != nil {
		return e.Phase
	}
	return Idle
}

// Fetching notes that a fetch with a new token is about to be asked for. It serves all requests that wait now.
func (l *Line) Fetching(token string) {
	l.hasFetched = true
	for _, e := range l.members {
		e.fetch, e.noticed = token, e.NoticedAt
	}
}

// Prefetched notes that the source was asked to fetch what the members will ask for.
func (l *Line) Prefetched() {
	for _, e := range l.members {
		e.prefetched, e.noticed = e.Prefetch, e.NoticedAt
	}
}

// Froze reports whether a freeze with that mark is this Line's.
func (l *Line) Froze(mark string) bool { return mark != "" && mark == l.mark }

// where returns the members that match, in the order of their arrival.
func (l *Line) where(matches func(*entry) bool) []*entry {
	all := slices.DeleteFunc(slices.Collect(maps.Values(l.members)), func(e *entry) bool { return !matches(e) })
	slices.SortFunc(all, func(a, b *entry) int { return cmp.Or(a.number-b.number, cmp.Compare(a.name, b.name)) })
	return all
}
