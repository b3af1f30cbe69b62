package mirror

import (
	"strings"
	"testing"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	core "github.com/holdfast-gitops/holdfast/gitmirror/target"
)

// The Git host refuses alice's edits of two ConfigMaps. An apply then resets the one of web, which is at version 2.
func TestAWaitingEditThatTheAPIServerRejectsIsNotCommitted(t *testing.T) {
	t.Parallel()
	const told = "an apply has undone an edit of ConfigMap shop/web (data.value) by alice, because the API server accepts the object only " +
		"without it; it objects to ResourceQuota small. Git does not get the edit"
	for _, row := range []struct {
		rule, annotation string
		ends             bool
	}{
		{"the injector has dropped the field from this write", "replaces:2\nResourceQuota small", true},
		{"an annotation from an earlier write ends no edit", "replaces:1\nResourceQuota small", false},
		{"a write that was not rejected ends no edit", "", false},
	} {
		t.Run(row.rule, func(t *testing.T) {
			s := begin(t)
			s.server.Push("main", "bob", "more", map[string]string{"apps/db.yaml": manifestOf("db", "1")})
			s.put("web", "1", "1")
			s.put("db", "1", "1")
			s.set(s.target())
			s.watched()
			s.server.Hook(`echo "frozen" >&2; exit 1`)
			s.facts.say("web", "2", "alice")
			s.put("web", "2", "2")
			s.facts.say("db", "3", "alice")
			s.put("db", "3", "2")
			s.until("both edits to wait", func(st core.Report) bool { return st.Pending == 2 && st.PushErr != "" })

			applied := configMapOf("kustomize-controller", "web", "4", "1")
			applied.SetAnnotations(map[string]string{v1alpha1.RejectedAnnotation: row.annotation})
			s.store(applied)
			s.until("the write", func(st core.Report) bool { return st.Pending == 1 || len(s.mirror.Undone(apps, "", st.MovedAt)) == 1 })
			s.server.Hook("")
			s.until("the pushes", func(st core.Report) bool { return st.Pending == 0 && !st.Busy })

			for name, isCommitted := range map[string]bool{"web": !row.ends, "db": true} {
				if file := s.server.Git("show", "main:"+fileOf(name)); strings.Contains(file, `value: "2"`) != isCommitted {
					t.Fatalf("Git has\n%s\nThe Events are %q", file, s.refusals())
				}
			}
			if !row.ends {
				return
			}
			s.eventually("the Event", func() bool { return strings.Contains(strings.Join(s.refusals(), "\n"), told) })
			st := s.until("the entry for holdfast why", func(st core.Report) bool { return len(st.Trail.Missed) == 1 })
			if missed := st.Trail.Missed[0]; missed.Object.Name != "web" || missed.Author != "alice" || missed.Code != "Overtaken" {
				t.Errorf("the status has %+v", missed)
			}
		})
	}
}
