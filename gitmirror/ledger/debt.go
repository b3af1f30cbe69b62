package ledger

import (
	"cmp"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/types"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/internal/binding"
	"github.com/holdfast-gitops/holdfast/internal/object"
	"github.com/holdfast-gitops/holdfast/internal/status/editstate"
	"github.com/holdfast-gitops/holdfast/internal/writeback"
)

// debt is what a run has yet to do for an edit. Until then the editor owns its fields, and no apply would remove them.
type debt struct {
	first, at time.Time // when it arose, and when it last did; at is zero if there is none
	given     bool      // a run has had the edit in its commit

	fields    []v1alpha1.UndoneField // Remove marks the additions
	created   bool
	base      string                     // the tip when the edit could not be pushed, or went into review; a later push wins
	inherited *v1alpha1.UndeployedObject // its entry in the status, if it is older than the ledger
}

func (d debt) open() bool { return !d.at.IsZero() }

// stampOf names the debts that have arisen up to a time.
func stampOf(at time.Time) string { return at.UTC().Format("2006-01-02T15:04:05.000000000Z") }

// incur notes what the next state of a record asks of a run. A revert and a force push add nothing, because the applier removes
// what it was given. Neither does the commit of an undo, because the edit that it takes back has the fields.
func (r *Record) incur(next v1alpha1.EditState, now time.Time) {
	onBranch := next == v1alpha1.EditCommitted || next == v1alpha1.EditNotDeployed
	wasOffBranch := r.Unpushed() || r.State == v1alpha1.EditInReview || r.State == v1alpha1.EditUndone
	switch {
	case onBranch && wasOffBranch && r.hasOwnFields(), next == v1alpha1.EditUndone, next == v1alpha1.EditSuperseded,
		next == v1alpha1.EditNotMerged && r.Commit.Undoes == "":
		r.debt.first, r.debt.at = cmp.Or(r.debt.first, now), now
	case next == v1alpha1.EditApplied, next == v1alpha1.EditUpgrading:
		r.debt.given = true
	}
}

// hasOwnFields reports false for an undo, unless drift correction could take that back between its merge and the upgrade.
func (r *Record) hasOwnFields() bool {
	isProposedRevert := r.Commit.Review != nil && r.Commit.Helm.OfHelmRelease() && len(r.debt.fields) > 0
	return r.Commit.Undoes == "" || isProposedRevert
}

// Follow takes the settings of the trigger.
func (l *Ledger) Follow(settings binding.Settings, now time.Time) {
	before := l.settings
	l.settings = settings
	if settings.RunsOnlyIfNeeded() != before.RunsOnlyIfNeeded() {
		for _, r := range l.records {
			l.restate(r, now)
		}
	}
}

// Run is an operation of the applier.
type Run struct {
	Began    time.Time // in whole seconds
	Applied  bool      // it has ended, and has written the objects
	Spared   []v1alpha1.ObjectReference
	HandOver *v1alpha1.HandOver // may be nil
}

// NoteRun ends the debts that a run has paid, and reports whether there was one. If needsHandOver returns false for an edit, the run
// alone is enough.
func (l *Ledger) NoteRun(run Run, needsHandOver func(Undeployed) bool, now time.Time) (changed bool) {
	stamps := map[v1alpha1.ObjectReference]string{}
	handOver := cmp.Or(run.HandOver, &v1alpha1.HandOver{})
	for _, o := range handOver.Objects {
		stamps[o.ObjectReference] = o.Edits
	}
	for _, r := range slices.Clone(l.records) {
		if !r.debt.open() {
			continue
		}
		u := r.undeployed()
		stamp, named := stamps[u.ObjectReference]
		had := func(at time.Time) bool {
			if named {
				return handOver.State == v1alpha1.HandOverDone && stampOf(at) <= stamp
			}
			return run.Applied && at.Unix() <= run.Began.Unix() && !u.IsIn(run.Spared) && !needsHandOver(u)
		}
		if !had(r.debt.first) {
			continue
		}
		changed = changed || !r.debt.given
		r.debt.given = true
		if had(r.debt.at) {
			r.debt.at, r.debt.created, changed = time.Time{}, false, true
		}
		if !r.Pushed() && editstate.For(r.State).Stage != editstate.TakenBack { // the status had no room for its commit
			l.set(r, v1alpha1.EditApplied, now)
		}
		l.restate(r, now)
	}
	return changed
}

// inheritDebts gives the entries of a status to the records that they are made of. An entry whose commit is not listed gets its own.
func (l *Ledger) inheritDebts(entries []v1alpha1.UndeployedObject) {
	for _, e := range entries[:min(len(entries), MaxRecords)] {
		at, _ := time.Parse(time.RFC3339Nano, e.Edit) // a refusal and a review have none
		records := slices.DeleteFunc(slices.Clone(l.byObject[e.ObjectReference]), func(r *Record) bool {
			if e.State == v1alpha1.EditNotDeployed {
				return r.State != v1alpha1.EditCommitted || r.debt.given
			}
			return r.State != e.State
		})
		stage := editstate.For(e.State).Stage
		if len(records) == 0 && !at.IsZero() && stage != editstate.Unpushed && e.State != v1alpha1.EditRefused {
			records = append(records, l.add(Edit{Intent: writeback.Intent{Object: object.Referred(e.ObjectReference)}}))
			l.set(records[0], e.State, at)
		}
		for _, r := range records {
			r.UID, r.debt.first, r.debt.at, r.debt.fields, r.debt.inherited = types.UID(e.UID), at, at, e.Fields, &e
			r.debt.created, r.debt.given = e.Created, e.State == v1alpha1.EditApplied
			if r.State == v1alpha1.EditRefused {
				r.refusedBefore = e.Fields
			}
		}
	}
}
