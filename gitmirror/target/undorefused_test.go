package target

import (
	"maps"
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/yaml"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/gitmirror/capture"
	"github.com/holdfast-gitops/holdfast/internal/object"
)

func TestTheUndoOfARefusalLeavesOutAChangeThatHasEnded(t *testing.T) {
	pod := func(hostname, env string) *unstructured.Unstructured {
		parsed := &unstructured.Unstructured{}
		text := "{apiVersion: v1, kind: Pod, metadata: {name: web}, spec: {hostname: " + hostname + ", containers: [{name: web, env: [" + env + "]}]}}"
		if err := yaml.Unmarshal([]byte(text), parsed); err != nil {
			t.Fatal(err)
		}
		return parsed
	}
	const (
		first  = "{name: B, value: b}"
		twice  = first + ", {name: B, valueFrom: {fieldRef: {fieldPath: metadata.name}}}"
		pushed = "{name: NEW, value: pushed}, " + first
	)
	live := pod("edited", pushed)
	var edit Refused
	edit.Object = capture.IdentityOf(live)
	edit.Changes = object.Join(object.Diff(pod("old", first).Object, pod("old", twice).Object), object.Diff(pod("old", pushed).Object, live.Object))
	world := World{Branch: Branch{Refused: []Refused{edit}}, Live: maps.All(map[Resource]*unstructured.Unstructured{{}: live})}

	got := world.RefusedToUndo(v1alpha1.UndoRequest{Object: new(edit.Object.Reference())}, nil)
	if got == nil || len(got.Changes) != 1 || got.Changes[0].Path.String() != "spec.hostname" {
		t.Errorf("the undo takes back %+v", got)
	}
}
