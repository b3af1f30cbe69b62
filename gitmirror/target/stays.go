package target

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/gitmirror/ledger"
	"github.com/holdfast-gitops/holdfast/internal/keep"
	"github.com/holdfast-gitops/holdfast/internal/render"
)

// Stays is what the controller knows about keeping the refused edits of a GitTarget that has Spec.RefusedEditsStay.
type Stays struct {
	Obstacle string    // why applies cannot keep any of them, or ""
	Key      *keep.Key // nil if it cannot be read; edits in review need it too, so it is set without Spec.RefusedEditsStay
	ByClaims bool      // Argo CD keeps the fields itself, in another cluster

	Claimed []string // with ByClaims, the ids of the staying edits whose fields the holder has claimed

	Kept        v1alpha1.Kept     // the holder's answer; only Failed and Message are set
	Rejections  []string          // see ledger.StayTerms
	OverruledBy v1alpha1.Overrule // see ledger.StayTerms
}

// WhyNoEditStays returns why applies keep no refused edit of the target, or "".
func (t Spec) WhyNoEditStays() string {
	if t.RefusedEditsStay == 0 {
		return "spec.refusedEditsStay of the GitTarget is 0s"
	}
	return t.Stays.Obstacle
}

// PromisesStay reports whether a new edit of an object may be said to stay, if it is one that can. In another cluster, only the
// holder's claim shows that, a moment later.
func (t Spec) PromisesStay(o v1alpha1.ObjectReference) bool {
	return t.WhyNoEditStays() == "" && !t.Stays.ByClaims && !slices.Contains(t.Stays.Kept.Failed, o)
}

// setStayTerms gives the ledger the terms of a new Spec. was is the last one.
func (s *State) setStayTerms(was Spec) {
	is := s.spec
	s.Ledger.SetStayTerms(ledger.StayTerms{
		Duration: is.RefusedEditsStay, Obstacle: is.Stays.Obstacle, Key: is.Stays.Key, NotKept: is.Stays.Kept.Failed, ByClaims: is.Stays.ByClaims,
		Claimed: is.Stays.Claimed, Rejections: is.Stays.Rejections, OverruledBy: is.Stays.OverruledBy,
	})
	changed := was.RefusedEditsStay != is.RefusedEditsStay || was.Stays.Obstacle != is.Stays.Obstacle || was.Stays.Kept.Message != is.Stays.Kept.Message
	changed = changed || !slices.Equal(was.Stays.Claimed, is.Stays.Claimed)
	s.out.News = s.out.News || changed
}

// followStays ends the stays and the sessions of holdfast debug that are over, and tells the users of that.
func (s *State) followStays(w World) {
	s.sampled.staysDueAt = s.Ledger.FollowStays(w.Lookup(), s.blind(w) || len(s.spec.Resources) == 0, s.now)
	for _, news := range s.Ledger.DrainStayNews() {
		s.tell(s.spec.stayNotice(news))
	}
	s.followDebugging(w)
}

// staysAreDue reports whether the time has come at which a stay changes by itself.
func (s *State) staysAreDue() bool {
	return !s.sampled.staysDueAt.IsZero() && !s.now.Before(s.sampled.staysDueAt)
}

// stayOutlook returns what becomes of a newly refused edit that stays, or "" if it does not.
func (t Spec) stayOutlook(r ledger.Record) string {
	if len(r.Staying()) > 0 && r.WasReset {
		return "an apply or an upgrade has undone it already; if you still need it, make the edit again"
	}
	if len(r.Staying()) > 0 && !t.PromisesStay(r.Intent.Object.Reference()) {
		return "holdfast why shows whether it stays live, and until when"
	}
	for _, edit := range r.Staying() {
		if edit.ID == string(r.ID) && edit.Debugging {
			return fmt.Sprintf("it stays live until %s, when the debugging ends, and is then undone", timeOf(edit))
		}
		if edit.ID == string(r.ID) && (t.NeedsAuthors || canBeForced(r)) { // holdfast undo is refused, or the Event has another command
			return fmt.Sprintf("it stays live until %s, or until %s", timeOf(edit), earlierEndOf(r, edit))
		}
		if edit.ID == string(r.ID) {
			return fmt.Sprintf("it stays live until %s, or until %s; to end it now, run: %s",
				timeOf(edit), earlierEndOf(r, edit), t.Commands().Undo(r.Intent.Object.Reference()))
		}
	}
	if edits := r.Staying(); r.Resumed || r.Found { // the last gitmirror has refused it already
		if end := v1alpha1.FirstEnd(edits); end != nil {
			return fmt.Sprintf("its %s stays live until %s", keep.NamesOf(edits...), end.UTC().Format(time.RFC3339))
		}
	}
	return ""
}

// earlierEndOf returns which push ends a staying edit. A generator replaces its whole object if Git changes one key.
func earlierEndOf(r ledger.Record, edit v1alpha1.StayingEdit) string {
	if _, isGenerated := render.Stem(r.Intent.Object.Name); isGenerated {
		return "Git changes any key of this object"
	}
	return "Git has another value for " + keep.NamesOf(edit)
}

func timeOf(edit v1alpha1.StayingEdit) string { return edit.Until.UTC().Format(time.RFC3339) }

// stayNotice words the news of a stay.
func (t Spec) stayNotice(news ledger.StayNews) Notice {
	id := news.Object
	edit := fmt.Sprintf("the refused edit of %s by %s (%s)", id, cmp.Or(news.Edit.Author, "an unknown user"), keep.NamesOf(news.Edit))
	const (
		mayBeUndone = "The next apply or upgrade can undo it, so make the change in Git"
		makeAgain   = "If you still need it, make the edit again"
	)
	ended := func(format string, args ...any) Notice {
		return notice(id, v1alpha1.ReasonStayEnded, "%s %s", edit, fmt.Sprintf(format, args...))
	}
	switch news.Cause {
	case ledger.StayEndsSoon:
		if t.NeedsAuthors { // holdfast save is refused there
			return searchNotice(id, v1alpha1.ReasonStayEndsSoon, "%s stays live only until %s. Make the change in Git", edit, timeOf(news.Edit))
		}
		return searchNotice(id, v1alpha1.ReasonStayEndsSoon, "%s stays live only until %s. Make the change in Git, or to get more time, run: %s",
			edit, timeOf(news.Edit), t.Commands().MakePermanent(id.Reference()))
	case ledger.StayNotKept:
		return searchNotice(id, v1alpha1.ReasonNotKept, "%s does not stay at present, so the next apply or upgrade can undo it. The cause: %s", edit, t.Stays.Kept.Message)
	case ledger.StayTimeIsOver:
		return ended("is not kept any more, because its time ended at %s. %s", timeOf(news.Edit), mayBeUndone)
	case ledger.StayTurnedOff:
		return ended("is not kept any more, because %s. %s", cmp.Or(t.Stays.Obstacle, "spec.refusedEditsStay was turned off"), mayBeUndone)
	case ledger.StayUnclaimable:
		return ended("does not stay in this cluster, because %s. %s", news.Why, mayBeUndone)
	case ledger.StayReplaced:
		return ended("has ended, because Git or a program has given one of those fields a new value")
	case ledger.StayReverted:
		return ended("has ended, because a commit has had its value, and a later commit has changed that again. An apply brings the value from Git")
	case ledger.StayFrozen:
		return ended("has ended, because Git has made the object immutable")
	case ledger.StayNewImage:
		return ended("has ended, because the container has a new image")
	case ledger.StayObjectGone:
		return ended("has ended, because the object was deleted")
	case ledger.StayRejected:
		const rejected = "%s has ended, because the API server rejects the object with those fields, and accepts what Git has without them"
		if news.Why == "" {
			return notice(id, v1alpha1.ReasonStayEnded, rejected, edit)
		}
		return notice(id, v1alpha1.ReasonStayEnded, rejected+". Its answer is about %s", edit, fieldName(news.Why))
	case ledger.StayElementGone:
		return ended("has ended, because the object has no %s any more, as after a rename. %s", news.Lost, makeAgain)
	case ledger.StayPinned:
		return ended("has ended, because a pin of the app has other values. %s", makeAgain)
	case ledger.StayRolledBack:
		return ended("has ended, because a rollback has set other values. %s", makeAgain)
	default:
		return ended("was undone before its time, by an apply that could not keep it, or by a rollback or a pin. %s", makeAgain)
	}
}
