// Package ledger has one record for each edit of a GitTarget, with an id and one state. Only this package changes a state.
//
//	Seen ─► FindingValues ─► Waiting ─► InReview ─► Committed ─► Upgrading ─► Applied
//
// The watch reports to live.go, the branch worker to ledger.go, and the pull request, Git and Helm to committed.go. refused.go has
// the edits that Git does not get, undeployed.go those that no run has dealt with, and views.go what the status and the requests for applies read.
// review.go and values.go follow the single fields of an edit in review, and watched.go has the mode Watch. internal/status/editstate has the words.
package ledger

import (
	"slices"
	"time"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/gitmirror/pullrequest"
	"github.com/holdfast-gitops/holdfast/internal/binding"
	"github.com/holdfast-gitops/holdfast/internal/object"
	"github.com/holdfast-gitops/holdfast/internal/status/editstate"
	"github.com/holdfast-gitops/holdfast/internal/writeback"
)

const (
	// MaxRecords bounds the records of each state. The branch worker bounds those that are not pushed.
	MaxRecords = 1000
	// keepFor is how long a record stays that no apply needs, and that the status does not list.
	keepFor = time.Hour
)

// Ledger has the records of one GitTarget. It is not safe for concurrent use. Callers must not change the records that it returns.
type Ledger struct {
	records  []*Record // oldest first; a record moves to the end with its Outcome
	byObject map[v1alpha1.ObjectReference][]*Record
	counts   map[v1alpha1.EditState]int

	news     []Record         // for TakeNews
	missed   []ResetField     // for TakeMissed
	withheld []string         // objects that were withheld before the start. The value of their secret may not be known any more
	applied  string           // the applied commit that all records know of
	ended    string           // the review branch whose end all records know of
	settings binding.Settings // of the trigger
	reviews  bool             // edits go to pull requests
	arrivals int              // how many edits have reached the branch
}

// Open returns a Ledger with the records that a status keeps. Those of the journal come later, as Outcomes.
func Open(before v1alpha1.GitTargetStatus) *Ledger {
	l := &Ledger{byObject: map[v1alpha1.ObjectReference][]*Record{}, counts: map[v1alpha1.EditState]int{}, withheld: slices.Clone(before.Withheld)}
	for _, e := range slices.Backward(before.Committed[:min(len(before.Committed), v1alpha1.MaxCommittedEdits)]) {
		if e.Commit == "" || len(l.recordsOf(e)) > 0 { // a tenant may be able to write a status
			continue
		}
		r := l.add(Edit{ID: ID(e.ID), Author: AuthorOf(e.Author), Intent: writeback.Intent{Object: object.Referred(e.Object)}})
		takenBack := e.DroppedAt == nil && editstate.For(e.State).Stage == editstate.TakenBack
		if takenBack || e.State == v1alpha1.EditOverridden {
			r.end = e.State
		}
		r.Commit, r.Commit.State = e, ""
		r.WasOvertaken = e.State == v1alpha1.EditOvertaken
		r.debt.given = e.State != v1alpha1.EditNotDeployed && !e.InReview()
		l.restate(r, e.At.Time)
		r.unchecked, r.debt = false, debt{given: r.debt.given}
	}
	for _, e := range slices.Backward(before.Refused) {
		l.inherit(e)
	}
	l.inheritWatched(before.Watched)
	l.inheritDebts(before.Undeployed)
	l.inheritReviews(pullrequest.Stored(before))
	slices.SortStableFunc(l.records, func(a, b *Record) int { return a.Since.Compare(b.Since) })
	l.news = nil
	return l
}

func (l *Ledger) add(e Edit) *Record {
	r, ref := &Record{Edit: e, State: v1alpha1.EditSeen, Since: e.Seen}, e.Intent.Object.Reference()
	l.records, l.byObject[ref] = append(l.records, r), append(l.byObject[ref], r)
	l.counts[r.State]++
	return r
}

// set is the one place that changes a state.
func (l *Ledger) set(r *Record, state v1alpha1.EditState, now time.Time) {
	if r.State == state {
		return
	}
	l.counts[r.State]--
	l.counts[state]++
	r.incur(state, now)
	r.State, r.Since = state, now
	r.unchecked = editstate.For(state).Stage == editstate.TakenBack
	if r.unchecked || state == v1alpha1.EditRefused {
		r.fields = nil // an apply is meant to undo the edit
	}
	if state == v1alpha1.EditDropped {
		l.news = append(l.news, *r)
	}
}

func (l *Ledger) remove(r *Record) {
	ref := r.Intent.Object.Reference()
	l.records, l.byObject[ref] = without(l.records, r), without(l.byObject[ref], r)
	l.counts[r.State]--
	if len(l.byObject[ref]) == 0 {
		delete(l.byObject, ref)
	}
}

func without(records []*Record, r *Record) []*Record {
	i := slices.Index(records, r)
	return slices.Delete(records, i, i+1)
}

// Of returns the records of an object, oldest first.
func (l *Ledger) Of(id object.Identity) []*Record { return l.byObject[id.Reference()] }

// In returns the records with one of these states, oldest first.
func (l *Ledger) In(states ...v1alpha1.EditState) []*Record {
	if !slices.ContainsFunc(states, func(state v1alpha1.EditState) bool { return l.counts[state] > 0 }) {
		return nil
	}
	return slices.DeleteFunc(slices.Clone(l.records), func(r *Record) bool { return !slices.Contains(states, r.State) })
}

// HasUnpushedFoundEdits reports whether a comparison has found edits that are not pushed.
func (l *Ledger) HasUnpushedFoundEdits() bool {
	return slices.ContainsFunc(l.In(v1alpha1.EditFindingValues, v1alpha1.EditWaiting), func(r *Record) bool { return r.Found })
}

func (l *Ledger) find(e Edit) *Record { return l.Find(e.Intent.Object, e.ID) }

// Find returns the newest record of an edit, or nil.
func (l *Ledger) Find(of object.Identity, id ID) *Record {
	for _, r := range slices.Backward(l.Of(of)) {
		if r.ID == id {
			return r
		}
	}
	return nil
}

// inHand returns the record of an edit that is not pushed. It adds one if there is none.
func (l *Ledger) inHand(e Edit) *Record {
	if r := l.find(e); r != nil && r.Unpushed() {
		return r
	}
	return l.add(e)
}

// Accept notes that an edit has its author, and goes on to its values or to the branch worker. It reports false if the edit has
// been there before. An edit that was refused or needless gets another try, and so does an object without an edit.
func (l *Ledger) Accept(e Edit, now time.Time) bool {
	for _, r := range slices.Backward(l.Of(e.Intent.Object)) {
		if r.ID == e.ID && r.State == v1alpha1.EditFindingValues && !e.Initial {
			break // the branch worker has it parked
		}
		written := r.Commit.ID != "" && r.State != v1alpha1.EditObsolete
		handled := written || r.IsWatched() || r.State == v1alpha1.EditWaiting || r.State == v1alpha1.EditFindingValues
		if r.ID == e.ID && handled {
			return false
		}
	}
	l.queue(l.inHand(e), e, now)
	return true
}

func (l *Ledger) queue(r *Record, e Edit, now time.Time) {
	state := v1alpha1.EditWaiting
	if e.MissingValues != nil {
		state = v1alpha1.EditFindingValues
	}
	r.Edit = e
	l.set(r, state, now)
}

// Forget removes the record of a change that does not go to the branch worker, if it is still in that state.
func (l *Ledger) Forget(e Edit, state v1alpha1.EditState) {
	if r := l.find(e); r != nil && r.State == state {
		l.remove(r)
	}
}

// NoteOutcome takes a report of the branch worker.
func (l *Ledger) NoteOutcome(o Outcome) {
	r := l.inHand(o.Edit)
	if o.Result == AlreadyQueued {
		if r.State == v1alpha1.EditSeen || r.Initial { // the watch may begin before the journal is read
			l.queue(r, o.Edit, o.At)
		}
		return
	}
	if o.Result == Pushed && slices.ContainsFunc(l.recordsOf(o.Commit), func(listed *Record) bool { return listed.PushedAt.IsZero() }) {
		l.remove(r) // the last process has pushed it, and has written that into the status
		return
	}
	r.Edit, l.records = o.Edit, append(without(l.records, r), r)
	r.debt.fields = fieldsOf(o.Edit.Intent, o.Commit.Action == v1alpha1.EditCreate)
	r.debt.created = o.Edit.Intent.Made && !o.Edit.Initial && o.Commit.Action != v1alpha1.EditUpdate
	switch o.Result {
	case Refused:
		l.refuse(r, o.Refusal, o.At)
		return
	case Pushed:
		l.commit(r, o)
		l.endRefusalsBy(r, o.At)
	case Previewed:
		l.watch(r, o)
	case Withdrawn:
		l.set(r, v1alpha1.EditUndone, o.At)
	default:
		l.set(r, v1alpha1.EditObsolete, o.At)
		l.endRefusalsBy(r, o.At)
	}
	r.Intent.Whole = nil
}

// DrainNews returns, once, the records that need an Event, as they were at the time. A commit counts once for each object.
func (l *Ledger) DrainNews() []Record {
	news, told := l.news, map[v1alpha1.CommittedEdit]bool{}
	l.news = nil
	return slices.DeleteFunc(news, func(r Record) bool {
		key := v1alpha1.CommittedEdit{Object: r.Commit.Object, Commit: r.Commit.Commit, State: r.State}
		again := told[key]
		told[key] = r.Pushed()
		return again
	})
}

// DrainTakenBack returns, once, the edits that were taken back, and for which due returns true.
func (l *Ledger) DrainTakenBack(due func(*Record) bool) (records []Record) {
	for _, r := range l.records {
		if r.unchecked && due(r) {
			r.unchecked, records = false, append(records, *r)
		}
	}
	return records
}

// needed reports whether an apply or a user has yet to deal with the edit.
func (r *Record) needed() bool {
	stage := editstate.For(r.State).Stage
	isOver := stage == editstate.Finished || stage == editstate.TakenBack
	return !isOver || r.unchecked || r.debt.open()
}

// Prune keeps the ledger within its bounds. Unless applies are known, an edit is finished when the branch has it.
func (l *Ledger) Prune(now time.Time, applies bool) {
	listed, kept := append(l.listed(), l.listedWatched()...), map[v1alpha1.EditState]int{}
	for _, r := range slices.Backward(slices.Clone(l.records)) {
		if r.Unpushed() {
			continue
		}
		kept[r.State]++
		if r.State != v1alpha1.EditNotDeployed {
			r.fields = slices.DeleteFunc(r.fields, func(f *field) bool { return f.undone.IsZero() && now.Sub(r.Seen) > keepFor })
		}
		if !l.settings.TracksEdits() && now.Sub(r.Since) > keepFor {
			r.debt.at = time.Time{}
		}
		r.unchecked = r.unchecked && applies
		atItsEnd := !applies && r.State == v1alpha1.EditCommitted
		finished := atItsEnd || !r.needed()
		expired := finished && len(r.fields) == 0 && now.Sub(r.Since) > keepFor
		spare := expired || kept[r.State] > MaxRecords
		if spare && !slices.Contains(listed, r) {
			l.remove(r)
		}
	}
}
