package writeback

import (
	"strings"
	"testing"

	"github.com/holdfast-gitops/holdfast/internal/kustomize"
	"github.com/holdfast-gitops/holdfast/internal/render"
)

func TestNoNewFileLetsAnApplierPruneAllOtherObjects(t *testing.T) {
	type files = map[string]string
	hook := strings.Replace(web, "metadata:\n", "metadata:\n  annotations: {argocd.argoproj.io/hook: PreSync}\n", 1)
	for _, row := range []struct {
		rule    string
		guard   PruneGuard
		files   files
		refused bool
	}{
		{"a folder with a manifest", GuardOn, files{"apps/web.yaml": web}, false},
		{"the first object of an applier", GuardOff, nil, false},
		{"a deleted folder", GuardOn, nil, true},
		{"a subfolder that is not read", GuardOn, files{"apps/moved/web.yaml": web}, true},
		{"an empty kustomization", GuardOn, files{"apps/web.yaml": web, "apps/kustomization.yaml": "resources: []"}, true},
		{"only a hook", GuardOn, files{"apps/web.yaml": hook}, true},
		{"a manifest that the applier does not see", GuardTripped, files{"apps/web.yaml": web}, true},
	} {
		r := Reading{Guard: row.guard, Settings: render.Settings{Tool: render.ArgoCD, Applier: "Application"}}
		got, err := NewPlanner(2, kustomize.Build).Plan("apps", r, &folder{files: row.files}, nil, []Intent{create("debug")})
		if err != nil || (len(got.Files) == 0) != row.refused || row.refused && got.Refused[0].Reason != errLiftsGuard.Error() {
			t.Errorf("%s: wrote %s, refused %v, %v", row.rule, got.Files, got.Refused, err)
		}
	}
}
