package why

import (
	"strings"
	"testing"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
)

func TestAnEditOfAPullRequest(t *testing.T) {
	edit := func(state string) string {
		return `committed: [{object: ` + web + `, author: alice, commit: c1, at: "2030-01-02T03:04:05Z", review: {url: u7, state: ` + state + `}}], `
	}
	open := func(fields string) string { return `pullRequest: {url: u7, ` + fields + `}, ` }
	by := func(authors string) string { return `objects: [{object: ` + web + `, authors: [` + authors + `]}]` }
	push := func(year, after string) string {
		return `changes: [{object: ` + web + `, at: "` + year + `-01-01T00:00:00Z", after: ` + after + `}], `
	}
	const inReview, closed = "InReview PullRequestOpen", "NotMerged PullRequestClosed"
	for _, row := range []struct {
		rule, status, want, says string
		undo                     bool
	}{
		{"is in review", edit("Open") + open(by("alice")), inReview, "pull request u7", true},
		{"also if only the request names it", open(by("alice")), inReview, "", true},
		{"or only the list of edits", edit("Open") + open(""), inReview, "", true},
		{"also while the host opens the request", strings.Replace(edit("Open"), "url: u7", "branch: a", 1), inReview, "the review branch a", true},
		{"not after its undo in that request", `committed: [{object: ` + web + `, commit: c2, undoes: c1, review: {state: Open}}, ` +
			`{object: ` + web + `, commit: c1, state: Undone, review: {state: Open}}], ` + open(""), "Mirrored", "", false},
		{"not if the request has only other objects", open("objects: [{object: {kind: Job, name: a}}]"), "Mirrored", "", false},
		{"may be in a later request", open("") + "otherPullRequests: [{url: u8, " + by("alice") + "}], ", inReview, "pull request u8", true},
		{"is found by its branch", edit("Open, branch: a") + open("branch: a") + "otherPullRequests: [{url: u8, branch: b}], ", inReview, "pull request u7", true},
		{"outlasts a close for a while", edit("Open") + open(`closedAt: "2030-01-02T03:04:05Z"`), "InReview PullRequestClosed", "grace period", true},
		{"makes the applier wait with a deletion", edit("Open") + open("objects: [{action: Delete}]"), inReview, "app waits", true},
		{"yields to a later push", open("superseded: [{object: " + web + "}]"), "Mirrored note:EditSuperseded", "", false},
		{"has an undo with several authors too, because the holder can restore", edit("Open") + open(by("bob")), inReview, "", true},
		{"says what a person must do", edit("Open") + open("message: resolve it"), inReview, "resolve it", true},
		{"names a failing API", failing("Pushed", "PullRequestFailed") + open(by("alice")), inReview + " note:PushBlocked", "", true},
		{"is mirrored after the merge", edit("Merged"), "Mirrored", "", false},
		{"is not merged after a close", edit("Closed") + push("2029", "c0"), closed, "pull request u7", false},
		{"or after a merge without it", strings.Replace(edit("Merged"), "review:", "state: NotMerged, review:", 1), closed, "merged without the edit of alice", false},
		{"until a later push", edit("Closed") + push("2031", "c0"), "Mirrored", "", false},
		{"whose clock may be wrong", edit("Closed") + push("2029", "c1"), "Mirrored", "", false},
	} {
		answer := Explain(question(t, byFlux), []Mirror{mirror(t, row.status+inGit)})
		finding := answer.Findings[0]
		if got := brief(answer); got != row.want || (finding.Undo != "") != row.undo {
			t.Errorf("%s: got %s, undo %q", row.rule, got, finding.Undo)
		}
		if reason := finding.Reason; reason != nil && !strings.Contains(reason.Message+reason.Remedy, row.says) {
			t.Errorf("%s: got %+v", row.rule, reason)
		}
	}
}

func TestANoteSaysForWhichRequestAnApplyWaits(t *testing.T) {
	for branch, want := range map[string]string{"a": "an apply waits for the request of this edit: words", "b": "words"} {
		m := mirror(t, "pullRequest: {branch: a, objects: [{object: "+web+"}]}, "+inGit)
		obstacle := &v1alpha1.Obstacle{Reason: v1alpha1.ReasonWaitingForReview, Message: "words", ReviewBranch: branch}
		m.Trigger = &v1alpha1.FluxTrigger{Status: v1alpha1.TriggerStatus{Obstacle: obstacle}}
		if notes := Explain(question(t, byFlux), []Mirror{m}).Findings[0].Notes; len(notes) != 1 || notes[0].Message != want {
			t.Errorf("for %s: %+v", branch, notes)
		}
	}
}

func TestTheHistoryShowsACloseDuringItsGracePeriod(t *testing.T) {
	m := mirror(t, `committed: [{object: `+web+`, review: {branch: a, state: Open}}], pullRequest: {branch: a, closedAt: "2030-01-02T03:04:05Z"}, `+inGit)
	if got := Explain(question(t, byFlux), []Mirror{m}).Findings[0].History[0]; got.Review.State != v1alpha1.ReviewClosed || got.State != v1alpha1.EditInReview {
		t.Errorf("the edit is %s, and its review %s", got.State, got.Review.State)
	}
}
