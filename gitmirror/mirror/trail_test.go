package mirror

import (
	"fmt"
	"reflect"
	"strings"
	"testing"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	core "github.com/holdfast-gitops/holdfast/gitmirror/target"
	"github.com/holdfast-gitops/holdfast/internal/writeback"
)

func TestTheTrailFollowsAnEditUntilItIsApplied(t *testing.T) {
	s := begin(t)
	web := v1alpha1.ObjectReference{Kind: "ConfigMap", Namespace: "shop", Name: "web"}
	start := s.server.Push("main", "bob", "what is not mirrored", map[string]string{"apps/key.yaml": "{apiVersion: v1, kind: Secret, metadata: {name: key}}"})
	s.put("web", "1", "1")
	target := s.target()
	target.Before.Committed = []v1alpha1.CommittedEdit{{Object: web, Commit: "from before the start"}}
	s.set(target)
	s.watched()
	trail := s.until("the files", func(st core.Report) bool { return st.Trail.FileCount > 0 }).Trail
	if trail.FileCount != 1 || trail.FileTable != ",ConfigMap,shop,web,apps/web.yaml\n" {
		t.Errorf("files: %v", trail.FileTable)
	}

	target.Suspended = true
	s.set(target)
	s.facts.say("web", "2", "alice")
	s.put("web", "2", "2")
	trail = s.until("the edit to wait", func(st core.Report) bool { return st.Trail.WaitingCount == 1 }).Trail
	if got := trail.Waiting[0]; got.Object != web || got.Author != "alice" {
		t.Errorf("waiting: %v", got)
	}

	target.Suspended = false
	s.set(target)
	trail = s.until("the commit", func(st core.Report) bool { return st.Pushed != "" }).Trail
	commit := s.server.Git("rev-parse", "main")
	if got := trail.Committed[0]; len(trail.Committed) != 2 || trail.WaitingCount != 0 ||
		!reflect.DeepEqual(got, v1alpha1.CommittedEdit{Object: web, Action: v1alpha1.EditUpdate, Author: "alice", Commit: commit, At: got.At,
			ID: s.server.Git("log", "-1", "--format=%(trailers:key=Holdfast-Edits,valueonly,separator=)", "main"), State: v1alpha1.EditCommitted, Live: true,
			Changed: &v1alpha1.ChangedFields{Fields: []string{"data.value"}}}) {
		t.Errorf("after the push: %v", trail)
	}

	target.Applied = start
	s.set(target)
	s.mirror.running(apps).markApplied()
	if st, _ := s.mirror.State(apps); st.Trail.Committed[0].AppliedWith != "" {
		t.Errorf("an older commit has applied it: %v", st.Trail.Committed[0])
	}
	target.Applied = s.server.Push("main", "bob", "later", map[string]string{"README.md": "Later."})
	s.set(target)
	trail = s.until("the apply", func(st core.Report) bool { return st.Trail.Committed[0].AppliedWith == target.Applied }).Trail
	if trail.Committed[1].AppliedWith != "" {
		t.Errorf("a commit that the branch lacks counts as applied: %v", trail.Committed[1])
	}
}

func TestAnEditIsAppliedIfItsCommitNeedsNoRun(t *testing.T) {
	s := begin(t)
	target := s.target()
	target.Applied = s.server.Tip("main")
	target.Settled = s.server.Push("main", "alice", "edits that cancel out", map[string]string{"README.md": "Later."})
	target.Before.Committed = []v1alpha1.CommittedEdit{{Commit: target.Settled}}
	s.set(target)
	s.until("the state", func(st core.Report) bool { return st.Trail.Committed[0].State == v1alpha1.EditApplied })
}

func TestRefusalsAreCountedByReasonAndByAHundredKinds(t *testing.T) {
	s, m := &stage{T: t}, NewMetrics()
	for i := range 103 {
		r := writeback.Refusal{Code: writeback.Variable}
		r.Object.Group, r.Object.Kind = "example.org", fmt.Sprint("Kind", i%102)
		m.countRefusal(r.Object, r.Code)
	}
	first, other := s.counted(m.refusals.WithLabelValues("Kind0.example.org", "Variable")), s.counted(m.refusals.WithLabelValues("other", "Variable"))
	if all := s.counted(m.refused); first != 2 || other != 2 || all != 103 {
		t.Errorf("first kind %v, other kinds %v, all %v", first, other, all)
	}
}

func TestAnEventNamesTheEditsThatAForcePushDrops(t *testing.T) {
	s := begin(t)
	start := s.server.Tip("main")
	s.put("web", "1", "1")
	s.set(s.target())
	s.watched()
	s.facts.say("web", "2", "alice")
	s.put("web", "2", "2")
	edit := s.until("the commit", func(st core.Report) bool { return st.Pushed != "" }).Pushed

	s.server.Git("update-ref", "refs/heads/main", start)
	pushed := s.server.Push("main", "carol", "instead", map[string]string{"apps/web.yaml": manifestOf("web", "3")})
	trail := s.until("the review", func(st core.Report) bool {
		return st.Trail.Committed[0].DroppedAt != nil && len(st.Trail.Changes) > 0 && st.Trail.Changes[0].Commit == pushed
	}).Trail
	if got := trail.Changes[0]; got.Author != "carol" || fmt.Sprint(got.Fields) != "[data.value]" {
		t.Errorf("the push: %+v", got)
	}
	s.eventually("the Event", func() bool { return len(s.refusals()) > 0 })
	if told := s.refusals(); len(told) != 1 || !strings.Contains(told[0], "edits of ConfigMap shop/web: by alice in commit "+edit[:10]+" (data.value).") {
		t.Errorf("told %q", told)
	}
}

func TestATargetThatComesBackKnowsTheEditsThatStillWait(t *testing.T) {
	s := begin(t)
	s.server.Hook("exit 1")
	defer s.server.Hook("") // so that the stop can push
	s.put("web", "1", "1")
	s.set(s.target())
	s.watched()
	s.facts.say("web", "2", "alice")
	s.put("web", "2", "2")
	s.until("the rejection", func(st core.Report) bool { return len(st.Stuck) == 1 })
	s.mirror.Remove(apps)
	s.set(s.target())
	s.until("the edit", func(st core.Report) bool {
		return len(st.Stuck) == 1 && len(st.Trail.Waiting) == 1 && st.Trail.Waiting[0].Author == "alice"
	})
}
