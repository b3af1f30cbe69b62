package statuspage

import (
	"cmp"
	"slices"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/internal/keep"
	"github.com/holdfast-gitops/holdfast/internal/status"
	"github.com/holdfast-gitops/holdfast/internal/status/editstate"
	"github.com/holdfast-gitops/holdfast/internal/text"
)

// maxEdits is how many edits are under Recent edits, and how many committed ones of each GitTarget the document has.
const maxEdits = 10

// edit is what one user did to one object, as the page shows it.
type edit struct {
	Author, Verb, Object string
	Fields               string // "": not known
	Commit               string // "": it is in none
	At                   metav1.Time
	editstate.Words
	Review *v1alpha1.EditReview // nil: it needed no review
	Note   string               // why it is refused, or where a watched edit would be written
	Offer  *offer               // nil: the reader need do nothing
	Card   *card                // of its applier
}

// offer is a command that the reader may want to run.
type offer struct{ Purpose, Command string }

var verbs = map[v1alpha1.EditAction]string{v1alpha1.EditCreate: "created", v1alpha1.EditDelete: "deleted"}

// Colour returns the colour of the edit's badge.
func (e edit) Colour() string {
	hasRemedy := e.Remedy != ""
	switch {
	case e.Stage == editstate.Troubled, e.Stage == editstate.TakenBack && hasRemedy:
		return "red"
	case e.Stage == editstate.Unpushed, hasRemedy:
		return "amber"
	case e.State == v1alpha1.EditApplied, e.State == v1alpha1.EditNotDeployed:
		return "green"
	case e.Stage == editstate.Underway:
		return "blue"
	}
	return "grey"
}

// editsOf returns the edits of an applier's GitTargets.
func editsOf(a Applier) []edit {
	var all []edit
	for _, t := range a.GitTargets {
		for _, e := range t.Waiting {
			words := editstate.For(cmp.Or(e.State, v1alpha1.EditWaiting))
			all = append(all, edit{Author: e.Author, Verb: "edited", Object: objectName(e.Object), At: e.Since, Words: words})
		}
		for i, r := range t.refusals {
			if i < maxListed || len(r.Stays) > 0 {
				all = append(all, t.refused(r)...)
			}
		}
		for _, e := range t.reset {
			all = append(all, edit{Author: e.Author, Verb: "edited", Object: objectName(e.Object), At: e.At, Words: editstate.Reset, Note: upper(editstate.Reset.Meaning) + "."})
		}
		for _, e := range t.Temporary {
			all = append(all, edit{
				Author: e.Author, Verb: editstate.TemporaryVerb(e.Action), Object: objectName(e.Object), At: e.At,
				Words: editstate.For(v1alpha1.EditTemporary), Offer: offerOf(t.edits.Commands.Permanence(e)),
			})
		}
		for _, e := range t.Committed {
			all = append(all, t.committed(e))
		}
		for _, e := range t.watched {
			all = append(all, watchedEdit(e))
		}
	}
	slices.SortStableFunc(all, newestFirst)
	return all
}

func newestFirst(a, b edit) int { return b.At.Compare(a.At.Time) }

// refused returns a row for each edit that stays in an object, or else one for its refusal. The status has the time and the reason
// only of the newest edit, and holdfast undo takes that one back.
func (t Target) refused(r editstate.Refusal) (rows []edit) {
	e := r.Entry
	newest := edit{Author: e.Author, Verb: "edited", Object: e.Object, At: e.At, Words: r.Words, Offer: offerOf(t.edits.UndoOf(r.Object, e.At))}
	newest.Note = strings.TrimPrefix(string(e.Code)+": "+status.Redact(e.Reason), ": ")
	if len(r.Stays) == 0 {
		return []edit{newest}
	}
	for _, stay := range r.Stays {
		row := edit{Author: stay.Author, Verb: "edited", Object: e.Object, Fields: keep.NamesOf(stay), Words: r.Words}
		row.Note = "It stays live until " + moment(stay.Until) + "."
		isLater := func(other v1alpha1.StayingEdit) bool {
			return other.Author == stay.Author && stay.Until.Before(&other.Until)
		}
		if stay.Author == e.Author && !slices.ContainsFunc(r.Stays, isLater) {
			row.At, row.Note, row.Offer = newest.At, row.Note+" "+newest.Note, newest.Offer
		}
		rows = append(rows, row)
	}
	return rows
}

// offerOf returns nil for an empty step.
func offerOf(step editstate.Step) *offer {
	if step.Command == "" {
		return nil
	}
	return &offer{upper(step.Purpose), step.Command}
}

func fieldNames(changed v1alpha1.ChangedFields) string {
	return text.List(changed.Fields, int(changed.MoreFields))
}

func (t Target) committed(e v1alpha1.CommittedEdit) edit {
	shown := edit{
		Author: e.Author, Verb: cmp.Or(verbs[e.Action], "edited"), Object: objectName(e.Object), Fields: fieldNames(e.ChangedFields()),
		Commit: e.Commit, At: e.At, Words: editstate.For(e.State), Review: e.Review,
	}
	if shown.Stage == editstate.Troubled {
		shown.Note, shown.Offer = upper(shown.Meaning)+".", offerOf(t.edits.UndoOf(e.Object, e.At))
	}
	if e.Undoes != "" {
		shown.Verb = "undid an edit of"
		if e.State == v1alpha1.EditApplied || e.State == v1alpha1.EditNotDeployed {
			shown.Words = editstate.For(v1alpha1.EditUndone)
		}
	}
	return shown
}

// unappliedAuthors returns the known authors of the edits that are in Git and not applied yet, sorted.
func unappliedAuthors(a Applier) []string {
	var authors []string
	for _, t := range a.GitTargets {
		for _, e := range t.Committed {
			if e.Author != "" && editstate.For(e.State).Stage == editstate.Underway && e.State != v1alpha1.EditInReview {
				authors = append(authors, e.Author)
			}
		}
	}
	slices.Sort(authors)
	return slices.Compact(authors)
}
