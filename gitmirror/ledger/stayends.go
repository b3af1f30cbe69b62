package ledger

import (
	"cmp"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/internal/git/identity"
	"github.com/holdfast-gitops/holdfast/internal/keep"
	"github.com/holdfast-gitops/holdfast/internal/object"
	"github.com/holdfast-gitops/holdfast/internal/writeback"
)

// The injector ends a stay at a write, and tells nobody. The ledger sees the result in the live object. A stay that has ended leaves
// an ordinary refused edit, if anything of it is live.

// StayCause says why users hear of a stay.
type StayCause int

// Values of StayCause. With the first two, the stay goes on.
const (
	StayEndsSoon    StayCause = iota // a day or an hour is left
	StayNotKept                      // the injector does not keep the fields at present
	StayTimeIsOver                   // the time is over
	StayTurnedOff                    // StayTerms let no edit stay any more
	StayUnclaimable                  // Argo CD cannot keep the fields, in another cluster
	StayReplaced                     // a field has got Git's next value
	StayNewImage                     // a container that the edit debugs has got a new image
	StayUndone                       // a field has its old value again, as after a write that the injector has missed
	StayObjectGone                   // the object was deleted
	StayReverted                     // a commit has had the value of a field, and a later commit has changed it again
	StayFrozen                       // a write has made the object immutable
	StayRejected                     // the API server rejects the object with the edit, and accepts it without
	StayElementGone                  // the object has lost the element of a list that had the edit, as when a container is renamed
	StayPinned                       // a user has pinned the app, and the pin has another value
	StayRolledBack                   // a user's rollback has another value
)

// StayNews is a change of a stay that needs an Event.
type StayNews struct {
	Object object.Identity
	Edit   v1alpha1.StayingEdit
	Cause  StayCause
	Why    string      // with StayUnclaimable, and perhaps with StayRejected
	Lost   object.Path // only with StayElementGone
}

// reminders are the times before the end of a stay at which users hear of it again, the shortest first.
var reminders = []time.Duration{time.Hour, 24 * time.Hour}

// reminderFor returns the reminder that is due when this much time is left, or 0.
func reminderFor(left time.Duration) time.Duration {
	for _, reminder := range reminders {
		if left <= reminder {
			return reminder
		}
	}
	return 0
}

// explainedWithin is how long a live object may lack a staying field before the ledger asks why. The cache of a watch has a user's
// write a moment before the ledger gets its record.
const explainedWithin = 2 * time.Second

// FollowStays compares each stay with the time, the terms and its live object. blind means that the watches may be behind. It returns
// when to call it again at the latest, or the zero time if no edit stays.
func (l *Ledger) FollowStays(live Live, blind bool, now time.Time) (next time.Time) {
	for _, r := range l.In(v1alpha1.EditRefused) {
		var rest []stay
		for _, s := range r.stays {
			lasts := l.followTerms(r, &s, now)
			if !lasts {
				r.unkeptAt = now
			} else if !blind && l.terms.Key != nil {
				lasts = l.followObject(r, &s, live(r.Intent.Object), now)
			}
			if !lasts {
				l.oweHandOver(r, keep.FieldsOf(s.StayingEdit), now)
				continue
			}
			rest = append(rest, s)
			if due := s.nextCheck(now); next.IsZero() || due.Before(next) {
				next = due
			}
		}
		r.stays = rest
		if !blind {
			r.speakOfLiveEdit(live(r.Intent.Object))
		}
	}
	return next
}

// speakOfLiveEdit gives a record the author, the time and the reason of its newest stay, once the edit that it names is gone. Example: a release
// has ended alice's sleep, and bob's fix of the probe stays.
func (r *Record) speakOfLiveEdit(live *unstructured.Unstructured) {
	if live == nil || len(r.stays) == 0 || len(r.lastRefused) == 0 || len(liveChanges(r.lastRefused, live.Object)) > 0 {
		return
	}
	if newest := r.stays[len(r.stays)-1]; len(newest.changes) > 0 {
		r.Author, r.Since, r.lastRefused = identity.AuthorOf(newest.Author), newest.refusedAt, newest.changes
		r.Refusal.Code, r.Refusal.File, r.Refusal.Reason = newest.refusal.Code, newest.refusal.File, newest.refusal.Reason
	}
}

// nextCheck returns when a stay can change without any write.
func (s *stay) nextCheck(now time.Time) time.Time {
	if !s.differsSince.IsZero() {
		return now.Add(explainedWithin)
	}
	for _, reminder := range slices.Backward(reminders) {
		if at := s.Until.Add(-reminder); at.After(now) {
			return at
		}
	}
	return s.Until.Time
}

// followTerms reports whether the time and the terms let a stay go on.
func (l *Ledger) followTerms(r *Record, s *stay, now time.Time) bool {
	switch left := s.Until.Sub(now); {
	case left <= 0 && s.Debugging: // the end of its session has an Event
		return false
	case left <= 0:
		l.tellOfStay(r, s, StayTimeIsOver)
		return false
	case l.terms.Duration == 0, l.terms.Obstacle != "":
		l.tellOfStay(r, s, StayTurnedOff)
		return false
	case s.Debugging:
	case left > l.terms.Duration: // the setting was shortened
		s.begin(l.terms.Duration, now)
	case reminderFor(left) != s.toldLeft && l.isKept(r.Intent.Object.Reference(), s.ID):
		s.toldLeft = reminderFor(left)
		l.tellOfStay(r, s, StayEndsSoon)
	}
	notKept := slices.Contains(l.terms.NotKept, r.Intent.Object.Reference())
	if notKept && !s.toldNotKept {
		l.tellOfStay(r, s, StayNotKept)
	}
	s.toldNotKept = notKept
	return true
}

// followObject reports whether the live object still has the edit of a stay. live is nil if the object is gone. A field that a user
// has changed again leaves the stay without an Event.
func (l *Ledger) followObject(r *Record, s *stay, live *unstructured.Unstructured, now time.Time) bool {
	if live == nil || cmp.Or(r.UID, live.GetUID()) != live.GetUID() {
		l.tellOfStay(r, s, StayObjectGone)
		return false
	}
	if l.awaitsRelease(r, s, live) {
		return true
	}
	values := l.terms.Key.ValuesIn(r.Intent.Object.Reference(), live.Object)
	var lacking object.Paths
	for _, field := range s.Fields {
		if values.At(field) != keep.LiveValue {
			lacking = append(lacking, keep.PathOf(field))
		}
	}
	hasNewImage := slices.ContainsFunc(s.Images, func(image v1alpha1.StayingField) bool {
		return values.At(image) == keep.OtherValue && !l.wasEditedAgain(r, keep.PathOf(image))
	})
	if len(lacking) == 0 && !hasNewImage {
		s.differsSince = time.Time{}
		l.forgetDeployedValues(r, s)
		return true
	}
	s.differsSince = cmp.Or(s.differsSince, now)
	if now.Sub(s.differsSince) < explainedWithin || slices.ContainsFunc(l.Of(r.Intent.Object), isUndecided) {
		return true
	}
	if cause, isLost := l.causeOfLoss(r, s, values, hasNewImage); isLost {
		news := l.explainLoss(StayNews{Object: r.Intent.Object, Edit: s.StayingEdit, Cause: cause}, live)
		if news.Cause != StayRejected {
			r.noteLeftByRelease(s, values, cause)
		}
		l.stayNews = append(l.stayNews, news)
		return false
	}
	rest := withoutFields([]stay{*s}, lacking.Overlaps)
	if len(rest) == 0 {
		return false
	}
	s.Fields, s.differsSince = rest[0].Fields, time.Time{}
	return true
}

// withoutOvertaken returns the stays of a newly refused record without those that a write had ended before its changes. A user can
// edit such a field again before followObject has seen that write. Example: a release ends alice's rollback, and her script repeats
// it at once. That is a new edit, which must stay against the new release.
func (l *Ledger) withoutOvertaken(r *Record, changes []object.Change) (rest []stay) {
	for _, s := range r.stays {
		if cause, hasEnded := l.endBefore(r, s, changes); hasEnded {
			l.tellOfStay(r, &s, cause)
			continue
		}
		rest = append(rest, s)
	}
	return rest
}

// endBefore reports whether the changes of a newly refused record show that a write had ended a stay, and returns the cause.
func (l *Ledger) endBefore(r *Record, s stay, changes []object.Change) (cause StayCause, hasEnded bool) {
	key, o := l.terms.Key, r.Intent.Object.Reference()
	if key == nil || s.ID == string(r.ID) { // a watch replays the edit of the stay
		return 0, false
	}
	isRepeated := false
	for _, field := range s.Fields {
		path := keep.PathOf(field)
		old, isEdited := oldValueAt(changes, path)
		setsLiveValue := slices.ContainsFunc(changes, func(c object.Change) bool {
			return c.Path.Equal(path) && key.Compare(o, field, c.Value) == keep.LiveValue
		})
		switch {
		case !isEdited, field.Follows:
		case setsLiveValue && (r.Found || r.Intent.Doubts.Forced): // the old value is from a manifest, and was never live
		case key.Compare(o, field, old) == keep.OtherValue:
			return StayReplaced, true
		default:
			isRepeated = isRepeated || setsLiveValue
		}
	}
	if !isRepeated || r.Intent.Whole == nil {
		return 0, false
	}
	values := key.ValuesIn(o, r.Intent.Whole)
	hasNextValue := func(field v1alpha1.StayingField) bool {
		return !field.Follows && values.At(field) == keep.OtherValue && !object.ChangedPaths(changes).Overlaps(keep.PathOf(field))
	}
	if slices.ContainsFunc(s.Fields, hasNextValue) {
		return StayReplaced, true
	}
	return StayNewImage, slices.ContainsFunc(s.Images, hasNextValue)
}

// isUndecided reports whether an edit may still be refused. Its stay then needs the digests of the one that it replaces.
func isUndecided(r *Record) bool { return r.Unpushed() && r.owed.base == "" }

// causeOfLoss returns why the live object lacks the edit of a stay. It reports false if only users have changed its fields.
func (l *Ledger) causeOfLoss(r *Record, s *stay, values keep.Values, hasNewImage bool) (cause StayCause, isLost bool) {
	for _, field := range s.Fields {
		switch value := values.At(field); {
		case value == keep.LiveValue, field.Follows, l.wasEditedAgain(r, keep.PathOf(field)):
		case value == keep.OtherValue:
			return StayReplaced, true
		default:
			isLost = true
		}
	}
	if isLost && values.HasLostElement(s.StayingEdit) {
		return StayReplaced, true
	}
	if hasNewImage {
		return StayNewImage, true
	}
	return StayUndone, isLost
}

// explainLoss returns the news of a lost edit with a more exact cause than its values show, if the terms or the live object have one.
func (l *Ledger) explainLoss(news StayNews, live *unstructured.Unstructured) StayNews {
	switch lost := lostElementOf(news.Edit, live); {
	case keep.WasRejected(news.Edit, live):
		news.Cause, news.Why = StayRejected, keep.Objection(live)
	case l.terms.OverruledBy == v1alpha1.OverrulePin:
		news.Cause = StayPinned
	case l.terms.OverruledBy == v1alpha1.OverruleRollback:
		news.Cause = StayRolledBack
	case lost != nil:
		news.Cause, news.Lost = StayElementGone, lost
	case news.Cause != StayUndone:
	case keep.IsImmutable(live.Object):
		news.Cause = StayFrozen
	case slices.Contains(l.terms.Rejections, keep.Rejection(news.Object.Reference())):
		news.Cause = StayRejected
	}
	return news
}

// lostElementOf returns the first element of a list that a field of an edit lies in, and that the live object lacks. It may return nil.
func lostElementOf(edit v1alpha1.StayingEdit, live *unstructured.Unstructured) object.Path {
	for _, path := range object.PathsOf(keep.FieldsOf(edit)) {
		for depth := 1; depth < len(path); depth++ {
			if path[depth-1].InList() && !object.Has(live.Object, path[:depth]) {
				return path[:depth]
			}
		}
	}
	return nil
}

// tellOfHelmRollback tells of the stays whose fields helm rollback has changed. Any other edit of such a field ends the stay without an
// Event, because its user has chosen that field.
func (l *Ledger) tellOfHelmRollback(rollback Edit) {
	r := l.refusalOf(rollback.Intent.Object)
	if r == nil || rollback.Intent.Method != writeback.ByHelmRollback {
		return
	}
	changed := object.ChangedPaths(object.ByKeys(rollback.Intent.Whole, rollback.Intent.Changes))
	for _, s := range withoutFields(r.stays, func(field object.Path) bool { return !changed.Overlaps(field) }) {
		if s.ID != string(rollback.ID) { // else a watch replays the rollback, which stays itself
			l.tellOfStay(r, &s, StayRolledBack)
		}
	}
}

// wasEditedAgain reports whether a user has changed a field since a refusal, with an edit or with holdfast undo.
func (l *Ledger) wasEditedAgain(r *Record, field object.Path) bool {
	return r.Restored || slices.ContainsFunc(l.Of(r.Intent.Object), func(other *Record) bool {
		return other.Seen.After(r.Seen) && object.ChangedPaths(other.Intent.Changes).Overlaps(field)
	})
}

// forgetDeployedValues keeps only the first replaced value of each field, once the applier has all other edits of the object. A
// write of an older value is a push from then on.
func (l *Ledger) forgetDeployedValues(r *Record, s *stay) {
	if len(l.awaitingRun(r)) > 0 {
		return
	}
	s.Fields = slices.Clone(s.Fields)
	for i, field := range s.Fields {
		s.Fields[i].Replaced = field.Replaced[:min(len(field.Replaced), 1)]
	}
}

func (l *Ledger) tellOfStay(r *Record, s *stay, cause StayCause) {
	l.stayNews = append(l.stayNews, StayNews{Object: r.Intent.Object, Edit: s.StayingEdit, Cause: cause})
}

// DrainStayNews returns the changes of stays that need an Event, and clears that list.
func (l *Ledger) DrainStayNews() []StayNews {
	news := l.stayNews
	l.stayNews = nil
	return news
}

// EndStays ends the stays of an object without an Event, because a user takes its refused edits back.
func (l *Ledger) EndStays(id object.Identity, now time.Time) {
	if r := l.refusalOf(id); r != nil && len(r.stays) > 0 {
		r.stays, r.unkeptAt = nil, now
	}
}

// NoteDeployedFields takes the fields out of a refusal that Git now gives with their edited values. Otherwise their stay would hide a
// later push of the old value. asked is a copy of the record, and agrees is for the deployed manifest.
// NoteDeployedFields reports whether the record has changed.
func (l *Ledger) NoteDeployedFields(asked Record, live *unstructured.Unstructured, agrees Agrees, now time.Time) bool {
	r := l.refusalOf(asked.Intent.Object)
	if r == nil || r.ID != asked.ID || l.terms.Key == nil {
		return false
	}
	values := l.terms.Key.ValuesIn(r.Intent.Object.Reference(), live.Object)
	var fields []v1alpha1.UndoneField
	for _, s := range r.stays {
		for _, field := range s.Fields {
			if values.At(field) == keep.LiveValue && agrees(keep.PathOf(field)) {
				fields = append(fields, v1alpha1.UndoneField{Path: field.Path})
			}
		}
	}
	if len(fields) == 0 {
		return false
	}
	l.oweHandOver(r, fields, now)
	deployed := object.PathsOf(fields)
	r.stays = withoutFields(r.stays, deployed.Overlaps)
	r.refusedBefore = WithoutOverlapping(r.refusedBefore, deployed)
	r.Intent.Changes = slices.DeleteFunc(stayingPartsOf(r.Intent.Changes), func(c object.Change) bool { return deployed.Overlaps(c.Path) })
	r.owed.fields = r.RefusedFields()
	if len(r.Intent.Changes) == 0 {
		l.endOwnChanges(r, now)
	}
	return true
}
