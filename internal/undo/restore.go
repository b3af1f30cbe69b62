// Package undo has the old values that gitmirror gives to holdfast undo, and the rules that both apply to them. gitmirror seals
// the values for one key. The command writes them, and gitmirror knows that write by its content. The package calls no server.
package undo

import (
	"errors"
	"fmt"
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/internal/object"
)

// ErrChanged means that a write would replace a newer edit.
var ErrChanged = errors.New("has changed meanwhile")

// Write gives one live object its old state. Its keys never change, because the command may be of another release.
type Write struct {
	Object  v1alpha1.ObjectReference `json:"object"`
	Version string                   `json:"version"`
	Action  v1alpha1.EditAction      `json:"action"`
	UID     types.UID                `json:"uid,omitempty"`     // empty for a Create
	Changes []object.Change          `json:"changes,omitempty"` // of an Update; Old is the edited value
	Whole   map[string]any           `json:"whole,omitempty"`   // the object to create, or the sanitized one to delete

	// Owners are the managed fields before the edit. If there are none, the applier gets the restored fields.
	Owners []metav1.ManagedFieldsEntry `json:"owners,omitempty"`
}

// Needless reports whether the object had its old state when the Write was planned, as after a rollback by Helm.
func (w Write) Needless() bool { return w.Action == v1alpha1.EditUpdate && len(w.Changes) == 0 }

// Apply returns what a Write makes of a live object. Each of the two is nil if the object does not exist.
func (w Write) Apply(live *unstructured.Unstructured) (*unstructured.Unstructured, error) {
	changed := fmt.Errorf("%s %w", object.Referred(w.Object), ErrChanged)
	switch {
	case live == nil && w.Action == v1alpha1.EditCreate:
		return &unstructured.Unstructured{Object: object.MapOf(object.Copy(w.Whole))}, nil
	case live == nil && w.Action == v1alpha1.EditDelete:
		return nil, nil
	case live == nil, live.GetUID() != w.UID:
		return nil, changed
	}
	content := object.Sanitize(live.Object)
	if w.Action == v1alpha1.EditDelete {
		if !object.SameValue(content, w.Whole) {
			return nil, changed
		}
		return nil, nil
	}
	restored := live.DeepCopy()
	for _, c := range w.Changes {
		now, _ := object.Lookup(content, c.Path)
		if object.SameMeaning(c.Path, now, c.Value) {
			continue
		}
		_, err := object.Apply(restored.Object, c)
		if err != nil || !object.SameMeaning(c.Path, now, c.Old) {
			return nil, fmt.Errorf("%s of %w", c.Path, changed)
		}
	}
	return restored, nil
}

// Explains reports whether the change from before to after is this Write, and nothing more. nil is an object that does not exist.
func (w Write) Explains(before, after *unstructured.Unstructured) bool {
	want, err := w.Apply(before)
	if err != nil || want == nil || after == nil {
		return err == nil && want == after
	}
	return object.SameMeaning(nil, meaning(want), meaning(after))
}

// setOnDeploy are the fields that an applier or Helm adds to a document.
var setOnDeploy = [][]string{
	{"metadata", "namespace"},
	{"metadata", "labels", "app.kubernetes.io/managed-by"},
	{"metadata", "annotations", "meta.helm.sh/release-name"},
	{"metadata", "annotations", "meta.helm.sh/release-namespace"},
}

// GivenBy reports whether each value that a Write brings to a live object is a default, or is in a document. Both may be nil.
func (w Write) GivenBy(document map[string]any, live *unstructured.Unstructured) bool {
	restored, err := w.Apply(live)
	if restored == nil {
		return err == nil
	}
	want := meaning(restored)
	if w.Action == v1alpha1.EditCreate {
		for _, field := range setOnDeploy {
			unstructured.RemoveNestedField(want, field...)
		}
		return object.Contains(nil, document, want)
	}
	return !slices.ContainsFunc(w.Changes, func(c object.Change) bool {
		value, isSet := object.Lookup(want, c.Path)
		given, _ := object.Lookup(document, c.Path)
		return isSet && !object.Contains(c.Path, given, value)
	})
}

// meaning returns an object without what the API server adds.
func meaning(live *unstructured.Unstructured) map[string]any {
	content := object.WithoutDefaults(object.Sanitize(live.Object))
	if spec := object.MapOf(content["spec"]); live.GroupVersionKind().Group == "apps" && spec["replicas"] == int64(1) {
		delete(spec, "replicas")
	}
	return content
}

// Fits reports whether a Write is about the object of a plan, and about no other.
func (w Write) Fits(planned v1alpha1.UndoneObject) bool {
	if w.Action == v1alpha1.EditCreate && object.IdentityOf(w.Whole).Reference() != w.Object {
		return false
	}
	renames := slices.ContainsFunc(w.Changes, func(c object.Change) bool { return object.Identifies(c.Path) })
	return w.Object == planned.Object && w.Action == planned.Action && !renames
}
