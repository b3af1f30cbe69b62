package seal

import (
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/internal/object"
	"github.com/holdfast-gitops/holdfast/internal/undo"
)

func scaled(replicas int64) *unstructured.Unstructured {
	o := &unstructured.Unstructured{}
	o.SetGroupVersionKind(schema.GroupVersionKind{Group: "apps", Version: "v1", Kind: "Deployment"})
	_ = unstructured.SetNestedField(o.Object, replicas, "spec", "replicas")
	return o
}

func TestOnlyTheKeyOfARequestOpensItsValues(t *testing.T) {
	fromFiveToTwo := undo.Write{Action: v1alpha1.EditUpdate, Changes: object.Diff(scaled(5).Object, scaled(2).Object)}
	mine, _ := NewKey()
	other, _ := NewKey()
	sealed, err := For(mine.Public(), "r1", []undo.Write{fromFiveToTwo})
	if err != nil {
		t.Fatal(err)
	}
	if writes, err := mine.Open("r1", sealed); err != nil || !writes[0].Explains(scaled(5), scaled(2)) {
		t.Errorf("%+v, %v", writes, err)
	}
	if _, err := other.Open("r1", sealed); err == nil {
		t.Error("another key opens them")
	}
	if _, err := mine.Open("r2", sealed); err == nil {
		t.Error("they count for another request")
	}
	for _, bad := range []string{"", "?", "AAAA", "AAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA="} {
		if _, err := For(bad, "r1", nil); err == nil {
			t.Errorf("%q counts as a key", bad)
		}
	}
}
