package target

import (
	"errors"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/internal/object"
	"github.com/holdfast-gitops/holdfast/internal/writeback"
)

const helm = "helm-controller"

var chartedApplication = v1alpha1.ApplierReference{Kind: "Application", NamespacedReference: v1alpha1.NamespacedReference{Namespace: "argocd", Name: "shop"}}

// asReleased makes a ConfigMap the object of a HelmRelease with its name.
func asReleased(live *unstructured.Unstructured) {
	live.SetLabels(map[string]string{"helm.toolkit.fluxcd.io/namespace": "shop", "helm.toolkit.fluxcd.io/name": live.GetName()})
	metadata := object.MapOf(live.Object["metadata"])
	if managed := object.MapsOf(metadata["managedFields"]); managed[0]["manager"] != helm {
		metadata["managedFields"] = []any{managed[0], map[string]any{"manager": helm, "operation": "Apply", "fieldsV1": map[string]any{"f:metadata": map[string]any{}}}}
	}
}

// traced answers the running Trace.
func (p *player) traced(how string) Traced {
	switch how {
	case "failed":
		return Traced{Err: errors.New("no answer")}
	case "document":
		return Traced{}
	case "elsewhere":
		return Traced{Elsewhere: true}
	}
	u := p.state.traces.running
	return Traced{Values: &writeback.Values{Release: u.release, Document: HelmRelease(u.release), Changes: u.Intent.Changes}}
}

var editOfWeb = writeback.Intent{Object: object.Identity{Version: "v1", Kind: "ConfigMap", Namespace: "shop", Name: "web"}, Resource: "configmaps"}

func TestUntracedEditsWaitToo(t *testing.T) {
	u := &untraced{}
	u.Intent = editOfWeb
	s := State{traces: traces{queue: []*untraced{u, u}}}
	for _, row := range []struct {
		rule    string
		waiting []v1alpha1.WaitingEdit
		listed  int
	}{
		{"their object is listed once", nil, 1},
		{"also if the branch has an edit of it", []v1alpha1.WaitingEdit{{Object: editOfWeb.Object.Reference()}}, 1},
		{"a full list stays", make([]v1alpha1.WaitingEdit, v1alpha1.MaxWaitingEdits), v1alpha1.MaxWaitingEdits},
	} {
		if waiting, count := s.WithUntraced(row.waiting, 5); len(waiting) != row.listed || count != 7 {
			t.Errorf("%s: %d listed of %d", row.rule, len(waiting), count)
		}
	}
}

func TestWhichNeighbourTracesAnEdit(t *testing.T) {
	for _, row := range []struct {
		rule              string
		resources         []Resource
		writes, has, want bool
	}{
		{"one with the object and the HelmRelease", []Resource{configMaps}, true, true, true},
		{"not without the object", nil, true, true, false},
		{"not if it writes no values", []Resource{configMaps}, false, true, false},
		{"not without the HelmRelease", []Resource{configMaps}, true, false, false},
	} {
		n := Neighbour{Spec: newPlayer(t).spec, Has: func(object.Identity) bool { return row.has }}
		n.Helm, n.Resources = row.writes, row.resources
		if n.Traces(Trace{Intent: editOfWeb}) != row.want {
			t.Errorf("%s: want %t", row.rule, row.want)
		}
	}
}

func TestANewObjectGoesToANeighbourWithManifests(t *testing.T) {
	neighbour := func(name string, onlyCharts bool) Neighbour {
		n := Neighbour{Has: func(object.Identity) bool { return false }, OnlyCharts: func() bool { return onlyCharts }}
		n.Name.Name, n.Applier.Name, n.Charts, n.Resources = name, name, true, []Resource{configMaps}
		return n
	}
	older, newer, created := neighbour("a", true), neighbour("b", false), editOfWeb
	created.Create = true
	if older.Among([]Neighbour{newer}, created).Create || !newer.Among([]Neighbour{older}, created).Create {
		t.Error("the target of a chart takes the object")
	}
	if !older.Among([]Neighbour{neighbour("c", true)}, created).Create {
		t.Error("no target refuses the object")
	}
}

func TestTheEventOfARefusedPortSaysToSetItBack(t *testing.T) {
	for field, want := range map[string]string{"port": "set the port back", "targetPort": "may undo the edit"} {
		var edit Refused
		edit.Object, edit.Values = object.Identity{Kind: "Service", Name: "web"}, &writeback.Values{}
		edit.Changes = []object.Change{{Path: object.Path{{Key: "spec"}, {Key: "ports"}, {Name: "http"}, {Key: field}}}}
		if got := editRefused(edit).Message; !strings.Contains(got, want) {
			t.Errorf("%s: got %q", field, got)
		}
	}
}
