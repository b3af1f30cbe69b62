package mirror

import (
	"strings"
	"testing"
	"time"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	core "github.com/holdfast-gitops/holdfast/gitmirror/target"
)

func TestAnEditThatTheApplierUndoesIsJudgedByWhatTheCommitsSay(t *testing.T) {
	s := begin(t)
	before := strings.TrimSpace(s.server.Git("rev-parse", "main"))
	s.put("web", "1", "1")
	s.set(s.target())
	s.watched()
	s.put("web", "2", "2")
	tip := s.until("the commit", func(st core.Report) bool { return st.Pushed != "" && !st.Busy }).Tip
	if undone := s.mirror.Undone(apps, before, time.Now()); len(undone) > 0 {
		t.Errorf("undone while it is live: %+v", undone)
	}
	s.write("kustomize-controller", "web", "3", "1")
	s.eventually("the undoing to be seen", func() bool { return len(s.mirror.Undone(apps, "", time.Time{})) == 1 })
	s.until("all to be dealt with", func(st core.Report) bool { return !st.Busy })
	for _, row := range []struct {
		applied string
		want    v1alpha1.EditState
		shown   string
	}{
		{before, v1alpha1.EditOvertaken, ""},
		{tip, v1alpha1.EditOverridden, "ConfigMap shop/web (data.value)"},
	} {
		undone := s.mirror.Undone(apps, row.applied, time.Now())
		if len(undone) != 1 || undone[0].State != row.want {
			t.Errorf("with %s applied: %+v, want %s", row.applied, undone, row.want)
		}
		if st, _ := s.mirror.State(apps); strings.Join(st.Overridden, "") != row.shown {
			t.Errorf("with %s applied the target shows %v", row.applied, st.Overridden)
		}
	}
}
