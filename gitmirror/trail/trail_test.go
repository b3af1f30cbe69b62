package trail

import (
	"fmt"
	"reflect"
	"strings"
	"testing"
	"time"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
)

// committedEdits reads words of the form object:commit or object:commit:appliedWith.
func committedEdits(words string) (edits []v1alpha1.CommittedEdit) {
	for word := range strings.FieldsSeq(words) {
		parts := append(strings.Split(word, ":"), "")
		edits = append(edits, v1alpha1.CommittedEdit{Object: v1alpha1.ObjectReference{Name: parts[0]}, Commit: parts[1], AppliedWith: parts[2]})
	}
	return edits
}

func TestJoin(t *testing.T) {
	var fifty string
	for i := range 50 {
		fifty += fmt.Sprintf(" o%d:1", i)
	}
	for _, row := range []struct{ says, newer, older, want string }{
		{"newer edits come first", "a:2", "b:1 a:1", "a:2 b:1 a:1"},
		{"an edit in both lists stays applied", "a:2 a:1", "a:1:1 b:0", "a:2 a:1:1 b:0"},
		{"a busy object keeps five edits, and pushes no other out", "a:6", "a:5 a:4 a:3 a:2 a:1 b:0", "a:6 a:5 a:4 a:3 a:2 b:0"},
		{"fifty edits are kept", fifty, "b:0", fifty},
	} {
		if got := Join(committedEdits(row.newer), committedEdits(row.older)); !reflect.DeepEqual(got, committedEdits(row.want)) {
			t.Errorf("%s: got %v", row.says, got)
		}
	}
}

func TestAReviewIsDue(t *testing.T) {
	now, edits := time.Now(), committedEdits("a:1")
	var reviewed Trail
	reviewed.Follow(edits, 0)
	result := reviewed
	result.Reviewed = "1"
	reviewed.TakeReview(result, now)
	later := now.Add(reviewEvery)
	for _, row := range []struct {
		says, tip, committed string
		at                   time.Time
		want                 bool
	}{
		{"when the tip has moved", "2", "a:1", later, true},
		{"not at the same tip", "1", "a:1", later, false},
		{"not soon after the last one", "2", "a:1", now, false},
		{"not before the trail has the newest edit", "2", "a:2 a:1", later, false},
	} {
		if got := reviewed.ReviewDue(row.tip, committedEdits(row.committed), row.at); got != row.want {
			t.Errorf("%s: got %t", row.says, got)
		}
	}
}
