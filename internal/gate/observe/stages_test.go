package observe

import (
	"errors"
	"testing"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/yaml"
)

func parsedObject(t *testing.T, text string) *unstructured.Unstructured {
	t.Helper()
	o := &unstructured.Unstructured{}
	if err := yaml.Unmarshal([]byte(text), &o.Object); err != nil {
		t.Fatal(err)
	}
	return o
}

func TestWhichRejectionsAnEarlierStageMayCure(t *testing.T) {
	pod := Document{Unstructured: parsedObject(t, "{apiVersion: v1, kind: Pod, metadata: {name: a, namespace: shop}, spec: {priorityClassName: high}}")}
	forbidden := func(why string) error {
		return apierrors.NewForbidden(schema.GroupResource{Resource: "pods"}, "a", errors.New(why))
	}
	const shop = "{apiVersion: v1, kind: Namespace, metadata: {name: shop}}"
	const high = "{apiVersion: scheduling.k8s.io/v1, kind: PriorityClass, metadata: {name: high}}"
	for _, row := range []struct {
		name, changed string
		err           error
		want          bool
	}{
		{"its class", high, forbidden("no PriorityClass with name high was found"), true},
		{"another class", "{kind: PriorityClass, metadata: {name: low}}", forbidden("no PriorityClass with name high was found"), false},
		{"its Namespace", shop, forbidden(`violates PodSecurity "restricted:latest"`), true},
		{"another Namespace", "{apiVersion: v1, kind: Namespace, metadata: {name: bank}}", forbidden("violates PodSecurity"), false},
		{"a webhook that selects Namespaces", shop, apierrors.NewBadRequest(`admission webhook "a" denied the request`), true},
		{"an invalid value", high, apierrors.NewInvalid(schema.GroupKind{Kind: "Pod"}, "a", nil), false},
		{"a missing right", shop, forbidden(`User "a" cannot patch resource "pods" in API group ""`), false},
	} {
		earlier := earlierStages{{Document: Document{Unstructured: parsedObject(t, row.changed)}}}
		if got := earlier.mayCure(pod, row.err); got != row.want {
			t.Errorf("%s: got %t", row.name, got)
		}
	}
}

func TestWhichSchemasAcceptAllThatTheOldOneDid(t *testing.T) {
	old := parsedObject(t, "{properties: {description: {type: string}, list: {items: {properties: {a: {type: string}}}}}}").Object
	for next, want := range map[string]bool{
		"{properties: {description: {type: string, description: new}, list: {items: {properties: {a: {type: string}}}}}}":     true,
		"{properties: {description: {type: string}, list: {items: {properties: {a: {type: string}, b: {type: string}}}}}}":    true,
		"{properties: {description: {type: string, maxLength: 1}, list: {items: {properties: {a: {type: string}}}}}}":         false,
		"{properties: {description: {type: string}, list: {items: {required: [a], properties: {a: {type: string}}}}}}":        false,
		"{properties: {description: {type: string}, list: {items: {properties: {a: {x-kubernetes-validations: [a rule]}}}}}}": false,
		"{properties: {description: {type: string}}}": false,
	} {
		if got := onlyAdds(old, parsedObject(t, next).Object); got != want {
			t.Errorf("%s: got %t", next, got)
		}
	}
}
