package branch

import (
	"time"

	"k8s.io/apimachinery/pkg/types"

	"github.com/holdfast-gitops/holdfast/gitmirror/ledger"
	"github.com/holdfast-gitops/holdfast/gitmirror/pullrequest"
	"github.com/holdfast-gitops/holdfast/gitmirror/undo"
	"github.com/holdfast-gitops/holdfast/internal/capture/fact"
	"github.com/holdfast-gitops/holdfast/internal/object"
	"github.com/holdfast-gitops/holdfast/internal/writeback"
)

// Entry is an edit that is not settled, as the journal keeps it.
type Entry struct {
	// Settled marks the last line of an edit in the journal. Each later line of an edit changes what the earlier ones have.
	Settled bool   `json:"Settled,omitempty"`
	Number  uint64 `json:"Number"` // in the order in which the edits came to the branch, from 1
	Edit    *Edit  `json:"-"`
	Base    string `json:"Base,omitempty"`  // the tip that was known when it came; "": none
	Write   string `json:"Write,omitempty"` // the write with which it may have been pushed; "": it was not pushed
	Since   string `json:"Since,omitempty"` // the tip before the oldest such push
	Save    *Save  `json:"Save,omitempty"`  // that has its commit window; nil: none
}

// TargetSettings are what a GitTarget says about its part of the branch.
type TargetSettings struct {
	// Folder from the repository's root; "." is the root.
	Folder string
	// Parent is the branch to make the target's branch from if it does not exist; "": none.
	Parent string
	// Idle and Max limit a commit window; zero in either commits each edit at once.
	Idle, Max time.Duration
	// Style of the target's commits, also for writes that wait already.
	Style Style
	// Reading of the folder's documents, also for writes that wait already.
	Reading writeback.Reading
	// Live has the values that the journal does not store. It is needed only with a journal.
	Live LiveObjects
	// Suspended reports whether the target's writes must wait.
	Suspended bool
	// Proposal counts only for a worker with Options.Proposal.
	Proposal ProposalSettings
}

// Write is a commit window that closed and is to become one commit.
type Write struct {
	// ID names the write for ever; every commit made for it carries it as a trailer.
	ID      string
	Target  types.NamespacedName
	Folder  string
	Parent  string // as in TargetSettings
	Author  Author
	Intents []writeback.Intent // in the order the edits came
	Edits   []ledger.ID        // of the Intents
	Reasons []string           // of the Intents; "" for an edit without one
	Initial bool               // all objects existed before the start
	// Base is the commit of the edits' mergeBase. If another client has changed a field since Base, its value is newer than the edit.
	Base string
	// LaterBases are the commits between pushes that may each be newer than the edits. They show a push that restores a value of Base.
	LaterBases []string
	Made       time.Time // when the newest edit was made
	// Impersonators are the users who acted in the author's name, each once.
	Impersonators []string
	// Evidence is the weakest that names the author of an edit; empty if there is none.
	Evidence fact.Evidence
	Style    Style
	Reading  writeback.Reading
	Message  string     // of a Save; "": as Style says
	Empty    bool       // a commit is made even if nothing changes
	Review   string     // the review branch that gets the commit; "": the worker's branch does
	Undo     *undo.Undo // the commit to take back; then there are no Intents

	Confirmed []object.Identity // the objects whose deletion a user has confirmed
	Recent    Deletions         // of the target, before this write
	Resumed   *Resumed          // nil unless the order of an edit and the pushes is unknown
}

// Resumed is what decides the bases of a write with edits whose order is unknown, such as those from before the start.
type Resumed struct {
	KnownTip string    // of the first such edit; may be empty
	Made     time.Time // of the same edit
	Tip      string    // "": Base stands
}

// pending is a write that is not settled.
type pending struct {
	Write
	edits   []windowEdit
	base    *mergeBase
	bytes   int64
	number  uint64 // 1 for the first write of the State
	commit  string // newest commit made for it; "" before the first
	inDoubt bool   // a push has carried a commit for it, and may have arrived
	done    Done   // its newest plan
	unsaid  string // why it goes without the message of its Save and its reasons: what the server said; "": it has them
	bare    string // newest commit without that message
	// pushLimit is how many writes a push with this one may have, because the server has rejected a larger one. 0: there is no limit.
	pushLimit int
	// restored reports whether its edits are from before the start.
	restored bool

	plannedOn *mergeBase // State.base at its newest plan; nil before the first
}

// mergeBase is the newest tip that was known when an edit came. Later edits share it until a sync finds a push of another client.
// Until then, each push of this worker moves it to the new tip, so that only changes of other clients count as newer than the edits.
type mergeBase struct {
	commit string
	since  time.Time  // when the sync found that push
	before *mergeBase // for edits that were seen before since; nil: there is none
}

// target is what the core knows of one GitTarget.
type target struct {
	editedAt time.Time // as in target.Queue
	unkeptAt time.Time // when the newest edit that no delay can keep came, or was pushed
	settings TargetSettings
	pushed   string
	pushedAt time.Time
	err      error // why its writes cannot be planned
	errSince time.Time
	retryAt  time.Time // when they are planned again, unless the tip moves before
	removed  bool      // the target is dropped when it has no writes left

	planningUntil  time.Time // when to ask again for a plan that goes on in the background
	suspendedSince time.Time // zero unless settings.Suspended

	deletions []pastDeletions
}

// targetObject names one object of one target.
type targetObject struct {
	target types.NamespacedName
	id     object.Identity
}

// rejection is the server's refusal of commits of one author.
type rejection struct {
	writes []rejectedWrite // those that it has refused alone, in the order of their next tries

	text     string    // what the server said last
	since    time.Time // when it refused them first
	failures int       // in a row
	retryAt  time.Time // when the author's commits are pushed again
	others   bool      // the server has taken other commits since, or text blames only a secret

	protected bool // text says that the branch is protected
	doubted   bool // text may be out of date; see doubtRejections
	retried   bool // it was doubted before
}

// rejectedWrite is a write whose commit the server has refused in a push of its own.
type rejectedWrite struct {
	write *pending
	text  string // what the server said
}

// phase is how far a round trip to the remote has come.
type phase int

const (
	idle phase = iota
	syncing
	committing
	pushing
	rehearsing // a Commit is under way, and no push follows it
)

// Config is what never changes for a State.
type Config struct {
	Prefix string        // as in Options
	Poll   time.Duration // as in Options
	Pace   time.Duration // as in Options
	Edits  uint64        // number of the newest edit in the journal

	Proposal *pullrequest.State // as it is before the first sync; nil: the worker pushes to its branch
}

// State is everything the core knows. Step consumes it.
type State struct {
	config   Config
	targets  map[types.NamespacedName]*target
	windows  windows
	writes   []*pending       // in the order in which their commit windows closed
	bytes    int64            // of all windows and writes
	parked   []windowEdit     // they lack their Helm values
	outcomes []ledger.Outcome // for TakeOutcomes
	saves    map[string]*saving
	edits    uint64 // number of the newest edit

	yielded map[ledger.ID]string // the edits for refuseYielded, each with its reason

	newest        uint64 // number of the newest write
	newestAtStart uint64 // newest, when the last sync or push began
	covered       uint64 // newestAtStart of the last sync or push that succeeded: up to this number, writes are older than the tip's last read

	tip          string // "" while the repository is empty
	tipKnown     bool
	tipOurs      bool
	base         *mergeBase // of the edits that come now
	foreignMoves int        // as in Snapshot
	judged       string     // the tip of the last sync
	// doubtBase is the tip before the oldest push in doubt. If its commits have arrived, they are after this tip.
	doubtBase string

	proposing *proposing // nil: the worker pushes to its branch

	doing      phase
	stale      bool     // the effect under way began before Repointed, so its answer does not count
	sent       []string // commits of the push that is or was last under way
	rejections map[Author]*rejection
	oneAuthor  bool // a push was rejected and none has succeeded since, so each push has the commits of one author only
	syncDue    bool
	nextPoll   time.Time
	pacing
	batchAt    time.Time // when the first of the writes that wait may be planned; zero if none waits for a time
	movedAt    time.Time
	stopping   bool
	pushWanted bool // an apply waits for the writes

	err        error
	errSince   time.Time
	failed     phase // in which err happened
	failures   int   // in a row
	movedInRow int   // pushes in a row that found the branch moved
	retryAt    time.Time
}

// NewState returns the state of a branch before its first sync.
func NewState(c Config) State {
	s := State{config: c, edits: c.Edits, base: &mergeBase{}, targets: map[types.NamespacedName]*target{}, rejections: map[Author]*rejection{}, saves: map[string]*saving{}}
	s.yielded = map[ledger.ID]string{}
	if c.Proposal != nil {
		s.proposing = &proposing{State: *c.Proposal}
	}
	return s
}

// NextAt returns when to send the next Ticked; false if only another event changes anything.
func (s State) NextAt() (time.Time, bool) {
	at, ok := s.windows.nextAt()
	add := func(t time.Time) {
		if !ok || t.Before(at) {
			at, ok = t, true
		}
	}
	for _, v := range s.saves {
		if v.waits() && v.searched {
			add(v.deadline)
		}
	}
	switch {
	case s.doing != idle, s.dormant():
	case s.failures > 0:
		add(s.retryAt)
		if s.pollsMeanwhile() {
			add(s.nextPoll)
		}
	default:
		if !s.stopping {
			add(s.nextPoll)
		}
		if !s.batchAt.IsZero() {
			add(s.batchAt)
		}
	}
	return at, ok
}

// Bytes returns the weight of all edits that are not settled.
func (s State) Bytes() int64 { return s.bytes }

// Entries returns what the journal must have: all edits that are not settled, except objects without an author that the next start finds again.
func (s State) Entries() []Entry {
	var out []Entry
	keep := func(edits []windowEdit, write, since string, save *saving) {
		for i := range edits {
			e := &edits[i] // a copy would be allocated for each edit, at each step
			if e.Initial && e.Evidence == "" {
				continue
			}
			k := Entry{Number: e.number, Edit: &e.Edit, Base: e.base.commit, Write: write, Since: since}
			if save != nil {
				k.Save = &save.Save
			}
			out = append(out, k)
		}
	}
	for _, w := range s.writes {
		if w.inDoubt {
			keep(w.edits, w.ID, s.doubtBase, s.saves[w.ID])
		} else {
			keep(w.edits, "", "", s.saves[w.ID])
		}
	}
	for _, w := range s.windows {
		keep(w.edits, "", "", w.save)
	}
	keep(s.parked, "", "", nil)
	return out
}

// Drained reports whether nothing is left to push. Writes of targets that are suspended or cannot be planned do not count.
func (s State) Drained() bool {
	return len(s.windows) == 0 && s.doing == idle && !s.plannable()
}
