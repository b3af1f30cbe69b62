package mirror

import (
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
)

func TestAFetchThatKeepsFailingIsReportedWithoutAnEdit(t *testing.T) {
	t.Parallel()
	s := begin(t)
	s.server.Intercept(func(w http.ResponseWriter, r *http.Request, next http.Handler) {
		if r.Method == http.MethodGet { // the list of refs, which is all that a GitProvider asks for
			next.ServeHTTP(w, r)
			return
		}
		w.WriteHeader(http.StatusBadRequest)
	})
	s.set(s.target())
	s.until("the report", func(st State) bool { return st.FetchErr != "" })
	s.server.Intercept(nil)
	s.until("its end", func(st State) bool { return st.FetchErr == "" && st.Tip != "" })
}

func TestARefusalFromBeforeTheStartStandsUntil(t *testing.T) {
	for says, end := range map[string]func(*stage, Target){
		"its object changes": func(s *stage, _ Target) { s.put("web", "1", "1") },
		"an apply succeeds":  func(s *stage, t Target) { t.AppliedAt = time.Now(); s.set(t) },
		"a push, if there is no trigger": func(s *stage, _ Target) {
			s.server.Push("main", "bob", "remove it", map[string]string{"apps/web.yaml": "", "README.md": "Empty."})
		},
	} {
		t.Run(says, func(t *testing.T) {
			s := begin(t)
			target := s.target()
			target.Refused = []v1alpha1.RefusedEdit{{Object: "ConfigMap shop/web", Checksum: "deleted", Reason: v1alpha1.ConfirmDeletionsAnnotation}}
			s.set(target)
			s.watched()
			if st, _ := s.mirror.State(apps); len(st.Refused) != 1 || !strings.Contains(st.Refused[0].Reason, "delete its document") {
				t.Fatalf("refused: %+v", st.Refused)
			}
			end(s, target)
			s.until("its end", func(st State) bool { return len(st.Refused) == 0 })
		})
	}
}

func TestAWatchGoesOnWhileOtherVersionsComeAndGo(t *testing.T) {
	s := begin(t)
	s.put("web", "1", "1")
	for _, served := range []string{"", "v1 v2", ""} {
		target := s.target()
		target.Resources[0].Served = served
		s.set(target)
		s.watched()
	}
	s.put("web", "2", "2")
	s.until("the commit", func(st State) bool { return st.Pushed != "" })
	if n := s.counted(s.mirror.opts.Metrics.changes.WithLabelValues(outcomeResync)); n != 1 {
		t.Errorf("%v watches began", n)
	}
}
