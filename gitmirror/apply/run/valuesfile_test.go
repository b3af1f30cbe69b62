package run_test

import (
	"fmt"
	"testing"

	"sigs.k8s.io/yaml"

	"github.com/holdfast-gitops/holdfast/gitmirror/apply/run"
	"github.com/holdfast-gitops/holdfast/internal/argocd"
	"github.com/holdfast-gitops/holdfast/internal/object"
	"github.com/holdfast-gitops/holdfast/internal/render"
)

func TestAPushToAValuesFileShowsItsValuesWhereverTheFileIs(t *testing.T) {
	for file, fromChart := range map[string]string{
		"charts/shop/prod.yaml": "prod.yaml",
		"apps/values.yaml":      "../../apps/values.yaml",
		"values.yaml":           "../../values.yaml",
	} {
		t.Run(file, func(t *testing.T) {
			t.Parallel()
			w := newWorld(t)
			var application argocd.Application
			const manifest = "spec: {source: {repoURL: %q, path: charts/shop, helm: {valueFiles: [%s]}}}\nstatus: {sourceType: Helm}"
			if err := yaml.Unmarshal(fmt.Appendf(nil, manifest, w.server.URL, fromChart), &application); err != nil {
				t.Fatal(err)
			}
			if err := w.git.Reading.SetArgoCD(&application); err != nil {
				t.Fatal(err)
			}
			w.git.Reading.From = application.Spec.Source.Path
			w.commit(map[string]string{"charts/shop/Chart.yaml": "apiVersion: v2\nname: shop\nversion: 1.0.0\n", file: "color: red\nsize: 1\n"})
			before := w.tip
			w.commit(map[string]string{file: "color: blue\nsize: 1\n"})

			pushed, err := w.git.Pushed(run.Range{From: before, To: w.tip}, render.ValuesFile(file))
			if got := fmt.Sprint(object.ChangedPaths(pushed).Names()); err != nil || got != "[values.color]" {
				t.Errorf("the push changes %s, want only the color; %v", got, err)
			}
		})
	}
}
