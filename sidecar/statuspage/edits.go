package statuspage

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
)

// maxEdits is how many edits the top of the page shows, and how many committed ones of each GitTarget the document has.
const maxEdits = 10

// outcome says how far an edit has got. Its values are the labels on the page.
type outcome string

const (
	editWaiting   outcome = "Not in Git yet"
	editRefused   outcome = "Refused"
	editCommitted outcome = "Not applied yet"
	editApplied   outcome = "Applied"
	editDropped   outcome = "Lost from Git"
	editInReview  outcome = "In review"
	editClosed    outcome = "Not merged"
	editObsolete  outcome = "Nothing to merge"
)

// edit is what one user did to one object, as the page shows it.
type edit struct {
	Author, Verb, Object string
	Fields               string // "": not known
	Commit               string // "": it is in none
	At                   metav1.Time
	Outcome              outcome
	Review               *v1alpha1.EditReview // nil: it needed no review
}

var verbs = map[v1alpha1.EditAction]string{v1alpha1.EditCreate: "created", v1alpha1.EditDelete: "deleted"}

// unmerged are the outcomes of edits that have reached only a review branch.
var unmerged = map[v1alpha1.ReviewState]outcome{
	v1alpha1.ReviewOpen: editInReview, v1alpha1.ReviewClosed: editClosed, v1alpha1.ReviewObsolete: editObsolete,
}

// recentEdits returns the newest edits of the appliers, newest first.
func recentEdits(appliers []Applier) []edit {
	var all []edit
	for _, a := range appliers {
		for _, t := range a.GitTargets {
			for _, e := range t.Waiting {
				all = append(all, edit{Author: e.Author, Verb: "edited", Object: objectName(e.Object), At: e.Since, Outcome: editWaiting})
			}
			for _, e := range t.Refused {
				all = append(all, edit{Author: e.Author, Verb: "edited", Object: e.Object, At: e.At, Outcome: editRefused})
			}
			for _, e := range t.Committed {
				all = append(all, committed(e))
			}
		}
	}
	slices.SortStableFunc(all, func(a, b edit) int { return b.At.Compare(a.At.Time) })
	return all[:min(len(all), maxEdits)]
}

func committed(e v1alpha1.CommittedEdit) edit {
	changed := e.ChangedFields()
	shown := edit{
		Author: e.Author, Verb: cmp.Or(verbs[e.Action], "edited"), Object: objectName(e.Object), Fields: strings.Join(changed.Fields, ", "),
		Commit: e.Commit, At: e.At, Outcome: editCommitted, Review: e.Review,
	}
	if changed.MoreFields > 0 {
		shown.Fields += fmt.Sprintf(" and %d more", changed.MoreFields)
	}
	switch {
	case e.Review != nil && e.Review.State != v1alpha1.ReviewMerged:
		shown.Outcome = unmerged[e.Review.State]
	case e.DroppedAt != nil:
		shown.Outcome = editDropped
	case e.AppliedWith != "":
		shown.Outcome = editApplied
	}
	return shown
}

// unappliedAuthors returns the known authors of the edits that are in Git and not applied yet, sorted.
func unappliedAuthors(a Applier) []string {
	var authors []string
	for _, t := range a.GitTargets {
		for _, e := range t.Committed {
			if e.Author != "" && committed(e).Outcome == editCommitted {
				authors = append(authors, e.Author)
			}
		}
	}
	slices.Sort(authors)
	return slices.Compact(authors)
}
