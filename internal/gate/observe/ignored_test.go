package observe

import (
	"reflect"
	"testing"

	kustomizev1 "github.com/fluxcd/kustomize-controller/api/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/yaml"
)

func TestAnIgnoredFieldIsNoDifference(t *testing.T) {
	deployment := func(replicas int64) *unstructured.Unstructured {
		return &unstructured.Unstructured{Object: map[string]any{"apiVersion": "apps/v1", "kind": "Deployment",
			"metadata": map[string]any{"name": "web"}, "spec": map[string]any{"replicas": replicas}}}
	}
	for rules, same := range map[string]bool{
		"[]":                                      false,
		"[{paths: [/spec/replicas]}]":             true,
		"[{paths: [/spec/paused]}]":               false,
		"[{paths: [/a/b, /spec/replicas]}]":       true,
		"[{paths: [/spec], target: {name: w.*}}]": true,
		"[{paths: [/spec], target: {kind: Job}}]": false,
	} {
		var k kustomizev1.Kustomization
		if err := yaml.Unmarshal([]byte(rules), &k.Spec.Ignore); err != nil {
			t.Fatal(err)
		}
		ignored, err := ignoredFieldsOf(&k)
		if err != nil {
			t.Fatal(err)
		}
		live, after := ignored.strip(deployment(5), deployment(2))
		if reflect.DeepEqual(live, after) != same {
			t.Errorf("%s: %v and %v", rules, live, after)
		}
	}
}
