package helm

import (
	"os"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/runtime"
	discoveryfake "k8s.io/client-go/discovery/fake"
	clienttesting "k8s.io/client-go/testing"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/gitmirror/cluster"
	"github.com/holdfast-gitops/holdfast/gitmirror/target"
	"github.com/holdfast-gitops/holdfast/internal/argocd"
	"github.com/holdfast-gitops/holdfast/internal/helm/chart"
	"github.com/holdfast-gitops/holdfast/internal/render"
	"github.com/holdfast-gitops/holdfast/internal/render/rendertest"
	"github.com/holdfast-gitops/holdfast/internal/writeback"
)

// applicationOf returns the Application web, whose chart has the values file prod.yaml.
func applicationOf(t *testing.T, files rendertest.Files) Application {
	t.Helper()
	live := &argocd.Application{}
	live.Name, live.Spec.Source = "web", &argocd.Source{Path: ".", Helm: &runtime.RawExtension{Raw: []byte(`{"valueFiles":["prod.yaml"]}`)}}
	var settings render.Settings
	scheme := runtime.NewScheme()
	if settings.SetArgoCD(live) != nil || argocd.AddToScheme(scheme) != nil {
		t.Fatal("the Application is not valid")
	}
	folder, err := render.New(1, nil).Render(".", settings, files.In("."))
	if err != nil {
		t.Fatal(err)
	}
	in := &cluster.Cluster{Served: &discoveryfake.FakeDiscovery{Fake: &clienttesting.Fake{}}}
	return Application{
		Releases: Releases{Charts: &Charts{}, Cluster: in, Folder: folder}, Name: v1alpha1.NamespacedReference{Name: "web"},
		Applications: fake.NewClientBuilder().WithScheme(scheme).WithObjects(live).Build(),
		FolderAt:     func(string) (*render.Snapshot, error) { return folder, nil },
	}
}

func TestWhichEditOfAnApplicationIsTriedAgain(t *testing.T) {
	for _, row := range []struct {
		rule, of string
		files    rendertest.Files
		refusal  string
	}{
		{"one whose values file may come with the next fetch", "web", nil, ""},
		{"not one whose file cannot be read", "web", rendertest.Files{"prod.yaml": "- list"}, "cannot be read"},
		{"not one of an Application that is not held any more", "former", nil, "handed back"},
	} {
		values, err := applicationOf(t, row.files).Trace(t.Context(), target.ValuesSearch{Release: v1alpha1.NamespacedReference{Name: row.of}})
		if (err != nil) != (row.refusal == "") || err == nil && !strings.Contains(values.Refusal.Message, row.refusal) {
			t.Errorf("%s: %+v, %v", row.rule, values, err)
		}
	}
}

// A user edits the variable DEBUG, and a push removes it.
const (
	envTemplate = "env: {{ toJson .Values.env }}"
	withDebug   = "env: [{name: REGION, value: north}, {name: DEBUG, value: a}]"
	otherDebug  = "env: [{name: REGION, value: north}, {name: DEBUG, value: b}]"
	noDebug     = "env: [{name: REGION, value: north}]"
)

func expectNoPlace(t *testing.T, values *writeback.Values, err error) {
	t.Helper()
	if err != nil || values.Refusal == nil || values.Refusal.Code != writeback.NoPlace || !strings.Contains(values.Refusal.Message, "spec.env[DEBUG].value") {
		t.Errorf("want a refusal that names the field, got %+v, %v", values, err)
	}
}

func TestAnEditInAnElementThatAPushHasRemovedIsRefused(t *testing.T) {
	chartWith := func(values string) rendertest.Files {
		return rendertest.Files{"Chart.yaml": "{apiVersion: v2, name: shop, version: 1.0.0}", "templates/a.yaml": thing(envTemplate), "prod.yaml": values}
	}
	a := applicationOf(t, chartWith(noDebug))
	a.Charts, a.Own = &Charts{renderer: chart.NewRenderer(os.Args[0])}, applicationOf(t, chartWith(withDebug)).Folder
	q := editOfThing(t, withDebug, otherDebug)
	q.Release = a.Name
	values, err := a.Trace(t.Context(), q)
	expectNoPlace(t, values, err)
}

func TestAnEditInAnElementThatAnUpgradeHasRemovedIsRefused(t *testing.T) {
	releases := site{template: envTemplate, own: noDebug, objects: []string{thing(noDebug)}}.releases(t)
	q := editOfThing(t, withDebug, otherDebug)
	q.Intent.Object.Version = "v1"
	values, err := releases.Trace(t.Context(), q)
	expectNoPlace(t, values, err)
}
