package undo

import (
	"context"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/internal/undo"
)

func plannedInShop(action v1alpha1.EditAction, kind, release string) editedObject {
	ref := v1alpha1.ObjectReference{Kind: kind, Namespace: "shop", Name: "web"}
	live := &unstructured.Unstructured{}
	live.SetLabels(map[string]string{"helm.toolkit.fluxcd.io/name": release, "helm.toolkit.fluxcd.io/namespace": "shop"})
	write := &undo.Write{Object: ref, Action: action, Version: "v1"}
	return editedObject{UndoneObject: v1alpha1.UndoneObject{Object: ref, Action: action}, before: live, write: write}
}

func TestTheUndoOfOneObjectWritesOnlyToItsRelease(t *testing.T) {
	for _, row := range []struct {
		action           v1alpha1.EditAction
		ofNamed, ofOther string
		want             bool
	}{
		{v1alpha1.EditUpdate, "web", "web", true},
		{v1alpha1.EditDelete, "web", "web", false},
		{v1alpha1.EditUpdate, "web", "db", false},
		{v1alpha1.EditUpdate, "", "", false},
	} {
		all := Objects{plannedInShop(v1alpha1.EditUpdate, "Service", row.ofNamed), plannedInShop(row.action, "Pod", row.ofOther)}
		if all.Accept([]undo.Write{*all[0].write, *all[1].write}, "shop", &all[0].Object) != row.want {
			t.Errorf("%+v", row)
		}
	}
}

func TestTheUndoOfOneObjectDeletesNoOther(t *testing.T) {
	all := Objects{plannedInShop(v1alpha1.EditUpdate, "Service", ""), plannedInShop(v1alpha1.EditDelete, "Pod", "")}
	if all.CheckDeletions(&all[0].Object) == nil {
		t.Error("the undo of a Service may delete a Pod")
	}
	if all.CheckDeletions(&all[1].Object) != nil || all.CheckDeletions(nil) != nil {
		t.Error("the undo of a Pod or of its commit may not delete it")
	}
}

func TestAllOfACreatedObjectIsShown(t *testing.T) {
	w := &undo.Write{Action: v1alpha1.EditCreate, Whole: map[string]any{"metadata": map[string]any{"finalizers": []any{"forever"}}}}
	shown := ""
	describeWrite(w, func(line string) { shown += line })
	if !strings.Contains(shown, "forever") {
		t.Error(shown)
	}
}

// lenientClient accepts a kind in lower case and a Node with a namespace, as a real client does.
type lenientClient struct{ client.Client }

func (lenientClient) IsObjectNamespaced(o runtime.Object) (bool, error) {
	return o.GetObjectKind().GroupVersionKind().Kind != "Node", nil
}

func (lenientClient) Get(_ context.Context, _ client.ObjectKey, into client.Object, _ ...client.GetOption) error {
	kind := into.GetObjectKind().GroupVersionKind()
	kind.Kind = strings.ToUpper(kind.Kind[:1]) + kind.Kind[1:]
	into.GetObjectKind().SetGroupVersionKind(kind)
	return nil
}

func TestAnObjectIsWrittenOnlyUnderItsTrueName(t *testing.T) {
	for kind, want := range map[string]bool{"Service": true, "secret": false, "Node": false} {
		if _, err := plannedInShop(v1alpha1.EditUpdate, kind, "").readForWrite(t.Context(), lenientClient{}); (err == nil) != want {
			t.Errorf("%s: %v", kind, err)
		}
	}
}
