package apply

import (
	"testing"
	"time"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/gitmirror/apply/run"
	"github.com/holdfast-gitops/holdfast/internal/binding"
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

func TestASkipCountsOnItsWayAndIsLostAfterThreeSeconds(t *testing.T) {
	start := time.Date(2030, 1, 2, 12, 0, 0, 0, time.UTC)
	skipOf := func(commit string) v1alpha1.Skip {
		return binding.SkipOf("web", "main", &v1alpha1.ApplyRequest{Commit: commit, EditedSince: "c0"})
	}
	for _, row := range []struct {
		rule, key, listed string
		after             time.Duration
		counts            string
		remaining         time.Duration
		isLost            bool
	}{
		{"a skip on its way counts in place of the list", "web", "c1", time.Second, "c2", 2 * time.Second, false},
		{"a skip that has arrived is not awaited any more", "web", "c2", time.Second, "c2", 0, false},
		{"a skip that has not arrived in time is lost", "web", "c1", 3 * time.Second, "c1", 0, true},
		{"a skip that is found late is not lost", "web", "c2", time.Minute, "c2", 0, false},
		{"a new request ends the wait, because it changes the key", "other", "c1", time.Minute, "c1", 0, false},
	} {
		now := start.Add(row.after)
		next, skips := AwaitSkip(skipOf("c2"), start).Follow(row.key, []v1alpha1.Skip{skipOf(row.listed)}, now)
		if len(skips) != 1 || skips[0].Commit != row.counts || next.Remaining(now) != row.remaining || next.IsLost != row.isLost {
			t.Errorf("%s: got %+v and %+v", row.rule, next, skips)
		}
	}
}
