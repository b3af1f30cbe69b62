package branch_test

import (
	"testing"

	"sigs.k8s.io/kustomize/api/types"

	"github.com/holdfast-gitops/holdfast/gitmirror/branch"
	"github.com/holdfast-gitops/holdfast/internal/gitstore/gitstoretest"
	"github.com/holdfast-gitops/holdfast/internal/render"
	"github.com/holdfast-gitops/holdfast/internal/writeback"
)

func TestACommitConcernsAnApplierUnlessItIsProvablyUnrelated(t *testing.T) {
	s := gitstoretest.New(t)
	before := s.Push("main", "bob", "start", map[string]string{
		"apps/web/kustomization.yaml": "resources: [../../base]\nnamePrefix: a-\npatches: [{path: ../patch.yaml}]\n" +
			"configMapGenerator: [{name: a, files: [key=../../config/Caddyfile]}]\n",
		"base/kustomization.yaml":        "components: [../parts/v1.2]\n",
		"apps/remote/kustomization.yaml": "resources: ['https://example.org/a']\n",
		"apps/plugin/kustomization.yaml": "transformers: [t.yaml]\n",
	})
	repo, history := open(t, s), branch.NewHistory()
	for _, row := range []struct {
		folder, changed string
		same            bool
	}{
		{"apps/web", "apps/db/db.yaml", true},
		{"apps/web", "config/other", true},
		{"apps/web", "apps/web/web.yaml", false},
		{"apps/web", "base/db.yaml", false},
		{"apps/web", "parts/v1.2/a.yaml", false},
		{"apps/web", "apps/patch.yaml", false},
		{"apps/web", "config/Caddyfile", false},
		{"apps/web", ".sourceignore", false},
		{"apps/web", "of-the-applier/a.yaml", false},
		{"apps/web", "README.md", true},
		{"apps/remote", "README.md", false},
		{"apps/plugin", "README.md", false},
		{".", "README.md", false},
	} {
		after := s.Push("main", "bob", "change", map[string]string{row.changed: "# " + before})
		if _, err := repo.Fetch(t.Context(), "main"); err != nil {
			t.Fatal(err)
		}
		v := branch.View{Repository: repo, Folder: row.folder, Closed: true, Reading: writeback.Reading{Settings: render.Settings{Overrides: types.Kustomization{Components: []string{"of-the-applier"}}}}}
		if _, onlyEdits := history.Edited(v, nil, before, after); history.Same(v, before, after) != row.same || onlyEdits != row.same {
			t.Errorf("%s after a push to %s: want the same: %t", row.folder, row.changed, row.same)
		}
		before = after
	}
}
