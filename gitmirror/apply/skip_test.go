package apply

import (
	"testing"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/gitmirror/apply/run"
)

func TestWhichRequestTheListOfSkipsStandsFor(t *testing.T) {
	noRun := &v1alpha1.ApplyRequest{NoRun: true, EditedSince: "applied"}
	for _, row := range []struct {
		rule    string
		seen    Seen
		request *v1alpha1.ApplyRequest
		want    bool
	}{
		{"an untouched app is listed", Seen{SameAs: "applied"}, noRun, true},
		{"nothing is listed without a new request", Seen{SameAs: "applied"}, nil, false},
		{"a push that reverts an edit needs a run, although the files are equal", Seen{SameAs: "applied"}, &v1alpha1.ApplyRequest{EditedSince: "applied"}, false},
		{"an app with a committed edit gets its own request", Seen{}, noRun, false},
		{"an app with an edit in review gets its own request", Seen{SameAs: "applied", Protection: &run.Protection{}}, noRun, false},
		{"an app whose last run has failed gets its own request", Seen{SameAs: "older"}, noRun, false},
		{"an app that a dependent needs gets its own request", Seen{SameAs: "applied", Due: v1alpha1.ApplyDependency}, noRun, false},
	} {
		if got := OnlySkips(row.seen, row.request); got != row.want {
			t.Errorf("%s: got %t", row.rule, got)
		}
	}
}
