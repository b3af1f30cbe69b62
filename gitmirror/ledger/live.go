package ledger

import (
	"cmp"
	"reflect"
	"slices"
	"time"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/gitmirror/capture"
	"github.com/holdfast-gitops/holdfast/internal/object"
	"github.com/holdfast-gitops/holdfast/internal/render"
	"github.com/holdfast-gitops/holdfast/internal/writeback"
)

// clockSkew is how many seconds the clock of a holder may be behind.
const clockSkew = 2

// Deleted is the Field of an object that a user has deleted and the applier has created again.
const Deleted = "deletion"

// ResetField is one field of an edit that the applier has set to another value.
type ResetField struct {
	Object object.Identity
	Field  string
	State  v1alpha1.EditState // see FateOf
	Since  time.Time
	New    bool // the edit is Overtaken or Overridden, and Judge has not said so before
	ByHelm bool // helm-controller has undone it, and no applier
	Again  bool // a user has set the field since
}

// StateAfterReset returns the state of an undone edit, from whether the applied commit and the tip have it, and whether edits are on their
// way to the branch. A deletion is Overridden if the applier does not prune.
func StateAfterReset(applied, tip, inHand bool) v1alpha1.EditState {
	switch {
	case applied:
		return v1alpha1.EditOverridden
	case tip:
		return v1alpha1.EditOvertaken
	case inHand:
		return v1alpha1.EditWaiting
	}
	return v1alpha1.EditObsolete
}

// Moment is what is known of the branch and its applier when undone edits are judged.
type Moment struct {
	Applied  string // commit of the last operation; "" while one is under way
	Ended    int64  // when that operation ended, in Unix seconds
	Tip      string
	InFlight bool // edits are on their way to the branch
}

// field is one field that an edit has changed, or its deletion. It is watched, to see when an apply undoes it.
type field struct {
	change     object.Change // zero for a deletion
	undone     time.Time     // since when the applier has had another value there; zero: it has not
	fate, told v1alpha1.EditState
	judged     Moment // what fate was found on
	pruned     bool   // its generated object is gone, and the next one may lack it
	early      bool   // helm-controller has undone it before it had deployed it
}

func (f *field) name() string { return cmp.Or(f.change.Path.String(), Deleted) }

// fate returns Overtaken or Overridden if a field of the edit is so, and else "".
func (r *Record) fate() v1alpha1.EditState {
	for _, f := range r.fields {
		if !f.undone.IsZero() && f.fate != v1alpha1.EditWaiting {
			return f.fate
		}
	}
	return ""
}

// NoteChange takes a change from the watch. A change by an applier may undo edits, and any other gets a record. Its fields are watched
// if held. Saw reports whether an edit was undone or is live again.
func (l *Ledger) NoteChange(id ID, c capture.Candidate, held bool) (turned bool) {
	in := c.Intent()
	changes := slices.Clone(in.Changes)
	for _, r := range l.Of(in.Object) {
		if held && c.Deployed() {
			r.recoverFields(in)
		}
		r.fields = slices.DeleteFunc(r.fields, func(f *field) bool {
			wasUndone := !f.undone.IsZero()
			l.noteEditedAgain(r, f, c)
			over := l.follow(r, f, c)
			isUndone := !over && !f.undone.IsZero()
			turned = turned || isUndone != wasUndone
			changes = slices.DeleteFunc(changes, func(again object.Change) bool {
				return !over && slices.Equal(again.Path, f.change.Path) && reflect.DeepEqual(again.Value, f.change.Value)
			})
			return over
		})
		l.restate(r, c.Seen)
	}
	if c.Deployed() {
		return turned
	}
	r := l.inHand(Edit{ID: id, Intent: in, Seen: c.Seen, Initial: c.Initial})
	r.UID = c.Key.UID
	if in.Gone {
		changes = []object.Change{{}}
	}
	for i := 0; held && i < min(len(changes), MaxRecords); i++ {
		r.fields = append(r.fields, &field{change: changes[i]})
	}
	return turned
}

// EndOverrides clears the stored state Overridden of each edit that a change touches. Call it before Saw.
// Pass no change from before the start, because that may be the override itself.
func (l *Ledger) EndOverrides(in writeback.Intent) {
	for _, r := range l.Of(in.Object) {
		if r.end == v1alpha1.EditOverridden && MayOverlap(r.Commit, r.Commit.Document(), object.FieldsOf(in.Changes)) {
			r.end = ""
		}
	}
}

// recoverFields watches an edit from before the start, when an applier's write touches it before its own apply. The status has no
// values, so those before that write stand in. Judge drops each that the branch lacks.
func (r *Record) recoverFields(applied writeback.Intent) {
	isUnapplied := r.State == v1alpha1.EditCommitted || r.State == v1alpha1.EditNotDeployed
	if !isUnapplied || !r.PushedAt.IsZero() || len(r.fields) > 0 || r.Commit.Helm != nil {
		return
	}
	if r.Commit.Action == v1alpha1.EditDelete && len(applied.Changes) == 0 {
		r.Intent.Gone, r.fields = true, []*field{{}}
	}
	for _, c := range applied.Changes {
		if r.Commit.Action == v1alpha1.EditUpdate && r.MayHaveChanged(c.Path) {
			r.fields = append(r.fields, &field{change: c.Reversed()})
		}
	}
}

// follow notes what a change does to a field, and reports whether a user has replaced that part of the edit.
func (l *Ledger) follow(r *Record, f *field, c capture.Candidate) (over bool) {
	switch _, generated := render.Stem(r.Intent.Object.Name); {
	case c.Gone() && generated && !r.Intent.Gone:
		f.undone, f.fate, f.judged, f.pruned = c.Seen, v1alpha1.EditWaiting, Moment{}, true
	case c.Gone():
		return true
	case !r.Intent.Gone && c.Keeps(f.change):
		l.noteMissed(r, f)
		f.undone = time.Time{}
	case !c.Deployed():
		return r.Intent.Gone || slices.ContainsFunc(c.Intent().Changes, f.change.Touches)
	case f.undone.IsZero():
		f.undone, f.fate, f.judged, f.early = c.Seen, v1alpha1.EditWaiting, Moment{}, c.Preempts(f.change.Path)
	}
	return false
}

// noteMissed is for an undone edit that is live again, or whose values are applied. helm-controller is not held, so it can undo
// an edit during the apply of those values. No Judge calls that edit Overtaken.
func (l *Ledger) noteMissed(r *Record, f *field) {
	if f.early && f.told == "" {
		l.missed = append(l.missed, ResetField{Object: r.Intent.Object, Field: f.name()})
	}
	f.early = false
}

// noteEditedAgain is for a field that was undone before its push, and that a user sets before Judge has named it. A replay brings all
// three writes at once.
func (l *Ledger) noteEditedAgain(r *Record, f *field, c capture.Candidate) {
	untold := !f.undone.IsZero() && !f.pruned && f.told == ""
	wasOnItsWay := r.Unpushed() || f.undone.Before(r.PushedAt)
	if untold && wasOnItsWay && !c.Deployed() && slices.ContainsFunc(c.Intent().Changes, f.change.Touches) {
		l.missed = append(l.missed, ResetField{Object: r.Intent.Object, Field: f.name(), Again: true})
		f.early = false
	}
}

// DrainEndedResets returns, once, the undone edits that need no apply any more, unless Judge has named them.
func (l *Ledger) DrainEndedResets() []ResetField {
	missed := l.missed
	l.missed = nil
	return missed
}

// DrainResetFields stops watching the undone fields of an edit in review, and returns them. No apply can bring them back.
func (l *Ledger) DrainResetFields(r *Record) (names []string) {
	r.fields = slices.DeleteFunc(r.fields, func(f *field) bool {
		if !f.undone.IsZero() {
			names = append(names, f.name())
		}
		return !f.undone.IsZero()
	})
	return names
}

// ResetQuery are the undone fields whose fate depends on what two commits say.
type ResetQuery struct {
	Moment
	Edits            []writeback.Intent // one for each field
	InApplied, InTip []bool             // the caller says which commits have them

	fields []*field
	undone []time.Time // as it was at the time
	spared []bool      // the applied commit does not count, because no run has deployed the edit
}

// ResetQuery returns those fields, for Judge. The ledger may be used meanwhile.
func (l *Ledger) QueryResets(at Moment) ResetQuery {
	d := ResetQuery{Moment: at}
	for _, r := range l.records {
		// No commit has such an edit yet. During an upgrade it is not in hand either, so Judge would call it Obsolete.
		if r.State == v1alpha1.EditFindingValues {
			continue
		}
		for _, f := range r.fields {
			if f.undone.IsZero() || at.Applied == "" || f.judged == at {
				continue
			}
			in := writeback.Intent{Object: r.Intent.Object, Gone: r.Intent.Gone, Changes: []object.Change{f.change}, Values: r.Intent.Values}
			d.Edits, d.fields, d.undone = append(d.Edits, in.InGit()), append(d.fields, f), append(d.undone, f.undone)
			deferred := l.settings.RunsOnlyIfNeeded() && r.Commit.Helm.OfHelmRelease()
			d.spared = append(d.spared, deferred && r.awaitedIn() != "" && !r.debt.given)
		}
	}
	return d
}

// JudgeResets returns the fields that are undone, with their fate. It stops watching those that Git has replaced.
func (l *Ledger) JudgeResets(d ResetQuery, now time.Time) (all []ResetField) {
	for i, f := range d.fields {
		if f.undone.Equal(d.undone[i]) { // else it was live again meanwhile
			f.fate, f.judged = StateAfterReset(d.InApplied[i] && !d.spared[i], d.InTip[i], d.InFlight), d.Moment
		}
	}
	for _, r := range l.records {
		r.fields = slices.DeleteFunc(r.fields, func(f *field) bool {
			switch {
			case f.undone.IsZero(), f.pruned && f.fate == v1alpha1.EditWaiting:
				return false
			case f.fate == v1alpha1.EditObsolete && !f.pruned && f.told == "" && f.undone.Before(r.PushedAt): // so the push has not undone it
				l.missed = append(l.missed, ResetField{Object: r.Intent.Object, Field: f.name(), State: f.fate})
				return true
			case f.fate == v1alpha1.EditObsolete, f.pruned && f.fate == v1alpha1.EditOverridden:
				return true
			case f.fate == v1alpha1.EditOverridden && r.Intent.Values != nil: // the chart has the values
				l.noteMissed(r, f)
				return true
			case f.fate == v1alpha1.EditOverridden && f.judged.Ended+clockSkew < f.undone.Unix():
				f.fate = v1alpha1.EditWaiting // a later operation has undone it, and is not known yet
			}
			u := ResetField{Object: r.Intent.Object, Field: f.name(), State: f.fate, Since: f.undone, ByHelm: r.Intent.Values.OfHelmRelease()}
			if f.fate != f.told && f.fate != v1alpha1.EditWaiting {
				f.told, u.New = f.fate, true
			}
			all = append(all, u)
			return false
		})
		l.restate(r, now)
	}
	return all
}

// Overridden names the objects and fields of the edits that the applier overrides.
func (l *Ledger) Overridden() (names []string) {
	for _, r := range l.records {
		for _, f := range r.fields {
			if !f.undone.IsZero() && f.fate == v1alpha1.EditOverridden {
				names = append(names, r.Intent.Object.String()+" ("+f.name()+")")
			}
		}
	}
	return names
}
