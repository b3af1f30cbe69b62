package notify

import (
	"cmp"
	"slices"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/gitmirror/ledger"
	"github.com/holdfast-gitops/holdfast/internal/object"
	"github.com/holdfast-gitops/holdfast/internal/status"
	"github.com/holdfast-gitops/holdfast/internal/status/editstate"
	"github.com/holdfast-gitops/holdfast/internal/text"
)

// refusalEnd is the Event for one way in which a refused edit ends. Its words follow the name of the edit.
type refusalEnd struct {
	reason v1alpha1.Reason
	words  string
}

var (
	endUndone   = refusalEnd{v1alpha1.ReasonEditReset, "was taken back with holdfast undo"}
	endReset    = refusalEnd{v1alpha1.ReasonEditReset, editstate.IsGone}
	endAccepted = refusalEnd{v1alpha1.ReasonEditsAccepted, "needs no action any more, because Git or a later edit has set its fields"}
)

// endsOfRefusals returns the Events for the refused edits that end between two statuses. withdrawn is target.Report.Withdrawn.
func endsOfRefusals(before, next v1alpha1.GitTargetStatus, withdrawn []ledger.Record) (changes []problemChange) {
	listsAll := int(next.RefusedCount) == len(next.Refused)
	if !listsAll || status.Get(next.Conditions, v1alpha1.ConditionEditsAccepted) == nil { // a watch has no such condition
		return nil
	}
	ended := map[refusalEnd][]string{}
	for _, e := range before.Refused {
		if !slices.ContainsFunc(next.Refused, func(still v1alpha1.RefusedEdit) bool { return still.Object == e.Object }) {
			end := endOf(e, next, withdrawn)
			ended[end] = append(ended[end], e.Object+" by "+cmp.Or(e.Author, "an unknown user"))
		}
	}
	const editsNamed = 3
	for _, end := range []refusalEnd{endUndone, endReset, endAccepted} {
		if edits := ended[end]; len(edits) > 0 {
			note := status.Message("the refused edit of %s %s", text.ListFirst(edits, editsNamed), end.words)
			changes = append(changes, problemChange{reason: end.reason, note: note})
		}
	}
	return changes
}

// endOf returns how a refused edit has ended that the next status does not list any more.
func endOf(e v1alpha1.RefusedEdit, next v1alpha1.GitTargetStatus, withdrawn []ledger.Record) refusalEnd {
	ref := object.ParseReference(e.Object)
	for _, r := range withdrawn {
		if r.Intent.Object.Reference() == ref && !r.Since.Before(e.At.Time) {
			return endUndone
		}
	}
	if next.MissedEditOf(ref) != nil {
		return endReset
	}
	return endAccepted
}
