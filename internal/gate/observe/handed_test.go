package observe

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/client-go/discovery"
	"k8s.io/client-go/openapi"
	"k8s.io/client-go/openapi/openapitest"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/internal/argocd"
	"github.com/holdfast-gitops/holdfast/internal/gate"
	"github.com/holdfast-gitops/holdfast/internal/object"
)

type builtInSchemas struct{ discovery.DiscoveryInterface }

func (builtInSchemas) OpenAPIV3() openapi.Client { return openapitest.NewEmbeddedFileClient() }

// patching is an API server that also has one answer to the dry run of a patch.
type patching struct {
	answering
	t     *testing.T
	patch error
}

func (p patching) Patch(_ context.Context, _ client.Object, _ client.Patch, options ...client.PatchOption) error {
	if !slices.Contains(options, client.PatchOption(client.DryRunAll)) {
		p.t.Error("the plan writes")
	}
	return p.patch
}

func TestAPlanIsOfTheObjectAfterItsHandOver(t *testing.T) {
	const deployment = `{apiVersion: apps/v1, kind: Deployment, metadata: {name: web, %s},
  spec: {template: {spec: {containers: [{name: web, env: [{name: A, %s}]}]}}}}`
	const owned = `uid: u, resourceVersion: "7", managedFields: [{manager: console, operation: Update, apiVersion: apps/v1beta2,
  fieldsType: FieldsV1, fieldsV1: {"f:spec": {"f:template": {"f:spec": {"f:containers": {'k:{"name":"web"}': {"f:env":
  {'k:{"name":"A"}': {"f:valueFrom": {".": {}, "f:fieldRef": {}}}}}}}}}}}]`
	parse := func(metadata, variable string) *unstructured.Unstructured {
		o := &unstructured.Unstructured{}
		if err := yaml.Unmarshal(fmt.Appendf(nil, deployment, metadata, variable), o); err != nil {
			t.Fatal(err)
		}
		return o
	}
	const edit = "valueFrom: {fieldRef: {fieldPath: metadata.name}}"
	d, live := Document{Unstructured: parse("", "value: a")}, parse(owned, edit)
	give := func(map[string]any) map[string]any {
		return parse(strings.NewReplacer("console", "applier", "Update", "Apply").Replace(owned), edit).Object
	}
	invalid := apierrors.NewInvalid(schema.GroupKind{Kind: "Deployment"}, "web", nil)
	for _, row := range []struct {
		rule, uid       string
		patch           error
		forced, planned bool
	}{
		{"a field that is handed over is no obstacle", "u", nil, false, true},
		{"the hand-over of another object cures nothing", "other", nil, false, false},
		{"the result must be valid", "u", invalid, false, false},
		{"a forced object counts as if its hand-over were denied", "u", nil, true, false},
	} {
		run := dryRun{
			cluster: cluster{Client: patching{answering{update: invalid, create: invalid}, t, row.patch}, discovery: builtInSchemas{}},
			manager: "applier", force: row.forced, handed: []Handed{{row.uid, give}},
			mirrored: []v1alpha1.MirroredKind{{Group: "apps", Kind: "Deployment"}},
			listed:   map[v1alpha1.ObjectReference]*unstructured.Unstructured{Reference(live): live},
		}
		c, err := run.one(t.Context(), d)
		switch {
		case row.planned != (err == nil):
			t.Errorf("%s: got %v", row.rule, err)
		case !row.planned:
		case c.Effect != gate.Changes, c.Owner != gate.Ours, !object.SameValue(body(c.After), body(d.Unstructured)):
			t.Errorf("%s: got %+v, %v", row.rule, c.Observed, c.After)
		}
	}
}

func TestASyncChangesAnObjectWhoseAdditionIsTakenBack(t *testing.T) {
	live := &unstructured.Unstructured{}
	live.SetUID("u")
	for takenBack, want := range map[bool]gate.Effect{true: gate.Changes, false: gate.Keeps} {
		edited := v1alpha1.EditedObject{UID: "u", Fields: []v1alpha1.UndoneField{{Remove: takenBack}}}
		got := Sync{Handed: []v1alpha1.HandedObject{{EditedObject: edited}}}.effect(argocd.ResourceStatus{Status: argocd.Synced}, live)
		if got != want {
			t.Errorf("taken back: %t: got %v, want %v", takenBack, got, want)
		}
	}
}

func TestAPlanDoesNotSkipAnObjectWhoseHandOverRemovesItsMark(t *testing.T) {
	d := Document{Unstructured: &unstructured.Unstructured{Object: map[string]any{
		"apiVersion": "v1", "kind": "ConfigMap", "metadata": map[string]any{"name": "web"}, "data": map[string]any{"a": "b"},
	}}}
	unmarked := d.DeepCopy()
	unmarked.SetUID("u")
	unmarked.SetResourceVersion("7")
	live := unmarked.DeepCopy()
	live.SetAnnotations(map[string]string{"kustomize.toolkit.fluxcd.io/reconcile": "disabled"})
	give := func(map[string]any) map[string]any { return unmarked.DeepCopy().Object }
	for uid, want := range map[string]gate.Effect{"u": gate.Changes, "other": gate.Skips} {
		run := dryRun{
			cluster: cluster{Client: patching{t: t}, discovery: builtInSchemas{}},
			manager: "applier", handed: []Handed{{uid, give}},
			mirrored: []v1alpha1.MirroredKind{{Kind: "ConfigMap"}},
			listed:   map[v1alpha1.ObjectReference]*unstructured.Unstructured{Reference(live): live},
		}
		if c, err := run.one(t.Context(), d); err != nil || c.Effect != want {
			t.Errorf("with a hand-over of %s: got %+v, %v", uid, c, err)
		}
	}
}
