package undo

import (
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/util/yaml"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
)

func TestAFieldThatARollbackHasRestoredNeedsNoUpgrade(t *testing.T) {
	for _, row := range []struct {
		manager, labels string
		restored        bool
	}{
		{"helm-controller", "", true},
		{"kubectl", "", false},
		{"helm-controller", v1alpha1.KeptLabel + ": a", false}, // an upgrade has passed while the edit was kept
	} {
		live := &unstructured.Unstructured{}
		text := `{metadata: {labels: {` + row.labels + `}, managedFields: [{manager: ` + row.manager + `, fieldsV1: {"f:data": {"f:a": {}}}}]}, data: {a: b}}`
		if err := yaml.Unmarshal([]byte(text), &live.Object); err != nil {
			t.Fatal(err)
		}
		o := editedObject{before: live, UndoneObject: v1alpha1.UndoneObject{
			Action: v1alpha1.EditUpdate, HelmRelease: &v1alpha1.NamespacedReference{Name: "web"},
			Fields: []v1alpha1.UndoneField{{Path: []v1alpha1.FieldStep{{Key: "data"}, {Key: "a"}}}},
		}}
		if left := o.unrestored(live); (left == "") != row.restored {
			t.Errorf("%+v: %q is left", row, left)
		}
	}
}

func TestOnlyAPortThatHelmHasDeployedCanBeUndone(t *testing.T) {
	const clientSide = "helm-controller, operation: Update}, {manager: kubectl"
	service := v1alpha1.ObjectReference{Kind: "Service", Namespace: "shop", Name: "web"}
	for _, row := range []struct {
		manager, appliedWith, refused string
		possible                      bool
	}{
		{"helm-controller", "", "", true},
		{"kubectl", "", "", false},
		{"kubectl", "abc", "", false},
		{clientSide, "abc", "", true},
		{clientSide, "", "", false},
		{clientSide, "abc", "Service shop/web", false},
	} {
		live := &unstructured.Unstructured{}
		text := `{spec: {ports: [{name: http, port: 81, protocol: TCP}]}, metadata: {managedFields: [{manager: ` + row.manager +
			`, fieldsV1: {"f:spec": {"f:ports": {'k:{"port":81,"protocol":"TCP"}': {"f:port": {}}}}}}]}}`
		if err := yaml.Unmarshal([]byte(text), &live.Object); err != nil {
			t.Fatal(err)
		}
		all := Objects{{before: live, UndoneObject: v1alpha1.UndoneObject{
			Object: service, HelmRelease: &v1alpha1.NamespacedReference{Name: "web"},
			Fields: []v1alpha1.UndoneField{{Path: []v1alpha1.FieldStep{{Key: "spec"}, {Key: "ports"}, {Name: "http"}, {Key: "port"}}}},
		}}}
		var status v1alpha1.GitTargetStatus
		status.Committed = []v1alpha1.CommittedEdit{{Object: service, Commit: "abc", AppliedWith: row.appliedWith}}
		status.Refused = []v1alpha1.RefusedEdit{{Object: row.refused}}
		if err := all.checkPorts(status, "abc"); (err == nil) != row.possible {
			t.Errorf("%+v: %v", row, err)
		}
	}
}
