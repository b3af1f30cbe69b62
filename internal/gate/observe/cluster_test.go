package observe

import (
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/holdfast-gitops/holdfast/internal/gate"
)

// Argo CD reports an object as shared if its tracking id names another Application, also if the id was copied.
func TestWhoHasAnObjectWithATrackingID(t *testing.T) {
	for _, row := range []struct {
		rule, id string
		mirrored bool
		want     gate.Owner
	}{
		{"another Application has its object", "other:/ConfigMap:shop/web", true, gate.Another},
		{"and its copy in another namespace", "other:/ConfigMap:staging/web", true, gate.Another},
		{"also if the kind is not mirrored", "other:/ConfigMap:staging/web", false, gate.Another},
		{"the Application has such a copy of its own object", "shop:/ConfigMap:staging/web", false, gate.Ours},
		{"a copy with a new name is an edit", "other:/ConfigMap:shop/api", true, gate.Ours},
		{"unless its kind is not mirrored", "other:/ConfigMap:shop/api", false, gate.Nobody},
	} {
		live := &unstructured.Unstructured{}
		live.SetKind("ConfigMap")
		live.SetNamespace("shop")
		live.SetName("web")
		live.SetAnnotations(map[string]string{"argocd.argoproj.io/tracking-id": row.id})
		got, err := cluster{}.observed(t.Context(), gate.Observed{Effect: gate.Changes}, live, "Application shop", row.mirrored)
		if err != nil {
			t.Fatal(err)
		}
		if got.Owner != row.want {
			t.Errorf("%s: the owner is %v, want %v", row.rule, got.Owner, row.want)
		}
	}
}
