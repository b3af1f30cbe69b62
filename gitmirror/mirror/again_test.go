package mirror

import (
	"slices"
	"strings"
	"testing"
)

func TestARefusalIsNotToldAgainWhenItsWatchStartsAgain(t *testing.T) {
	s := begin(t)
	s.server.Push("main", "bob", "break the build", map[string]string{"apps/kustomization.yaml": "resources: [web.yaml, missing.yaml]"})
	target := s.target()
	s.set(target)
	s.watched()
	s.facts.say("new", "1", "alice")
	s.put("new", "1", "1")
	s.until("the refusal", func(st State) bool { return len(st.Refused) == 1 })

	unwatched := target
	unwatched.Resources = nil
	s.set(unwatched)
	s.set(target)
	s.eventually("the object to be found again", func() bool { return s.counted(s.mirror.opts.Metrics.changes.WithLabelValues(outcomeResync)) == 1 })
	st := s.until("its plan", func(st State) bool { return !st.Busy && !st.Blind })
	s.ends()
	if told := s.refusals(); len(told) != 1 || len(st.Refused) != 1 || st.Refused[0].Author != "alice" {
		t.Errorf("told %q, and the state has %+v", told, st.Refused)
	}
}

func TestAConfirmationOfMoreDeletionsThanWaitIsTold(t *testing.T) {
	s := begin(t)
	target := s.target()
	s.set(target)
	s.watched()
	target.Confirmed = "12-now"
	s.set(target)
	s.eventually("the warning", func() bool {
		return slices.ContainsFunc(s.refusals(), func(told string) bool { return strings.Contains(told, "confirms 12 deletions, and only 0 wait") })
	})
}
