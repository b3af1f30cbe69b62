package round

import (
	"cmp"
	"slices"
	"time"
)

const (
	// Bound is how long a round may keep its source still, unless it finishes a chain (see extendForChains).
	Bound = 30 * time.Second

	// fetchWithin is how long a round waits for a fetch. After that, it begins with the commit that the source has.
	fetchWithin = 10 * time.Second

	// serialTurn is how long an operation that freezes the source itself may delay a deploy. The rest of the Bound is for its end.
	serialTurn = 20 * time.Second

	// atOnce is how many members may be resumed and not started. More would wait in the queue of kustomize-controller,
	// which keeps no order of ours.
	atOnce = 8
)

// Plan is what to do with the source. At most one of Freeze, Thaw and Prefetch is set.
type Plan struct {
	Freeze   string // suspend the source, with this mark
	Thaw     bool
	Prefetch bool // fetch ahead of the requests

	Turned  []string      // the members whose Turn has changed
	Recheck time.Duration // step again after this time; 0: when an object changes
}

// queue is the members of one Step, by what they can do.
type queue struct {
	starting  []*entry // admitted, and not started
	hopeful   []*entry // can start in this round
	ready     []*entry // can start now, the most urgent first
	unfetched []*entry
}

// needsOneCommit reports whether several members run in the round, and one of them for more than drift. Each freeze makes the source
// fetch again, so a fleet in which nothing changes would otherwise load its Git host. Local members do not count, because
// `flux reconcile --with-source` refuses a frozen source. A push in their round restarts a chain of dependsOn, as with Flux alone.
func (q queue) needsOneCommit() bool {
	isSeveral := len(q.hopeful) > 0 || len(q.starting) > 1
	return isSeveral && slices.ContainsFunc(slices.Concat(q.hopeful, q.starting), func(e *entry) bool { return !e.Drift && !e.Local })
}

// needsNoFreeze reports whether the source may move for each member that has yet to start in the round.
func (q queue) needsNoFreeze() bool {
	return !slices.ContainsFunc(slices.Concat(q.hopeful, q.starting), func(e *entry) bool { return e.Gated || !e.Local })
}

// hasWaitingDeploy reports whether a member waits only for the source, and has something new to apply. A correction of drift and the
// retry of a failed run do not count, unless a dependent needs them. Otherwise no long health check would ever reach its result.
func (q queue) hasWaitingDeploy(g graph) bool {
	for _, e := range q.ready {
		_, isAwaited := g.awaited[e.name]
		repeats := e.Drift || g.Kustomizations[e.name].Failed
		if isAwaited || e.Priority == Repair || !repeats {
			return true
		}
	}
	return len(q.unfetched) > 0
}

// Step ends or begins a round, and gives each member its Turn.
func (l *Line) Step(s Seen) Plan {
	s.Serial = s.Serial && l.hasBusyStoredHold()
	for _, e := range l.members {
		has := e.AnyCommit || e.Commit == s.Source.Commit || s.Source.Fetched != "" && (e.fetch == s.Source.Fetched || e.Ask == s.Source.Fetched)
		e.fetched = e.Ask != "" && s.Source.Commit != "" && (e.fetched || has)
		if e.Phase == Waiting && s.Kustomizations[e.name].Lagging { // it must not keep the others waiting
			e.admitted = time.Time{}
		}
		e.timeRun(s)
	}
	g := newGraph(s, l.members)
	q := l.sort(g)
	l.extendForChains(g)
	if l.isOpen() && l.isOver(s, q) {
		l.end(s, q)
		q = l.sort(g)
	}
	if !l.isOpen() && l.mayBegin(s, q) {
		l.began, l.started, l.paused, l.hasFetched = s.Now, 0, time.Time{}, false
		l.ends = s.Now.Add(Bound)
	}
	if l.isOpen() && !l.yields(q) {
		l.admit(g, &q)
	}
	plan := l.plan(s, q)
	plan.Turned = l.tell(g, q)
	return plan
}

func (l *Line) isOpen() bool { return !l.began.IsZero() }

// hasBusyStoredHold reports whether a member without a local hold waits or starts.
func (l *Line) hasBusyStoredHold() bool {
	for _, e := range l.members {
		isBusy := e.Phase == Waiting || e.Phase == Starting
		if isBusy && !e.Local {
			return true
		}
	}
	return false
}

// sort returns the members by what they can do.
func (l *Line) sort(g graph) queue {
	q := queue{unfetched: l.where((*entry).needsFetch)}
	for _, e := range l.where(func(e *entry) bool { return e.Phase == Waiting || e.Phase == Starting }) {
		switch {
		case e.isStarting():
			if g.Serial || g.Now.Sub(e.admitted) < Bound {
				q.starting = append(q.starting, e)
			}
		case !e.Elsewhere && g.mayRun(e.name):
			if q.hopeful = append(q.hopeful, e); g.blocker(e.name) == "" {
				q.ready = append(q.ready, e)
			}
		}
	}
	slices.SortStableFunc(q.ready, func(a, b *entry) int { return cmp.Compare(g.priority(a), g.priority(b)) })
	return q
}

// yields reports whether the round admits no more members, because a Repair or a hand-back needs a newer commit.
func (l *Line) yields(q queue) bool {
	return (l.started > 0 || len(q.ready) == 0) && slices.ContainsFunc(q.unfetched, func(e *entry) bool { return e.Priority == Repair })
}

// isOver reports whether the open round has started all that it can, has used up its time, or keeps the source frozen without need.
func (l *Line) isOver(s Seen, q queue) bool {
	if l.Froze(s.Source.Frozen) && q.needsNoFreeze() {
		return true
	}
	return !s.Now.Before(l.ends) || len(q.starting) == 0 && (len(q.hopeful) == 0 || l.yields(q))
}

func (l *Line) end(s Seen, q queue) {
	if !s.Now.Before(l.ends) {
		l.expired = s.Source.Commit
	}
	l.began = time.Time{}
	for _, e := range q.hopeful {
		e.passedOver = true
	}
	for _, e := range l.where(func(e *entry) bool { return e.Gated && e.Phase == Waiting && e.isStarting() }) {
		e.admitted, e.passedOver = time.Time{}, true // it needs the freeze of the next round
	}
}

// mayBegin reports whether a round begins. The source fetches first, unless all that need a fetch came during the last
// one. A round that only waits for a dependency is tried once for each commit.
func (l *Line) mayBegin(s Seen, q queue) bool {
	if len(q.ready) == 0 && (len(q.hopeful) == 0 || l.expired == s.Source.Commit || l.yields(q)) || s.Serial && len(q.starting) > 0 {
		l.paused = time.Time{}
		return false
	}
	l.paused = cmp.Or(l.paused, s.Now)
	wantsFetch := slices.ContainsFunc(q.unfetched, func(e *entry) bool { return !l.hasFetched || e.fetch != "" })
	moves := len(l.members) > 1 && s.Source.Fetching
	return !wantsFetch && !moves && !l.Froze(s.Source.Frozen) || s.Now.Sub(l.paused) >= fetchWithin
}

// admit gives the permit Start to as many members as may start at once.
func (l *Line) admit(g graph, q *queue) {
	for _, e := range q.ready {
		if len(q.starting) >= atOnce || g.Serial && len(q.starting) > 0 {
			return
		}
		if !g.isChecked(e.name, q.starting) {
			e.admitted, q.starting = g.Now, append(q.starting, e)
			q.hopeful = slices.DeleteFunc(q.hopeful, func(other *entry) bool { return other == e })
			l.started++
		}
	}
}

// plan returns what to do with the source. A round of one member does not freeze it, unless that is gated.
func (l *Line) plan(s Seen, q queue) Plan {
	var p Plan
	source, mark := s.Source, l.began.UTC().Format(time.RFC3339Nano)
	switch {
	case l.isOpen():
		p.Recheck = l.ends.Sub(s.Now)
	case !l.paused.IsZero():
		p.Recheck = l.paused.Add(fetchWithin).Sub(s.Now)
	}
	gated := l.where(func(e *entry) bool { return e.Gated })
	switch {
	case source.Frozen != "" && slices.ContainsFunc(gated, func(e *entry) bool { return e.Phase == Starting && !e.Elsewhere }): // it gives up after the Bound
	case l.Froze(source.Frozen):
		p.Thaw = source.Frozen != mark
	case source.Frozen != "":
		left := l.leftOf(source.Frozen, s.Now)
		if p.Thaw = left <= 0; !p.Thaw {
			p.Recheck = min(left, cmp.Or(p.Recheck, left))
		}
	case source.Fetching: // a suspended source would report the fetch as handled
	case l.isOpen():
		isFresh := s.Now.Sub(l.began) < Bound // the holder of another shard would end an older freeze at once
		if isFresh && source.Freezable && !s.Serial && (q.needsOneCommit() || slices.ContainsFunc(gated, (*entry).isStarting)) {
			l.mark, p.Freeze = mark, mark
		}
	case source.Prefetches && len(q.starting)+len(q.hopeful)+len(q.unfetched) == 0:
		p.Prefetch = len(l.where(func(e *entry) bool { return e.wantsPrefetch(source.Commit) })) > 0
	}
	return p
}

// leftOf returns how long the freeze of another holder may still last. That holder may have crashed, and its clock may
// be ahead.
func (l *Line) leftOf(mark string, now time.Time) time.Duration {
	if l.found != mark {
		l.found, l.foundAt = mark, now
		if began, err := time.Parse(time.RFC3339Nano, mark); err == nil && began.Before(now) {
			l.foundAt = began
		}
	}
	return l.foundAt.Add(Bound).Sub(now)
}

// tell sets the Turn of each member, and returns the members for which it is new. One member fetches for all.
func (l *Line) tell(g graph, q queue) (turned []string) {
	inUse := slices.ContainsFunc(q.starting, func(e *entry) bool { return g.Serial || e.Elsewhere })
	mayFetch := !l.isOpen() && !inUse && g.Source.Frozen == "" && len(q.unfetched) > 0
	for name, e := range l.members {
		turn := Turn{Permit: Wait, Fetched: e.fetched, Since: e.since}
		if e.fetched {
			turn.Commit = g.Source.Commit
		}
		_, turn.Needed = g.awaited[name]
		switch {
		case e.isStarting():
			turn.Permit = Start
			turn.SkipsDependencies = g.skipsDependencies(name)
			turn.Serial = g.Serial && e.Local
			turn.DelaysOthers = g.Serial && g.Now.Sub(e.admitted) >= serialTurn && q.hasWaitingDeploy(g)
		case mayFetch && e == q.unfetched[0]:
			turn.Permit = Fetch
		case e.Phase == Waiting && e.fetched:
			turn.Dependency = g.blocker(name)
		}
		if turn != e.turn {
			e.turn, turned = turn, append(turned, name)
		}
	}
	slices.Sort(turned)
	return turned
}
