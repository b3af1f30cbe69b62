package install

import (
	"testing"

	"github.com/holdfast-gitops/holdfast/internal/argocd"
)

func TestAFirstInstallListsTheHostsOfRemoteBasesBesideThoseOfCharts(t *testing.T) {
	app := &argocd.Application{ObjectMeta: named("cd", "web")}
	app.Spec.Sources = []argocd.Source{{RepoURL: "https://charts.example", Chart: "web"}, {RepoURL: "https://git.example/values", Ref: "values"}}
	first := request(t, "new", "")
	first.BaseHosts = func() []string { return []string{"bases.example", "charts.example"} }
	expect(t, newWorld(t, fluxIn("a")).planned(first), `chartHosts=["bases.example","charts.example"]`)
	expect(t, newWorld(t, argoCD(), app).planned(first), `chartHosts=["charts.example","bases.example"]`)
}
