package access

import (
	"testing"

	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/runtime/schema"
)

func TestAMapperRemembersWhatItHasFoundButNoFailure(t *testing.T) {
	widget := schema.GroupVersionKind{Group: "example.org", Version: "v1", Kind: "Widget"}
	cluster := meta.NewDefaultRESTMapper([]schema.GroupVersion{widget.GroupVersion()})
	mapper := Remembering(cluster)
	if _, err := mapper.RESTMapping(widget.GroupKind()); !meta.IsNoMatchError(err) {
		t.Fatalf("before the CRD exists: %v", err)
	}
	cluster.Add(widget, meta.RESTScopeNamespace)
	first, err := mapper.RESTMapping(widget.GroupKind())
	if err != nil || first.Resource.Resource != "widgets" {
		t.Fatalf("after the CRD has come: %v, %v", first, err)
	}
	if second, _ := mapper.RESTMapping(widget.GroupKind()); second != first {
		t.Error("it has searched again")
	}
	if _, err := mapper.RESTMapping(widget.GroupKind(), "v2"); !meta.IsNoMatchError(err) {
		t.Errorf("for another version: %v", err)
	}
}
