package argocd

import (
	"testing"
	"time"

	"github.com/holdfast-gitops/holdfast/internal/argocd"
)

func TestAnApplicationIsReportedAsBehindOnlyIfThatLasts(t *testing.T) {
	synced := func(s *Seen) {
		held(s)
		s.Application.Status.History = []argocd.Revision{{Revision: commit}}
	}
	atRest := says(t, seen(synced, compared(commit)))
	for _, row := range []struct {
		rule      string
		behindFor time.Duration
		change    change
		written   bool
	}{
		{"a new commit waits for gitmirror's word", 4 * time.Second, func(*Seen) {}, false},
		{"after five seconds, the status says so", 5 * time.Second, func(*Seen) {}, true},
		{"other news are written at once", 0, func(s *Seen) { s.Lease = "argocd/new-holder" }, true},
	} {
		t.Run(row.rule, func(t *testing.T) {
			s := seen(synced, atRest, compared(other), row.change)
			s.BehindFor = row.behindFor
			act := WithoutPassing(s, Decide(s))
			switch {
			case !NewlyBehind(s), (act.Status != nil) != row.written:
				t.Errorf("the action is %+v", act)
			case row.written && !act.Status.BehindSince.Time.Equal(now.Add(-row.behindFor)):
				t.Errorf("it is behind since %s", act.Status.BehindSince)
			case !row.written && act.Recheck != time.Second:
				t.Errorf("the holder looks again after %s", act.Recheck)
			}
		})
	}
}
