package capture

import (
	"testing"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/gitmirror/audit/fact"
)

func TestByAdmissionADocumentGoesOnlyIfNoApplierCanHaveDeletedTheObject(t *testing.T) {
	const account = "system:serviceaccount:"
	c, _ := Consider(Seen{Resource: "deployments", Old: parsed(t, web)})
	editors := Editors{Listed: &v1alpha1.Editors{ServiceAccounts: []string{"*/*", "ci/deployer", "shop/flux", "argocd/a-argocd-application-controller"}}}
	for _, row := range []struct {
		user, learned string
		goes          bool
	}{
		{"alice", "", true},
		{account + "ci:deployer", "", true},
		{account + "ci:other", "", false},
		{account + "shop:flux", "", false},
		{account + "argocd:a-argocd-application-controller", "", false},
		{account + "ci:deployer", "argocd-controller", false},
		{"hub", "kustomize-controller", false},
		{account + "kube-system:generic-garbage-collector", "", false},
	} {
		f := Admitted(c, &fact.Fact{Username: row.user, UserAgent: row.learned, Admitted: true}, "shop/flux")
		edit, skip := Decide(c, f)
		if skip == "" {
			edit, skip = editors.Admit(edit, c, f)
		}
		if goes := skip == "" && edit.Intent.Kept == ""; goes != row.goes {
			t.Errorf("%+v: skip %q, kept %q", row, skip, edit.Intent.Kept)
		}
	}
}
