package v1alpha1

import (
	"fmt"
	"testing"
)

func TestAMessageNamesAReferenceAsKubernetesDoes(t *testing.T) {
	ref := NamespacedReference{Namespace: "flux-system", Name: "apps"}
	got := fmt.Sprintf("%v, %v", ref, ApplierReference{Kind: "Kustomization", NamespacedReference: ref})
	if got != "flux-system/apps, Kustomization flux-system/apps" {
		t.Error(got)
	}
}
