package editstate

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/internal/object"
	"github.com/holdfast-gitops/holdfast/internal/status"
	"github.com/holdfast-gitops/holdfast/internal/status/presence"
)

// State says in one word where the newest edit of an object is.
type State string

// Values of State.
const (
	Mirrored    State = "Mirrored"    // no edit of the object is known to be missing in Git
	Waiting     State = "Waiting"     // an edit is on its way to Git
	InReview    State = "InReview"    // an edit is live, and waits for the merge of a pull request
	NotMerged   State = "NotMerged"   // the pull request of the newest edit was closed, or merged without it
	Refused     State = "Refused"     // an edit cannot be written to Git
	WasReset    State = "Reset"       // Git never got the newest edit, and the cluster has lost it
	Temporary   State = "Temporary"   // an edit is live, and is not meant for Git
	Dropped     State = "Dropped"     // the branch has lost an edit, as by a force push
	Watched     State = "Watched"     // the GitTarget only says what would become of edits
	NotMirrored State = "NotMirrored" // edits of the object do not reach Git
	Unknown     State = "Unknown"     // the status does not say
)

// Codes of causes. The type Code in cli/why explains them.
const (
	BeforeTheHold     = "BeforeTheHold"
	Collecting        = "Collecting"
	EditDropped       = "EditDropped"
	GitTargetNotReady = "GitTargetNotReady"
	ListCut           = "ListCut"
	NotReported       = "NotReported"
	PullRequestClosed = "PullRequestClosed"
	PullRequestOpen   = "PullRequestOpen"
	PushBlocked       = "PushBlocked"
)

// WithoutGitmirror is the remedy while gitmirror does not run.
const WithoutGitmirror = "this answer lacks the edits since gitmirror stopped; holdfast doctor checks the installation"

// Cause is one reason why Git may lack an edit of an object.
type Cause struct {
	State   State
	Code    string // see Code in cli/why
	Message string
	Remedy  string // "": the usual one of the code, if that has one

	// Author and Since belong to the edit, if one is known.
	Author string
	Since  *metav1.Time

	Refusal *Refusal // only for the state Refused

	isNoted bool // it is worth a note if another cause decides the state
}

// Known is what a reader has found out about an object beside the lists of the status. Each field may be nil.
type Known struct {
	Trigger                v1alpha1.Trigger
	InReview, Missed, Lost *Cause
	ChangedAt              *metav1.Time // of the newest commit that has changed the object
}

// Object returns the cause that decides the state of an object, and the further causes that are worth a note. The first is zero if
// the status names no obstacle.
func (s Seen) Object(o v1alpha1.ObjectReference, known Known) (decisive Cause, notes []Cause) {
	temporary, isHistory := s.temporary(o, known.ChangedAt)
	for _, c := range []*Cause{
		s.refused(o), s.waiting(o), s.stopped(), s.withheld(o), known.InReview, known.Missed, known.Lost,
		s.beforeHold(o, known.Trigger), s.unlisted(), temporary, absence(known.Trigger),
	} {
		switch {
		case c == nil:
		case decisive.State == "" && (c != temporary || !isHistory):
			decisive = *c
		case c.isNoted:
			notes = append(notes, *c)
		}
	}
	return decisive, notes
}

func (s Seen) refused(o v1alpha1.ObjectReference) *Cause {
	for _, e := range s.Target.Status.Refused {
		if e.Object == object.Referred(o).String() {
			return &Cause{State: Refused, Code: string(e.Code), Message: e.Reason, Author: e.Author, Since: &e.At, Refusal: new(s.Refusal(e))}
		}
	}
	return nil
}

func (s Seen) waiting(o v1alpha1.ObjectReference) *Cause {
	for _, e := range s.Target.Status.Waiting {
		if e.Object != o {
			continue
		}
		words := For(cmp.Or(e.State, v1alpha1.EditWaiting))
		c := Cause{State: Waiting, Code: Collecting, Message: words.Meaning, Remedy: words.Remedy, Author: e.Author, Since: &e.Since, isNoted: true}
		if obstacle := s.Fault(v1alpha1.ConditionPushed, v1alpha1.ConditionValidated); obstacle != "" {
			c.Code, c.Message, c.Remedy = PushBlocked, obstacle, ""
		}
		return &c
	}
	return nil
}

func (s Seen) stopped() *Cause {
	why := s.Fault(v1alpha1.ConditionValidated, v1alpha1.ConditionStreamsRunning)
	if len(s.Target.Status.Conditions) == 0 {
		why = "gitmirror has not seen this GitTarget"
	}
	if why == "" {
		return nil
	}
	return &Cause{State: NotMirrored, Code: GitTargetNotReady, Message: why}
}

func (s Seen) withheld(o v1alpha1.ObjectReference) *Cause {
	if !slices.Contains(s.Target.Status.Withheld, object.Referred(o).String()) {
		return nil
	}
	return &Cause{State: NotMirrored, Code: "Withheld", Message: "it gets no file, because it had a value that may come from a Secret"}
}

func (s Seen) beforeHold(o v1alpha1.ObjectReference, trigger v1alpha1.Trigger) *Cause {
	for _, listed := range cmp.Or(s.Target.Status.Existing, &v1alpha1.ExistingObjects{}).Objects {
		if listed.ObjectReference != o {
			continue
		}
		fields := cmp.Or(strings.Join(object.PathsOf(listed.Fields).Names(), ", "), "it")
		c := Cause{State: NotMirrored, Code: BeforeTheHold, isNoted: true}
		c.Message = fields + " was changed before the hold; Git lacks that, and the next apply resets it"
		if trigger != nil {
			c.Remedy = "to commit it, run: " + status.CommitExisting(trigger.Applier())
		}
		return &c
	}
	return nil
}

// unlisted returns a cause if the status lacks some objects whose edits are not in Git.
func (s Seen) unlisted() *Cause {
	const isCut = "Git may lack an edit of it, because the status lists only "
	switch st := &s.Target.Status; {
	case int(st.RefusedCount) > len(st.Refused), len(st.Refused) >= v1alpha1.MaxRefusedEdits: // gitmirror forgets further refusals
		return &Cause{State: Unknown, Code: ListCut, Message: fmt.Sprintf(isCut+"the newest %d refused edits", len(st.Refused))}
	case st.MoreWaiting > 0 && len(st.Waiting) >= v1alpha1.MaxWaitingEdits:
		return &Cause{State: Unknown, Code: ListCut, Message: fmt.Sprintf(isCut+"%d of the objects whose edits wait", len(st.Waiting))}
	case st.MoreWaiting > 0:
		message := fmt.Sprintf("the edits of %d objects are on their way to Git, and the status does not name them yet", st.MoreWaiting)
		return &Cause{State: Unknown, Code: NotReported, Message: message}
	}
	return nil
}

// temporary returns the cause for the temporary edit of an object. isHistory means that it has ended, and that Git has changed since.
func (s Seen) temporary(o v1alpha1.ObjectReference, changedAt *metav1.Time) (_ *Cause, isHistory bool) {
	e := s.Target.Status.TemporaryEditOf(o)
	if e == nil {
		return nil, false
	}
	c := Cause{State: Temporary, Code: string(Temporary), Author: e.Author, Since: &e.At, isNoted: true}
	c.Message = DescribeTemporary(*e) + ". That is a temporary edit, so it is not committed"
	c.Remedy = cmp.Or(s.Commands.Permanence(*e).String(), "none is needed, because the object exists again")
	if e.EndedAt != nil {
		c.State = WasReset
	}
	isHistory = e.EndedAt != nil && e.At.Before(changedAt)
	if isHistory {
		c.Remedy = "none is needed, because the object has changed in Git since"
	}
	return &c, isHistory
}

func absence(trigger v1alpha1.Trigger) *Cause {
	if trigger == nil || presence.Absence(trigger.Reported()) == nil {
		return nil
	}
	return &Cause{State: Unknown, Code: NotReported, Message: "gitmirror does not run, so Git may lack the newest edit", Remedy: WithoutGitmirror}
}

// Fault returns the message and the reason of the first of these conditions that needs a user, or "".
func (s Seen) Fault(conditions ...v1alpha1.ConditionType) string {
	c := status.Fault(s.Target.Status.Conditions, conditions...)
	if c == nil {
		return ""
	}
	return c.Message + " (" + c.Reason + ")"
}
