package peer

import (
	"encoding/json"
	"slices"
	"time"
)

const (
	// Lasts is how long evidence is kept. The API server replays a watch for about as long.
	Lasts = 5 * time.Minute

	maxBytes      = 8 << 20 // of all entries
	entryOverhead = 100     // bytes of an entry beside its body

	// A process that has not run for stall may have missed a call, so it asks its peers. After deaf, it was no witness.
	stall = time.Second
	deaf  = 3 * time.Second
)

// entry is one thing that a process has heard.
type entry struct {
	Process string          `json:"process"`
	Number  int64           `json:"number"` // from 1 in each process
	At      time.Time       `json:"at"`
	Body    json.RawMessage `json:"body"`
}

func (e entry) size() int { return len(e.Body) + entryOverhead }

// progress has the number of the last known entry of each process.
type progress map[string]int64

// batch is what a process gives to a peer, or stores in the Secret.
type batch struct {
	Process string `json:"process"`
	Number  int64  `json:"number"` // the last one that Process has given out

	// Some replica has listened at each moment from Since to Until, and the batch leaves out nothing new of that time.
	Since time.Time `json:"since"`
	Until time.Time `json:"until"`

	Entries  []entry           `json:"entries,omitempty"`
	Memories []json.RawMessage `json:"memories,omitempty"` // see Options.Memories
}

// halve leaves out the older half of the entries or of the memories, whichever are more.
func (b *batch) halve() {
	if len(b.Memories) > len(b.Entries) {
		b.Memories = b.Memories[(len(b.Memories)+1)/2:]
		return
	}
	half := (len(b.Entries) + 1) / 2
	for _, e := range b.Entries[:half] {
		b.Since = later(b.Since, e.At)
	}
	b.Entries = b.Entries[half:]
}

// record is what one process knows. It reads no clock.
type record struct {
	process string
	known   progress
	entries []entry // in the order in which the process has learned them
	bytes   int
	dropped time.Time // of the newest entry that is gone

	since, until time.Time // as in a batch
	resumed      time.Time // when the process began to lead, or went on after a stall
	behind       bool      // it has not asked its peers since then
	closed       bool      // it listens no more
}

// beat notes that the process runs.
func (r *record) beat(now time.Time) {
	if r.closed {
		return
	}
	if now.Sub(r.until) > stall {
		r.resumed, r.behind = now, true
	}
	if now.Sub(r.until) > deaf {
		r.since = now
	}
	r.until = now
	for len(r.entries) > 0 && now.Sub(r.entries[0].At) > Lasts {
		r.dropOldest()
	}
}

func (r *record) add(e entry) {
	r.known[e.Process] = e.Number
	r.entries = append(r.entries, e)
	r.bytes += e.size()
	for r.bytes > maxBytes {
		r.dropOldest()
	}
}

func (r *record) dropOldest() {
	r.bytes -= r.entries[0].size()
	r.dropped = later(r.dropped, r.entries[0].At)
	r.entries[0] = entry{}
	r.entries = r.entries[1:]
}

// after returns what a process with that progress lacks.
func (r *record) after(known progress) batch {
	b := batch{Process: r.process, Number: r.known[r.process], Since: later(r.since, r.dropped), Until: r.until}
	for _, e := range r.entries {
		if e.Number > known[e.Process] {
			b.Entries = append(b.Entries, e)
		}
	}
	return b
}

// merge adds a batch, and returns its new entries, oldest first.
func (r *record) merge(b batch, now time.Time) (news []entry) {
	for _, e := range b.Entries {
		if e.Number > r.known[e.Process] && now.Sub(e.At) <= Lasts {
			r.add(e)
			news = append(news, e)
		}
	}
	r.known[b.Process] = max(r.known[b.Process], b.Number)
	if b.Since.Before(r.since) && !b.Until.Before(r.since) {
		r.since = b.Since
	}
	slices.SortStableFunc(news, func(a, b entry) int { return a.At.Compare(b.At) })
	return news
}

func later(a, b time.Time) time.Time {
	if a.After(b) {
		return a
	}
	return b
}
