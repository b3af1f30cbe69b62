package mirror

import (
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	core "github.com/holdfast-gitops/holdfast/gitmirror/target"
	"github.com/holdfast-gitops/holdfast/internal/gitstore"
	"github.com/holdfast-gitops/holdfast/internal/gitstore/bases"
	"github.com/holdfast-gitops/holdfast/internal/object/tracking"
)

// withBases lets the mirror fetch from loopback.
func withBases(t *testing.T) func(*Options) {
	var hosts gitstore.Hosts
	if err := hosts.Add("127.0.0.1"); err != nil {
		t.Fatal(err)
	}
	return func(o *Options) { o.Bases = bases.New(t.Context(), hosts, "the list", t.TempDir()) }
}

// pushRemoteBase gives a folder one remote base, on a host of its own.
func (s *stage) pushRemoteBase(folder string, host http.HandlerFunc) {
	server := httptest.NewServer(host)
	s.Cleanup(server.Close)
	s.server.Push("main", "bob", "a remote base", map[string]string{folder + "/kustomization.yaml": "resources: ['" + server.URL + "/base.yaml']\n"})
}

// putApplied is put for a ConfigMap of the Kustomization with the same name. Its value is its version.
func (s *stage) putApplied(name, version string) {
	s.Helper()
	obj := configMapOf("kubectl", name, version, version)
	obj.SetLabels(map[string]string{tracking.KustomizationName: name, tracking.KustomizationNamespace: "flux-system"})
	s.store(obj)
}

// patchIn returns the patch that an edit of a ConfigMap has put into a folder, or "".
func (s *stage) patchIn(folder, object string) string {
	file := folder + "/" + object + "-configmap-patch.yaml"
	if s.server.Git("ls-tree", "main", file) == "" {
		return ""
	}
	return s.server.Git("show", "main:"+file)
}

func TestAHostThatHangsOrAnswersWithoutEndDelaysNoOtherTeam(t *testing.T) {
	s := begin(t, withBases(t))
	answers := make(chan struct{})
	s.pushRemoteBase("hanging", func(w http.ResponseWriter, r *http.Request) {
		select {
		case <-answers:
			fmt.Fprint(w, manifestOf("hanging", "1"))
		case <-r.Context().Done():
		}
	})
	s.pushRemoteBase("endless", func(w http.ResponseWriter, _ *http.Request) {
		for _, err := w.Write(nil); err == nil; {
			_, err = io.WriteString(w, strings.Repeat("#", 1<<16))
		}
	})
	for _, name := range []string{"hanging", "endless", "web"} {
		s.putApplied(name, "1")
	}
	for _, folder := range []string{"hanging", "endless"} { // on the same branch, so one goroutine plans for all three
		team := s.target()
		team.Name.Namespace, team.Folder = folder, folder
		team.Applier.Kind, team.Applier.Namespace, team.Applier.Name = "Kustomization", "flux-system", folder
		s.set(team)
	}
	s.set(s.target())
	s.watched()
	hanging := apps
	hanging.Namespace = "hanging"
	s.eventually("the watch of the team whose host hangs", func() bool { st, _ := s.mirror.State(hanging); return !st.Blind })
	s.facts.say("hanging", "2", "carol")
	s.putApplied("hanging", "2")
	s.eventually("the cause in its state", func() bool {
		st, _ := s.mirror.State(hanging)
		return strings.Contains(st.PathErr, "wait for the remote base 127.0.0.1")
	})

	s.facts.say("web", "2", "alice")
	s.putApplied("web", "2")
	s.until("the other team's commit", func(st core.Report) bool { return st.Pushed != "" && !st.Busy }) // a fetch may take twice that bound
	s.facts.say("endless", "2", "dave")
	s.putApplied("endless", "2")
	s.eventually("the refusal", func() bool {
		return slices.ContainsFunc(s.refusals(), func(told string) bool { return strings.Contains(told, "it has more than 8 MiB") })
	})

	close(answers)
	s.eventually("the edit that has waited", func() bool { return strings.Contains(s.patchIn("hanging", "hanging"), `value: "2"`) })
	if got := s.server.Git("log", "--format=%an", "main", "--", "hanging"); got != "carol\nbob" {
		t.Errorf("by %s", got)
	}
}

func TestAnEditOutlastsAnOutageAndSeesATagThatHasMoved(t *testing.T) {
	s := begin(t, withBases(t))
	var base atomic.Pointer[string] // nil: the host is down
	base.Store(new(manifestOf("web", "1")))
	s.pushRemoteBase("apps", func(w http.ResponseWriter, _ *http.Request) {
		if text := base.Load(); text != nil {
			fmt.Fprint(w, *text)
			return
		}
		w.WriteHeader(http.StatusServiceUnavailable)
	})
	s.put("web", "1", "1")
	s.set(s.target())
	s.until("the first render", func(st core.Report) bool { return !st.Blind && !st.Busy && st.Trail.FileCount == 1 })

	base.Store(nil)
	s.write("kustomize-controller", "web", "2", "moved") // Flux has applied a version that gitmirror has not seen
	s.put("web", "3", "edited")
	s.until("the cause", func(st core.Report) bool { return strings.Contains(st.PathErr, "status 503") })
	base.Store(new(manifestOf("web", "moved")))
	s.eventually("the commit", func() bool { return strings.Contains(s.patchIn("apps", "web"), "value: edited") })
	if told := s.refusals(); len(told) > 0 {
		t.Errorf("told: %q", told)
	}
}
