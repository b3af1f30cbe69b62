package tracking

import (
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
)

func tracking(id string) Marks {
	return Of(&metav1.ObjectMeta{Annotations: map[string]string{"argocd.argoproj.io/tracking-id": id}})
}

func TestEachMarkIsRead(t *testing.T) {
	got := Of(&metav1.ObjectMeta{
		Labels: map[string]string{
			"kustomize.toolkit.fluxcd.io/namespace": "a", "kustomize.toolkit.fluxcd.io/name": "apps",
			"helm.toolkit.fluxcd.io/namespace": "b", "helm.toolkit.fluxcd.io/name": "redis",
			v1alpha1.SourceNamespaceLabel: "d", v1alpha1.SourceNameLabel: "edge",
		},
		Annotations: map[string]string{"meta.helm.sh/release-namespace": "c", "meta.helm.sh/release-name": "c-redis"},
	})
	want := Marks{
		Kustomization: v1alpha1.NamespacedReference{Namespace: "a", Name: "apps"},
		HelmRelease:   v1alpha1.NamespacedReference{Namespace: "b", Name: "redis"},
		Release:       v1alpha1.NamespacedReference{Namespace: "c", Name: "c-redis"},
		Source:        v1alpha1.NamespacedReference{Namespace: "d", Name: "edge"},
	}
	if got != want {
		t.Errorf("got %+v, want %+v", got, want)
	}
}

func TestATrackingIDNamesItsApplication(t *testing.T) {
	for id, want := range map[string]v1alpha1.NamespacedReference{
		"shop:/ConfigMap:a/web":      {Namespace: "argocd", Name: "shop"},
		"team_shop:/ConfigMap:a/web": {Namespace: "team", Name: "shop"},
	} {
		if got := tracking(id).Application.Reference("argocd"); got != want {
			t.Errorf("%s: got %v, want %v", id, got, want)
		}
	}
}

// The rule is that by which Argo CD itself does not prune a copy.
func TestATrackingIDTracksOnlyItsOwnObject(t *testing.T) {
	web := v1alpha1.ObjectReference{Group: "apps", Kind: "Deployment", Namespace: "a", Name: "web"}
	role := v1alpha1.ObjectReference{Group: "rbac.authorization.k8s.io", Kind: "ClusterRole", Name: "shop:view"}
	for _, row := range []struct {
		rule, id string
		object   v1alpha1.ObjectReference
		want     bool
	}{
		{"the original", "shop:apps/Deployment:a/web", web, true},
		{"a copy with another name", "shop:apps/Deployment:a/api", web, false},
		{"a copy in another namespace", "shop:apps/Deployment:b/web", web, false},
		{"a copy on another kind", "shop:apps/StatefulSet:a/web", web, false},
		{"a copy in another group", "shop:example.com/Deployment:a/web", web, false},
		{"an object without a namespace", "shop:rbac.authorization.k8s.io/ClusterRole:/shop:view", role, true},
		{"the same with the namespace of the destination", "shop:rbac.authorization.k8s.io/ClusterRole:a/shop:view", role, true},
		{"an id that is cut short", "shop:apps/Deployment", web, false},
		{"no id", "", role, false},
	} {
		if got := tracking(row.id).Tracks(row.object); got != row.want {
			t.Errorf("%s: got %t", row.rule, got)
		}
	}
}
