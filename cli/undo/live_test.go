package undo

import (
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/internal/object"
	"github.com/holdfast-gitops/holdfast/internal/undo"
	"github.com/holdfast-gitops/holdfast/internal/yamledit"
)

func TestAnUndoRemovesAndAwaitsOnlyValuesThatTheUserHasSeen(t *testing.T) {
	withData := func(data map[string]any) *unstructured.Unstructured {
		return &unstructured.Unstructured{Object: map[string]any{"data": data}}
	}
	edited := editedObject{before: withData(map[string]any{"added": "bad", "changed": "bad"}), UndoneObject: v1alpha1.UndoneObject{
		Object: v1alpha1.ObjectReference{Kind: "ConfigMap", Name: "web"}, Action: v1alpha1.EditUpdate,
		Fields: []v1alpha1.UndoneField{
			{Path: []v1alpha1.FieldStep{{Key: "data"}, {Key: "added"}}, Remove: true},
			{Path: []v1alpha1.FieldStep{{Key: "data"}, {Key: "changed"}}},
		},
	}}
	for _, row := range []struct {
		name       string
		live       map[string]any
		unrestored string
		removed    int
	}{
		{"the apply has done all", map[string]any{"changed": "old"}, "", 0},
		{"it has left the added field", map[string]any{"added": "bad", "changed": "old"}, "", 1},
		{"another user has set the added field since", map[string]any{"added": "good", "changed": "old"}, "", 0},
		{"it has not restored the other", map[string]any{"changed": "bad"}, "data.changed of ConfigMap web", 0},
	} {
		_, removed := edited.withoutAdded(withData(row.live))
		if got := edited.unrestored(withData(row.live)); got != row.unrestored || len(removed) != row.removed {
			t.Errorf("%s: waits for %q, and removes %v", row.name, got, removed)
		}
	}
}

func TestAnUndoRemovesWhatAnEditAddedToAListWithoutNames(t *testing.T) {
	ports := func(text string) map[string]any {
		fields, err := yamledit.Decode([]byte("ports: " + text))
		if err != nil {
			t.Fatal(err)
		}
		return fields
	}
	const old = "[{containerPort: 80, hostPort: 1}, {containerPort: 81}]"
	for _, row := range []struct {
		name, edited, applied, fields string
	}{
		{"a name", "[{containerPort: 80, hostPort: 1, name: http}, {containerPort: 81}]", "", "ports[containerPort=80].name"},
		{
			"two elements", "[{containerPort: 79}, {containerPort: 80, hostPort: 1}, {containerPort: 81}, {containerPort: 82}]", "",
			"ports[containerPort=79] ports[containerPort=82]",
		},
		{
			"a name beside a changed value", "[{containerPort: 80, hostPort: 2}, {containerPort: 81, name: http}]",
			"[{containerPort: 80, hostPort: 1}, {containerPort: 81, name: http}]", "ports ports[containerPort=81].name",
		},
		{"only a changed value", "[{containerPort: 80, hostPort: 2}, {containerPort: 81}]", old, "ports"},
	} {
		before := &unstructured.Unstructured{Object: ports(row.edited)}
		edited, live := editedObject{before: before}, before
		if row.applied != "" {
			live = &unstructured.Unstructured{Object: ports(row.applied)}
		}
		edited.Fields = object.Diff(before.Object, ports(old))[0].Undoes()
		var fields []string
		for _, field := range edited.Fields {
			fields = append(fields, object.PathOf(field).String())
		}
		tidied, _ := edited.withoutAdded(live)
		if strings.Join(fields, " ") != row.fields || edited.unrestored(live) != "" || !object.SameValue(tidied.Object, ports(old)) {
			t.Errorf("%s: the fields %v leave %v, and it waits for %q", row.name, fields, tidied.Object, edited.unrestored(live))
		}
	}
}

func TestAnUndoShowsTheRestoredValues(t *testing.T) {
	edited := editedObject{UndoneObject: v1alpha1.UndoneObject{
		Object: v1alpha1.ObjectReference{Kind: "ConfigMap", Name: "web"},
		Fields: []v1alpha1.UndoneField{{Path: []v1alpha1.FieldStep{{Key: "data"}, {Key: "level"}}}},
	}}
	var out strings.Builder
	edited.printRestored(func(line string) { out.WriteString(line + "\n") }, &unstructured.Unstructured{Object: map[string]any{"data": map[string]any{"level": "info"}}})
	if want := "ConfigMap web now has:\n  data.level: \"info\"\n"; out.String() != want {
		t.Errorf("%q, want %q", out.String(), want)
	}
}

func TestOldValuesAreWrittenOnlyToTheObjectsThatTheUserMeans(t *testing.T) {
	ref := func(kind, namespace string) v1alpha1.ObjectReference {
		return v1alpha1.ObjectReference{Kind: kind, Namespace: namespace, Name: "web"}
	}
	named := ref("Zone", "")
	for _, row := range []struct {
		planned, written v1alpha1.ObjectReference
		want             bool
	}{
		{named, named, true},
		{ref("Service", "shop"), ref("Service", "shop"), true},
		{ref("Service", "shop"), ref("Pod", "shop"), false},
		{ref("Service", "bank"), ref("Service", "bank"), false},
		{ref("Secret", "shop"), ref("Secret", "shop"), false},
	} {
		all := Objects{{UndoneObject: v1alpha1.UndoneObject{Object: row.planned}}}
		var asked *v1alpha1.ObjectReference
		if row.planned == named {
			asked = &named
		}
		if all.Accept([]undo.Write{{Object: row.written}}, "shop", asked) != row.want {
			t.Errorf("%+v", row)
		}
	}
}
