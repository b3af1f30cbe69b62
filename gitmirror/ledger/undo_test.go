package ledger

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/gitmirror/pullrequest"
	"github.com/holdfast-gitops/holdfast/internal/object"
)

// reviewedAs settles a commit of web on a review branch. It is an undo if it has no field.
func reviewedAs(l *Ledger, commit, branch, field string) {
	o := Outcome{Edit: editOf("web", ID(commit)), Result: Pushed, At: time.Now()}
	o.Commit = v1alpha1.CommittedEdit{Object: o.Edit.Intent.Object.Reference(), Commit: commit, Action: v1alpha1.EditUpdate}
	o.Commit.Review = &v1alpha1.EditReview{Branch: branch, State: v1alpha1.ReviewOpen}
	if field != "" {
		o.Edit.Intent.Changes = []object.Change{{Path: object.Through(field), Old: "1", Value: "2"}}
		o.Commit.Changed = new(object.FieldsOf(o.Edit.Intent.Changes))
	} else {
		o.Commit.Undoes = "bad"
		o.Undo.Edits = Copies(l.recordsOf(v1alpha1.CommittedEdit{Object: o.Commit.Object, Commit: "bad"}))
		o.Undo.Objects = []v1alpha1.UndoneObject{{Object: o.Commit.Object, Fields: []v1alpha1.UndoneField{{Path: object.Through("image").Steps()}}}}
	}
	l.NoteOutcome(o)
}

// restartedInReview returns the ledger of the next process. A status joins the fields in review.
func restartedInReview(l *Ledger) *Ledger {
	var joined v1alpha1.UndeployedObject
	for _, u := range l.Undeployed(nil) {
		u.Fields = append(joined.Fields, u.Fields...)
		joined = u.UndeployedObject
	}
	return Open(v1alpha1.GitTargetStatus{EditTrail: v1alpha1.EditTrail{Committed: l.Listed(), Undeployed: []v1alpha1.UndeployedObject{joined}}})
}

func TestWhatAnUndoOnAReviewBranchAsksOfARun(t *testing.T) {
	for story, want := range map[string]string{
		"undo":                           "InReview replicas, Undone image",
		"restart undo":                   "InReview replicas, Undone image",
		"undo Closed":                    "NotMerged replicas, Undone image",
		"undo late run":                  "InReview image",
		"Merged run undo":                "InReview image",
		"Merged run restart undo":        "InReview image",
		"Merged run undo Merged":         "Undone image",
		"Merged run undo Closed":         "NotMerged image",
		"Merged run undo restart Closed": "NotMerged image",
	} {
		l, branch := opened(), "1"
		reviewedAs(l, "fix", branch, "replicas")
		reviewedAs(l, "bad", branch, "image")
		for step := range strings.FieldsSeq(story) {
			ended := pullrequest.Ended{PullRequest: v1alpha1.PullRequest{Branch: branch, State: v1alpha1.ReviewState(step), Commit: "tip"}}
			if step == "late" {
				ended.State, ended.Carried, ended.CarriedTo = v1alpha1.ReviewMerged, []pullrequest.Commit{{Hash: "undo"}}, "2"
			}
			switch step {
			case "undo":
				reviewedAs(l, "undo", branch, "")
			case "restart":
				l = restartedInReview(l)
			case "run":
				applyAll(l, "tip")
				l.NoteRun(Run{Began: time.Now(), Applied: true}, func(Undeployed) bool { return false }, time.Now())
			default:
				l.NotePullRequests(&pullrequest.State{Tip: "tip", Next: ended.CarriedTo, Ended: []pullrequest.Ended{ended}}, step == "late", time.Now())
				branch = "2"
			}
		}
		var got []string
		for _, u := range l.Undeployed(nil) {
			for _, field := range u.Fields {
				got = append(got, fmt.Sprintf("%s %s", u.State, object.PathOf(field)))
			}
		}
		if strings.Join(got, ", ") != want {
			t.Errorf("%s: got %v, want %s", story, got, want)
		}
	}
}
