package run

import (
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/gitmirror/ledger"
	"github.com/holdfast-gitops/holdfast/gitmirror/pullrequest"
	"github.com/holdfast-gitops/holdfast/gitmirror/target"
)

// sameFiles is a history whose tip has the files of the applied commit.
type sameFiles struct {
	Git
	mergeWasApplied bool
}

func (sameFiles) Same(_, _ string) bool       { return true }
func (g sameFiles) Includes(_, _ string) bool { return g.mergeWasApplied }

func TestWhichTakeBackNeedsARunOfItsOwn(t *testing.T) {
	now := time.Now()
	ran := func(after time.Duration) *v1alpha1.Operation {
		return &v1alpha1.Operation{RequestedAt: metav1.NewTime(now.Add(after))}
	}
	pushed := func(state v1alpha1.EditState) []ledger.Record {
		return []ledger.Record{{State: state, Since: now, Commit: v1alpha1.CommittedEdit{Commit: "c1", At: metav1.NewTime(now)}}}
	}
	refused, dropped := []ledger.Record{{State: v1alpha1.EditRefused, Since: now}}, pushed(v1alpha1.EditDropped)
	closed := &pullrequest.State{Ended: []pullrequest.Ended{{PullRequest: v1alpha1.PullRequest{TakenBackAt: metav1.NewTime(now)}}}}
	afterMerge := func(git sameFiles) TakeBacks {
		merged := target.Branch{Proposal: &pullrequest.State{Arrivals: []pullrequest.Arrival{{At: now}}}}
		status := &v1alpha1.TriggerStatus{AtRest: &v1alpha1.Rest{Commit: "c0"}}
		return Decide(Seen{Status: status, Git: git, Targets: []target.Report{{Branch: merged}}}).TakeBacks
	}
	for _, row := range []struct {
		rule    string
		plans   TakeBacks
		settled bool
		want    v1alpha1.EditState
	}{
		{"a refusal, if its target says so", TakeBacksOfRecords(refused, v1alpha1.RefusalReapply, nil), false, v1alpha1.EditRefused},
		{"not by default", TakeBacksOfRecords(refused, "", nil), true, ""},
		{"an undo", TakeBacks{TakeBackOfUndo(v1alpha1.UndoPlan{}, now)}, false, v1alpha1.EditUndone},
		{"a force push back to the applied commit", TakeBacksOfRecords(dropped, "", ran(-time.Hour)), true, v1alpha1.EditDropped},
		{"also if the applier has never run", TakeBacksOfRecords(dropped, "", nil), true, v1alpha1.EditDropped},
		{"not if it has run since the edit", TakeBacksOfRecords(dropped, "", ran(time.Second)), true, ""},
		{"not while the push itself waits for its apply", TakeBacksOfRecords(dropped, "", nil), false, ""},
		{"a revert whose apply was skipped", TakeBacksOfRecords(pushed(v1alpha1.EditReverted), "", nil), true, v1alpha1.EditReverted},
		{"a close before a restart", TakeBacks{TakeBackOfReviews(closed, ran(-time.Second))}, false, v1alpha1.EditNotMerged},
		{"only once", TakeBacks{TakeBackOfReviews(closed, ran(time.Second))}, false, ""},
		{"a merge that is reverted before its apply", afterMerge(sameFiles{mergeWasApplied: false}), false, v1alpha1.EditReverted},
		{"not one that was applied", afterMerge(sameFiles{mergeWasApplied: true}), false, ""},
	} {
		if got := row.plans.Due(row.settled).Cause; got != row.want {
			t.Errorf("%s: got %q, want %q", row.rule, got, row.want)
		}
	}
}

func TestOneRunTakesBackAllRequestsThatHaveEnded(t *testing.T) {
	now := time.Now()
	ended := func(state v1alpha1.ReviewState, ago time.Duration) pullrequest.Ended {
		at := metav1.NewTime(now.Add(-ago).Truncate(time.Second))
		objects := make([]v1alpha1.ReviewedObject, 1)
		return pullrequest.Ended{PullRequest: v1alpha1.PullRequest{State: state, Since: at, TakenBackAt: at, Objects: objects, Superseded: objects}}
	}
	closed := ended(v1alpha1.ReviewClosed, 0)
	merged := pullrequest.Ended{PullRequest: v1alpha1.PullRequest{State: v1alpha1.ReviewMerged, TakenBackAt: closed.TakenBackAt}}
	last := &v1alpha1.Operation{Phase: v1alpha1.OperationSucceeded, RequestedAt: metav1.NewTime(now.Add(-time.Minute))}
	for _, row := range []struct {
		rule    string
		ended   []pullrequest.Ended
		objects int
	}{
		{"two closes and a merge", []pullrequest.Ended{closed, closed, merged}, 2},
		{"not one that has had its run", []pullrequest.Ended{ended(v1alpha1.ReviewClosed, time.Hour), closed}, 1},
		{"nor one that pushes have superseded", []pullrequest.Ended{ended(v1alpha1.ReviewObsolete, 0), merged}, 0},
	} {
		plans := TakeBacks{TakeBackOfReviews(&pullrequest.State{Ended: row.ended, EndedAt: now}, last)}
		if _, objects := plans.objects(); len(objects) != row.objects || plans.Due(true).At.Equal(now) != (row.objects > 0) {
			t.Errorf("%s: got %v", row.rule, plans)
		}
	}
}
