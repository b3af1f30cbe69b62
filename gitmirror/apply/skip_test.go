package apply

import (
	"testing"
	"time"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/gitmirror/apply/run"
)

func TestWhichRequestTheListOfSkipsStandsFor(t *testing.T) {
	start := time.Date(2030, 1, 2, 12, 0, 0, 0, time.UTC)
	isPush := func(s *Seen) { s.Branch.ForeignMoves = 1 }
	for _, row := range []struct {
		rule   string
		change func(*Seen)
		want   bool
	}{
		{"an app is listed for a push to other files", isPush, true},
		{"an app is listed for the commit of another app's edit", func(*Seen) {}, true},
		{"an Application is listed too", func(s *Seen) { isPush(s); s.RunIfTouched, s.ArgoCD = false, true }, true},
		{"an app that runs at each push is not listed", func(s *Seen) { isPush(s); s.RunIfTouched = false }, false},
		{"an app that the list cannot name gets its own request", func(s *Seen) { s.MayBeListed = false }, false},
		{"a push that reverts an edit needs a run, although the files are equal", func(s *Seen) { isPush(s); s.LiveSince = "" }, false},
		{"an app with a committed edit gets its own request", func(s *Seen) { s.SameAs = "" }, false},
		{"an app with an edit in review gets its own request", func(s *Seen) { s.Protection = &run.Protection{} }, false},
		{"an app whose last run has failed gets its own request", func(s *Seen) { s.LiveSince = "failed" }, false},
		{"an app that a dependent needs gets its own request", func(s *Seen) { s.Due = v1alpha1.ApplyDependency }, false},
		{"an app for which a user waits gets its own request", func(s *Seen) { s.Hurry = true }, false},
	} {
		t.Run(row.rule, func(t *testing.T) {
			s := Seen{
				Now: start, Branch: Branch{Tip: "tip"}, Held: true, QuietPeriod: 30 * time.Second, MaxWait: 5 * time.Minute,
				Request: &v1alpha1.ApplyRequest{ID: "r1", Commit: "applied"}, Handled: &v1alpha1.HandledRequest{ID: "r1", Outcome: v1alpha1.OutcomeSucceeded},
				Memory: Memory{behindSince: start}, SameAs: "applied", LiveSince: "applied", RunIfTouched: true, MayBeListed: true,
			}
			row.change(&s)
			wait := Decide(s).Wait
			s.Now = s.Now.Add(wait)
			if d := Decide(s); d.Ask == nil || d.Listed != row.want || row.want && wait != 2*time.Second {
				t.Errorf("after %s, the decision is %+v", wait, d)
			}
		})
	}
}
