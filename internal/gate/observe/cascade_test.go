package observe

import (
	"slices"
	"testing"

	kustomizev1 "github.com/fluxcd/kustomize-controller/api/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta/testrestmapper"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/kubernetes/scheme"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"

	"github.com/holdfast-gitops/holdfast/internal/argocd"
	"github.com/holdfast-gitops/holdfast/internal/gate"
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

// The plan searches for what an object owns only if it has the object's uid.
func TestANamedDestinationMayBeThisCluster(t *testing.T) {
	const own = "shop:/ConfigMap:shop/web"
	for _, row := range []struct {
		rule       string
		to         argocd.Destination
		trackingID string
		isFollowed bool
	}{
		{"the Application tracks the object here", argocd.Destination{Name: "production"}, own, true},
		{"Argo CD tracks by a label", argocd.Destination{Name: "production"}, "", true},
		{"the object here is another Application's", argocd.Destination{Name: "production"}, "hub-" + own, false},
		{"an address says that the cluster is another one", argocd.Destination{Server: "https://spoke.example.org"}, own, false},
	} {
		live := &corev1.ConfigMap{ObjectMeta: metav1.ObjectMeta{
			Namespace: "shop", Name: "web", UID: "1", Annotations: map[string]string{"argocd.argoproj.io/tracking-id": row.trackingID},
		}}
		c := cluster{Client: fake.NewClientBuilder().WithRESTMapper(testrestmapper.TestOnlyStaticRESTMapper(scheme.Scheme)).WithObjects(live).Build()}
		a := &argocd.Application{ObjectMeta: metav1.ObjectMeta{Name: "shop"}}
		a.Spec.Destination = row.to
		a.Status.Resources = []argocd.ResourceStatus{{Resource: argocd.Resource{Kind: "ConfigMap", Namespace: "shop", Name: "web"}}}

		deleted, err := c.ofApplication(t.Context(), a)
		isFollowed := slices.ContainsFunc(deleted, func(d gate.Dependent) bool { return d.UID == "1" })
		if err != nil || len(deleted) == 0 || isFollowed != row.isFollowed {
			t.Errorf("%s: got %+v, %v", row.rule, deleted, err)
		}
	}
}
