package observe

import (
	"testing"

	kustomizev1 "github.com/fluxcd/kustomize-controller/api/v1"
)

func TestASourceIsTheSameInEachSpelling(t *testing.T) {
	type reference = kustomizev1.CrossNamespaceSourceReference
	source := func(ref reference) reference {
		k := kustomizev1.Kustomization{Spec: kustomizev1.KustomizationSpec{SourceRef: ref}}
		k.Namespace = "team"
		return sourceOf(k)
	}
	for ref, want := range map[reference]bool{
		{Kind: "GitRepository", Name: "web", Namespace: "team"}:                         true,
		{Kind: "GitRepository", Name: "web", APIVersion: "source.toolkit.fluxcd.io/v1"}: true,
		{Kind: "GitRepository", Name: "web", Namespace: "other"}:                        false,
		{Kind: "OCIRepository", Name: "web"}:                                            false,
	} {
		if same := source(ref) == source(reference{Kind: "GitRepository", Name: "web"}); same != want {
			t.Errorf("%+v: the same is %t", ref, same)
		}
	}
}
