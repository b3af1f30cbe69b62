package mirror

import (
	"encoding/json"
	"sync/atomic"
	"testing"

	"github.com/holdfast-gitops/holdfast/internal/kustomize"
	"github.com/holdfast-gitops/holdfast/internal/render"
)

func TestABuildCountsAgainstItsTargetAndNotItsNamespace(t *testing.T) {
	var built atomic.Bool
	s := begin(t, func(o *Options) {
		o.Build = func(team string) render.Build {
			return func(folder string, files map[string][]byte) ([]json.RawMessage, error) {
				if team != apps.String() {
					t.Errorf("a build of the team %q", team)
				}
				built.Store(true)
				return kustomize.Build(folder, files)
			}
		}
	})
	s.server.Push("main", "bob", "overlay", map[string]string{"apps/kustomization.yaml": "resources: [web.yaml]\ncommonAnnotations: {a: b}\n"})
	s.put("web", "1", "1")
	s.set(s.target())
	s.watched()
	s.put("web", "2", "2")
	s.eventually("a build", built.Load)
}
