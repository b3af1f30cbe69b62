package ledger

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/internal/capture"
	"github.com/holdfast-gitops/holdfast/internal/git/identity"
	"github.com/holdfast-gitops/holdfast/internal/keep"
	"github.com/holdfast-gitops/holdfast/internal/object"
	"github.com/holdfast-gitops/holdfast/internal/render"
	"github.com/holdfast-gitops/holdfast/internal/writeback"
)

// RefusalKind says why Git does not get an edit, and so when that ends.
//
//	kind         ends when                                               after a restart
//	Unwritable   the live object or Git changes                          Inherited
//	Withheld     the live object or Git changes                          Inherited; the object still gets no file
//	Unconfirmed  the live object or Git changes, or a user confirms it   Lapsed
//	Unseen       the object is written, or an apply succeeds             Unseen
//	Lapsed       the object is written, or an apply succeeds             Lapsed
//	Inherited    a write or an apply leaves no listed field edited       Inherited
type RefusalKind string

// Values of RefusalKind.
const (
	Unwritable  RefusalKind = "refused"     // no change of a file renders to the edited value
	Withheld    RefusalKind = "withheld"    // it has made an object with a value that may come from a Secret
	Unconfirmed RefusalKind = "unconfirmed" // it is one of too many deletions
	Unseen      RefusalKind = "unseen"      // the object was missing at the start, and no user is known to have deleted it
	Inherited   RefusalKind = "inherited"   // an earlier process has refused it, so its values are not known
	Lapsed      RefusalKind = "lapsed"      // it was unconfirmed, and its author is not known any more
)

// Refusal says why an edit cannot be written to Git.
type Refusal struct {
	Kind         RefusalKind
	Code         render.Code
	File, Reason string
	Checksum     string // of the live object, for an edit from before the start

	LacksOnlyPlace bool // nothing in Git or in the applier's spec is against the edit, so it may stay

	// Yielded is true if an apply has undone the edit before its push, because the API server accepts the object only without it.
	Yielded bool

	Dismissed bool // the author has said that Git does not need the edit

	// BranchTip is the tip of the app's branch at the refusal, without the commits in review.
	BranchTip string

	// HeldBack are the fields that holdfast save --force can commit, of all refused edits of the object. Record.HeldBack has the live ones.
	HeldBack []v1alpha1.HeldBackField

	// The edit was last compared with this commit, with this revision of its Helm release, and with the run that began then.
	Tip       string
	Revision  int
	AppliedAt time.Time
}

// HasFields reports whether the record has the fields and values of the refused edit, because this process has seen it.
func (f Refusal) HasFields() bool {
	return f.Kind != Unseen && f.Kind != Inherited && f.Kind != Lapsed
}

// loadRefusal adds a record for an entry of status.refused. The code Unsafe without a file means an unconfirmed deletion.
func (l *Ledger) loadRefusal(e v1alpha1.RefusedEdit) *Record {
	r := l.add(Edit{Author: identity.AuthorOf(e.Author), Intent: writeback.Intent{Object: object.Referred(object.ParseReference(e.Object))}})
	r.Refusal = Refusal{Kind: Inherited, Code: render.Code(e.Code), File: e.File, Reason: e.Reason, Checksum: e.Checksum, Dismissed: e.Dismissed}
	r.loadHeldBack(e.HeldBack)
	switch {
	case r.Refusal.Code == writeback.Unseen:
		r.Refusal.Kind = Unseen
	case r.Refusal.Code == writeback.Unsafe && e.File == "" && e.Checksum == capture.Fingerprint(nil):
		r.Refusal.Kind = Lapsed
	}
	l.setState(r, v1alpha1.EditRefused, e.At.Time)
	return r
}

// RefuseUnseen records a refusal for an object that Git has and the cluster lacks, if no user is known to have deleted it.
func (l *Ledger) RefuseUnseen(id object.Identity, now time.Time) {
	if l.refusalOf(id) == nil {
		l.loadRefusal(v1alpha1.RefusedEdit{Object: id.String(), Code: v1alpha1.RefusalCode(writeback.Unseen), At: metav1.NewTime(now), Checksum: capture.Fingerprint(nil)})
	}
}

// refusalOf returns the refused edit of an object, or nil. An object has at most one, because an apply resets all its refused
// changes together.
func (l *Ledger) refusalOf(id object.Identity) *Record {
	for _, r := range l.Of(id) {
		if r.State == v1alpha1.EditRefused {
			return r
		}
	}
	return nil
}

// refuse makes r the one refused record of its object. r takes over those changes of an earlier refusal that are still live.
// Example: a scale from 2 to 3 was refused, and r scales back to 2. Then no change is left, and r is Obsolete.
func (l *Ledger) refuse(r *Record, refusal Refusal, now time.Time) {
	earlier, isUpdate := l.refusalOf(r.Intent.Object), len(r.Intent.Changes) > 0
	if earlier != nil && r.Initial && (earlier.Refusal.HasFields() && earlier.Refusal.Code == refusal.Code || earlier.LacksFile()) { // a watch has found the object again
		l.remove(r)
		return
	}
	left := *cmp.Or(earlier, &Record{})
	if r.Intent.Whole != nil { // an edit from before the start has only its changes
		left.Intent.Changes = liveChanges(left.Intent.Changes, object.Before(r.Intent.Whole, r.Intent.Changes))
	}
	if sentence := l.beginStay(r, &left, refusal, now); sentence != "" && !refusal.Yielded {
		refusal.Reason += ". " + sentence
	}
	if fields := r.fieldsSetBack(&left); len(fields) > 0 {
		l.oweHandOver(r, fields, now)
	}
	if earlier != nil && (isUpdate || r.Intent.Doubts.Forced) {
		refusal.HeldBack = joinHeldBack(earlier.HeldBack(), r, refusal.HeldBack)
	}
	if earlier != nil && isUpdate {
		r.Intent.Changes = object.Join(left.Intent.Changes, r.Intent.Changes)
	}
	if earlier != nil && earlier.Since.Equal(now) { // one Event has both
		l.news = slices.DeleteFunc(l.news, func(n Record) bool { return n.ID == earlier.ID })
		if !strings.HasPrefix(earlier.Refusal.Reason, refusal.Reason) {
			refusal.Reason = fmt.Sprintf("%s. Before that: %.400s", refusal.Reason, earlier.Refusal.Reason)
		}
	}
	if earlier != nil {
		isFromBeforeStart := r.Found || r.Resumed
		refusal.Dismissed = earlier.Refusal.Dismissed && isFromBeforeStart // a restart can bring the dismissed edit again
		r.refusedBefore, r.fieldRemovedAt = earlier.refusedBefore, earlier.fieldRemovedAt
		l.remove(earlier)
	}
	r.Refusal = refusal
	l.setState(r, v1alpha1.EditRefused, now)
	if isUpdate && len(r.Intent.Changes) == 0 {
		l.endOwnChanges(r, now)
		return
	}
	l.noteDebugged(r)
	l.news = append(l.news, *r)
}

// Dismiss notes that Git does not need the refused edit of an object. Only its author may say so, or any user if that is not known.
// The next refusal of the object counts again.
func (l *Ledger) Dismiss(id object.Identity, username string) error {
	r := l.refusalOf(id)
	switch {
	case r == nil:
		return fmt.Errorf("%s has no refused edit; holdfast why shows its state", id)
	case r.Author.User != "" && r.Author.User != identity.AuthorOf(username).User:
		return fmt.Errorf("the refused edit of %s is by %s, and only its author can dismiss it", id, r.Author.User)
	}
	r.Refusal.Dismissed = true
	return nil
}

// endOwnChanges ends a refusal of which no change is left. If edits from before the start still stay, it goes on with those.
func (l *Ledger) endOwnChanges(r *Record, now time.Time) {
	if len(r.stays) == 0 {
		l.setState(r, v1alpha1.EditObsolete, now)
		return
	}
	r.Refusal.Kind, r.owed.fields = Inherited, r.refusedBefore
}

// RefusedFields returns the fields of a refused record, also those from before the start.
func (r *Record) RefusedFields() []v1alpha1.UndoneField {
	return slices.Concat(r.refusedBefore, changedFieldsOf(r.Intent))
}

// StaysFromBeforeStart reports whether an edit of a refused record stays whose values only an earlier process has known.
func (r *Record) StaysFromBeforeStart() bool {
	return slices.ContainsFunc(r.refusedBefore, func(field v1alpha1.UndoneField) bool { return r.staysIn(object.PathOf(field)) })
}

// staysIn reports whether an edit of a refused record stays in a field, or in a part of it.
func (r *Record) staysIn(field object.Path) bool {
	return object.PathsOf(keep.FieldsOf(r.Staying()...)).Overlaps(field)
}

func liveChanges(changes []object.Change, live map[string]any) []object.Change {
	return slices.DeleteFunc(slices.Clone(changes), func(c object.Change) bool { return !c.In(live) })
}

// endRefusalsBy removes from an object's refusal the changes that a later edit has brought to Git.
func (l *Ledger) endRefusalsBy(later *Record, now time.Time) {
	r := l.refusalOf(later.Intent.Object)
	if r == nil {
		return
	}
	r.refusedBefore = WithoutOverlapping(r.refusedBefore, object.ChangedPaths(later.Intent.Changes))
	hadChanges := len(r.Intent.Changes) > 0
	r.Intent.Changes = slices.DeleteFunc(slices.Clone(r.Intent.Changes), func(old object.Change) bool {
		return slices.ContainsFunc(later.Intent.Changes, func(c object.Change) bool {
			return slices.Equal(c.Path, old.Path) && object.SameValue(c.Value, old.Value)
		})
	})
	r.stays = withoutFields(r.stays, object.ChangedPaths(later.Intent.Changes).Overlaps)
	isSettled := r.endHeldBackBy(later)
	nothingLeft := hadChanges && len(r.Intent.Changes) == 0
	if nothingLeft || isSettled || later.Confirmed {
		l.endOwnChanges(r, now)
	}
}

// NoteReplan records the result of planning refused edits again on a new tip. A refusal ends if a push has changed its field in
// the document, to any value. If the edit could be written now, it stays refused, because the tip may be newer than the edit.
func (l *Ledger) NoteReplan(refused []Record, tip string, plan writeback.Result, failure error, now time.Time) {
	for _, asked := range refused {
		stays := failure != nil || slices.Contains(plan.Written, asked.Intent.Object) ||
			slices.ContainsFunc(plan.Refused, func(again writeback.Refusal) bool { return refusedAgain(asked.Intent, again) })
		asked.Refusal.Tip = tip
		l.NoteRefusalCheck(asked, !stays, now)
	}
}

// NoteRefusalCheck ends a refusal, or else stores the Tip and Revision with which it was compared. asked is a copy of its record.
// It does nothing if a newer refusal has replaced that record. It ends no edit that stays, because only a write can tell that.
func (l *Ledger) NoteRefusalCheck(asked Record, ended bool, now time.Time) {
	switch r := l.refusalOf(asked.Intent.Object); {
	case r == nil, r.ID != asked.ID:
	case ended && len(r.stays) == 0 && !l.isDebugUndoDue(r):
		l.setState(r, v1alpha1.EditObsolete, now)
	default:
		r.Refusal.Tip, r.Refusal.Revision, r.Refusal.AppliedAt = asked.Refusal.Tip, asked.Refusal.Revision, asked.Refusal.AppliedAt
	}
}

// AwaitsManifestOf reports whether the manifest of the run that began at this time can end a refusal that does not stay. It reports
// false once the two were compared, and if that run may still have kept the edited fields.
func (r *Record) AwaitsManifestOf(began time.Time) bool {
	hasEditedFields := r.Refusal.HasFields() && len(r.Intent.Changes) > 0
	return hasEditedFields && r.unkeptAt.IsZero() && began.After(r.Since) && !began.Equal(r.Refusal.AppliedAt)
}

// refusedAgain reports whether again refuses an edit, or a part of it, while the document still has the same value there.
func refusedAgain(in writeback.Intent, again writeback.Refusal) bool {
	if again.Object != in.Object {
		return false
	}
	return len(in.Changes) == 0 || slices.ContainsFunc(again.Changes, func(now object.Change) bool {
		return slices.ContainsFunc(in.Changes, func(before object.Change) bool { return slices.Equal(now.Path, before.Path) && now.Said == before.Said })
	})
}

// Live returns a watched object, or nil.
type Live func(object.Identity) *unstructured.Unstructured

// LiveRefusals returns the refused edits that the live objects still have, newest first, each with only its live changes.
//
// It also removes a refusal from before the start if the object has none of its listed fields any more, and has changed. blind
// means that the watches may be behind, so that a change proves nothing. outdated means that an apply or a push has happened
// since the start, which counts as a change.
func (l *Ledger) LiveRefusals(live Live, blind, outdated bool) (standing []Record) {
	for _, r := range slices.Backward(l.In(v1alpha1.EditRefused)) {
		obj := live(r.Intent.Object)
		edited := r.stillEdited(obj, outdated)
		switch {
		case r.Refusal.HasFields() && len(r.stays) == 0 && !r.stands(obj) && !l.awaitsDebugUndo(r, obj):
			continue
		case r.Refusal.HasFields(), !outdated && capture.HasFingerprint(obj, r.Refusal.Checksum):
			r.Refusal.Checksum = capture.Fingerprint(obj) // an older release has stored one of the content
		case r.ProvesCreator() && capture.MayGetFile(obj): // the edit that removes its secret must still give it a file
			r.Refusal.Checksum = capture.Fingerprint(obj)
		case r.Refusal.Code == writeback.LeftBehind && r.LacksFile() && capture.MayGetFile(obj): // or the next start would give it one
			r.Refusal.Checksum = capture.Fingerprint(obj)
		case blind && len(r.refusedBefore) > 0: // the comparison needs the old checksum
		case len(edited) > 0:
			r.Refusal.Checksum, r.owed.fields = capture.Fingerprint(obj), edited
		case len(r.stays) > 0: // FollowStays has yet to tell of its end
		case outdated, !blind:
			l.remove(r)
			continue
		}
		edit := *r
		edit.refusedBefore = edited
		if obj != nil {
			edit.Intent.Changes = liveChanges(r.Intent.Changes, obj.Object)
		}
		standing = append(standing, edit)
	}
	return standing
}

// stands reports whether a live object has a refused edit. A short stay makes the applier the owner of the fields, so until the next
// run, their owners do not show that Git has their values. live may be nil.
func (r *Record) stands(live *unstructured.Unstructured) bool {
	if r.shortStay != nil && live != nil {
		return len(liveChanges(r.Intent.Changes, live.Object)) > 0
	}
	return capture.Stands(r.Intent, live)
}

// stillEdited returns the fields of refusedBefore that are still edited in the live object. live may be nil.
func (r *Record) stillEdited(live *unstructured.Unstructured, applied bool) []v1alpha1.UndoneField {
	if live == nil {
		return nil
	}
	if !r.unkeptAt.IsZero() { // a write that has kept a field has made the applier its owner, so the owners prove nothing yet
		return r.refusedBefore
	}
	return slices.DeleteFunc(slices.Clone(r.refusedBefore), func(field v1alpha1.UndoneField) bool {
		return !r.staysIn(object.PathOf(field)) && !capture.FieldStands(field, live, applied)
	})
}

// WithheldObjects returns the names of the new objects that get no file, sorted.
func (l *Ledger) WithheldObjects() []string {
	names := slices.Clone(l.withheld)
	for _, r := range l.In(v1alpha1.EditRefused) {
		if r.Refusal.Kind == Withheld {
			names = append(names, r.Intent.Object.String())
		}
	}
	slices.Sort(names)
	return slices.Compact(names)
}

// Withholds reports whether an object got no file before the start, because it had a secret value. If the intent creates the
// object anew, the ledger forgets that.
func (l *Ledger) Withholds(in writeback.Intent) bool {
	i := slices.Index(l.withheld, in.Object.String())
	if i >= 0 && in.Made {
		l.withheld = slices.Delete(l.withheld, i, i+1)
	}
	return i >= 0 && !in.Made
}
