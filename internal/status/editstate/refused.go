package editstate

import (
	"slices"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/internal/holdback"
	"github.com/holdfast-gitops/holdfast/internal/keep"
	"github.com/holdfast-gitops/holdfast/internal/object"
)

// Staying describes a refused edit for as long as it stays.
var Staying = Words{v1alpha1.EditRefused, LiveOnly, "Stays", "Git lacks the edit, and it stays live only for a time", "do what the reason says"}

// NotNeeded describes a refused edit that its author or the policy does not want in Git.
var NotNeeded = Words{
	v1alpha1.EditRefused, LiveOnly, "Not for Git",
	"Git does not get the edit, because its author has dismissed it, it belongs to holdfast debug, or a rule of liveOnly matches", "",
}

// IsGone ends a sentence about a refused edit that the cluster has lost. After a restart, gitmirror does not know the values of a
// refused edit. So it cannot tell a reset from a push of the same values.
const IsGone = "is gone from the cluster, unless somebody has made it in Git too"

// Reset describes a refused edit that an apply has undone.
var Reset = Words{
	v1alpha1.EditRefused, TakenBack, "Reset",
	"this edit was refused, and " + IsGone, "if you still need it, make the change in Git",
}

// Refusal is the state of the refused edits of one object.
type Refusal struct {
	Words
	Entry  v1alpha1.RefusedEdit // of the status; it is about the newest edit
	Object v1alpha1.ObjectReference

	Stays  []v1alpha1.StayingEdit // the edits that applies keep
	InPart bool                   // the object has further refused fields, which the next apply can undo

	Next  Step   // may be empty
	Force string // the command that commits a held-back edit all the same, or ""
}

// NeedsUser reports whether the refusal is a problem of its app.
func (r Refusal) NeedsUser() bool { return r.Stage == Troubled }

// Refusals returns the state of each object that the status lists as refused, newest first.
func (s Seen) Refusals() []Refusal {
	all := make([]Refusal, len(s.Target.Status.Refused))
	for i, entry := range s.Target.Status.Refused {
		all[i] = s.Refusal(entry)
	}
	return all
}

// Refusal returns the state for an entry of status.refused.
func (s Seen) Refusal(entry v1alpha1.RefusedEdit) Refusal {
	r := Refusal{Words: For(v1alpha1.EditRefused), Entry: entry, Object: object.ParseReference(entry.Object)}
	if len(entry.HeldBack) > 0 && holdback.CanBeForced(entry.Code, entry.HeldBack) {
		r.Force = s.Commands.Force(r.Object, holdback.SecretNames(entry.HeldBack))
	}
	switch {
	case entry.StaysUntil != nil:
		r.Words, r.Next = Staying, Step{"for more time, run", s.Commands.MakePermanent(r.Object)}
		r.addStays(s)
	case entry.Dismissed, entry.Code == holdback.Debugging, entry.Code == holdback.LiveOnly:
		r.Words = NotNeeded
	default:
		r.Next = Step{"if Git does not need the edit, its author runs", s.Commands.Dismiss(r.Object)}
	}
	if !s.takesRequests() {
		r.Next = Step{}
	}
	return r
}

func (r *Refusal) addStays(s Seen) {
	for _, o := range s.Target.Status.Undeployed {
		if o.ObjectReference != r.Object || len(o.Staying) == 0 {
			continue
		}
		staying := object.PathsOf(keep.FieldsOf(o.Staying...))
		r.Stays = o.Staying
		r.InPart = slices.ContainsFunc(object.PathsOf(o.Fields), func(field object.Path) bool { return !staying.Overlaps(field) })
		if !slices.ContainsFunc(o.Staying, func(edit v1alpha1.StayingEdit) bool { return !edit.Debugging }) {
			end := "holdfast debug" + withNamespace("-n", r.Object) + " --end" + s.Commands.contextFlag()
			r.Next = Step{"it is undone when the debugging ends; to end that now, its author runs", end}
		}
		return
	}
}
