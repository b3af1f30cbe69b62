package undo

import (
	"errors"
	"testing"

	"github.com/google/go-cmp/cmp"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/internal/object"
)

func scaled(replicas int64) *unstructured.Unstructured {
	return &unstructured.Unstructured{Object: map[string]any{"apiVersion": "apps/v1", "kind": "Deployment", "spec": map[string]any{"replicas": replicas}}}
}

var fromFiveToTwo = Write{Action: v1alpha1.EditUpdate, Changes: object.Diff(scaled(5).Object, scaled(2).Object)}

func TestAWriteReplacesNoNewerEdit(t *testing.T) {
	for _, w := range []Write{fromFiveToTwo, {Action: v1alpha1.EditDelete, Whole: scaled(5).Object}} {
		if _, err := w.Apply(scaled(7)); !errors.Is(err, ErrChanged) {
			t.Errorf("%s: %v", w.Action, err)
		}
	}
}

func TestAWriteExplainsADefaultAndNoOtherChange(t *testing.T) {
	removal := Write{Action: v1alpha1.EditUpdate, Changes: []object.Change{{Path: object.Through("spec", "replicas"), Remove: true, Old: 5}}}
	more := scaled(1)
	more.SetLabels(map[string]string{"a": "b"})
	got := []bool{removal.Explains(scaled(5), scaled(1)), removal.Explains(scaled(5), scaled(9)), removal.Explains(scaled(5), more)}
	if diff := cmp.Diff([]bool{true, false, false}, got); diff != "" {
		t.Error(diff)
	}
}

func TestRestoredFieldsReturnToTheirOwners(t *testing.T) {
	type entries = []metav1.ManagedFieldsEntry
	owns := func(manager, fields string) metav1.ManagedFieldsEntry {
		return metav1.ManagedFieldsEntry{Manager: manager, FieldsV1: metav1.NewFieldsV1("{" + fields + "}")}
	}
	const helm, a, b = "helm-controller", `"f:a":{}`, `"f:b":{}`
	for _, row := range []struct {
		rule         string
		owners, want entries
	}{
		{"an earlier editor", entries{owns("kubectl", a+","+b)}, entries{owns(helm, a), owns("kubectl", b)}},
		{"none for a default", entries{owns(helm, a)}, entries{owns(helm, a)}},
		{"the applier if they are not known", nil, entries{owns(helm, a+","+b)}},
	} {
		got := Write{Owners: row.owners}.Returned(entries{owns(helm, a), owns(v1alpha1.UndoFieldManager, b)})
		if diff := cmp.Diff(row.want, got); diff != "" {
			t.Errorf("%s: %s", row.rule, diff)
		}
	}
}
