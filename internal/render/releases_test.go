package render_test

import (
	"slices"
	"strings"
	"testing"

	"sigs.k8s.io/yaml"

	"github.com/holdfast-gitops/holdfast/internal/argocd"
	"github.com/holdfast-gitops/holdfast/internal/render"
	"github.com/holdfast-gitops/holdfast/internal/render/rendertest"
)

var chartsAndManifests = rendertest.Files{
	"chart/Chart.yaml":      "dependencies: [{name: lib, repository: 'file://../lib'}, {name: db, repository: 'https://charts', version: 1.2.3}]",
	"ranged/Chart.yaml":     "dependencies: [{name: db, repository: 'https://charts', version: 1.x}]",
	"locked/Chart.yaml":     "dependencies: [{name: db, repository: 'https://charts', version: 1.x}]",
	"locked/Chart.lock":     "dependencies: [{name: db, repository: 'https://charts', version: 1.2.3}]",
	"shop/values.yaml":      "{apiVersion: v1, kind: ConfigMap, metadata: {name: only-values}}",
	"shop/more/config.yaml": "{apiVersion: v1, kind: ConfigMap, metadata: {name: config}}",
}

const chartWithValues = "{chart: shop, helm: {valueFiles: [$git/shop/values.yaml]}}"

func settingsOfSpec(t *testing.T, spec string) (settings render.Settings) {
	t.Helper()
	var a argocd.Application
	if err := yaml.Unmarshal([]byte(spec), &a.Spec); err != nil {
		t.Fatal(err)
	}
	if err := settings.SetArgoCD(&a); err != nil {
		t.Fatal(err)
	}
	return settings
}

func TestWhatTheSourcesOfAnApplicationGive(t *testing.T) {
	for _, row := range []struct{ rule, spec, want string }{
		{"a ref gives no manifests", "sources: [" + chartWithValues + ", {ref: git}]", "shop/values.yaml"},
		{"unless it has a path", "sources: [" + chartWithValues + ", {ref: git, path: shop/more}]", "config shop/values.yaml"},
		{"Chart.yaml makes a chart", "source: {path: chart}", "chart/values.yaml"},
		{"whose values may be in another folder", "source: {path: chart, helm: {valueFiles: [../shop/values.yaml]}}", "shop/values.yaml"},
		{"the manifests are those of the GitTarget's folder", "sources: [{path: other}, {path: shop/more}]", "config"},
	} {
		s, err := render.New(10, nil).Render("shop", settingsOfSpec(t, row.spec), chartsAndManifests.In("shop"))
		if err != nil {
			t.Fatal(err)
		}
		var got []string
		for _, o := range s.Objects {
			got = append(got, o.Name)
		}
		for _, r := range s.Releases {
			got = append(got, r.OwnFile())
		}
		if strings.Join(got, " ") != row.want || s.Skips("shop/new.yaml") == nil {
			t.Errorf("%s: got %q, and a new manifest beside the values has %v", row.rule, got, s.Skips("shop/new.yaml"))
		}
	}
}

func TestWhichCommitsTouchAChart(t *testing.T) {
	for spec, want := range map[string][]string{
		"sources: [" + chartWithValues + ", {ref: git}]":                                      {"shop/values.yaml"},
		"source: {path: chart, helm: {valueFiles: ['/env/*.yaml']}}":                          {"chart", "env", "lib"},
		"source: {path: chart, helm: {fileParameters: [{name: a, path: ../a.txt}]}}":          {"chart", "a.txt", "lib"},
		"source: {path: chart, helm: {valueFiles: ['https://example.org/values.yaml']}}":      nil,
		"source: {path: chart, helm: {parameters: [{name: a, value: $ARGOCD_APP_REVISION}]}}": nil,
		"source: {path: ranged}": nil,
	} {
		got, known := render.SourceInputs("shop", settingsOfSpec(t, spec), chartsAndManifests.In("shop"))
		if !slices.Equal(got, want) || known != (want != nil) {
			t.Errorf("%s: got %q, known: %t", spec, got, known)
		}
	}
}

func TestOnlyARangeWithoutALockIsOpen(t *testing.T) {
	for spec, want := range map[string]bool{
		"source: {path: ranged}":                                    true,
		"source: {path: locked}":                                    false,
		"source: {path: chart}":                                     false,
		"source: {path: shop/more}":                                 false,
		"sources: [{chart: shop, targetRevision: 1.x}, {ref: git}]": false, // the sync names its version
	} {
		if render.HasOpenRange("shop", settingsOfSpec(t, spec), chartsAndManifests.In("shop")) != want {
			t.Errorf("%s: want %t", spec, want)
		}
	}
}
