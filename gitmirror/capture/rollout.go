package capture

import (
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/holdfast-gitops/holdfast/internal/object"
)

var rolloutKind = schema.GroupKind{Group: "argoproj.io", Kind: "Rollout"}

// rolloutControls are the fields that restart, pause and promote write in a Rollout of Argo Rollouts. They steer one release, so
// their changes are no edits. If a manifest sets such a field, the applier still applies that value.
var rolloutControls = object.Paths{object.Through("spec", "restartAt"), object.Through("spec", "paused")}

// controlsOf returns the fields of a live object that give commands to its controller.
func controlsOf(live *unstructured.Unstructured) object.Paths {
	if live.GroupVersionKind().GroupKind() != rolloutKind {
		return nil
	}
	return rolloutControls
}

// withoutControls removes the fields that controlsOf names from state, which is a sanitized copy of live.
func withoutControls(state map[string]any, live *unstructured.Unstructured) map[string]any {
	for _, field := range controlsOf(live) {
		_, _ = object.Apply(state, object.Change{Path: field, Remove: true}) // state may lack the field
	}
	return state
}
