package run_test

import (
	"testing"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
)

func TestACorrectionOfDriftSaysWhetherTheCommitHasAllFiles(t *testing.T) {
	for _, row := range []struct {
		rule, kustomization string
		want                bool
	}{
		{"the folder lists only its own files", "resources: []", true},
		{"a remote base can change without a commit", "resources: [https://git.example/platform//base?ref=main]", false},
	} {
		w := newWorld(t)
		w.commit(map[string]string{"apps/kustomization.yaml": row.kustomization})
		if got := w.request(w.plan(), v1alpha1.ApplyDrift).SelfContained; got != row.want {
			t.Errorf("%s: %t", row.rule, got)
		}
	}
}
