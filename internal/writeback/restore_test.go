package writeback

import (
	"maps"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/holdfast-gitops/holdfast/internal/kustomize"
	"github.com/holdfast-gitops/holdfast/internal/render"
)

// testdata/remade.txt has the diffs of plain cases.
func TestAnObjectOfABaseThatIsCreatedAgain(t *testing.T) {
	const (
		resources = "resources: [../base]\n"
		deleting  = "patches:\n- path: gone.yaml\n"
		labels    = "labels: [{pairs: {team: a}}]\n"
		replaced  = "replacements: [{source: {name: other, fieldPath: data.n}, targets: [{select: {kind: Deployment}, fieldPaths: [spec.replicas]}]}]\n"
	)
	overlay := func(document, kustomization string) map[string]string {
		return map[string]string{
			"base/kustomization.yaml": "resources: [web.yaml, other.yaml]\n", "base/web.yaml": document, "base/other.yaml": other + "data: {'n': '2'}\n",
			"prod/kustomization.yaml": kustomization,
			"prod/gone.yaml":          "apiVersion: apps/v1\nkind: Deployment\nmetadata: {name: web, namespace: team-a}\n$patch: delete\n",
		}
	}
	takenBack := func(kustomization string) map[string]string {
		return map[string]string{"prod/gone.yaml": removed, "prod/kustomization.yaml": kustomization}
	}
	for _, row := range []struct {
		name         string
		files, since map[string]string
		intent       Intent
		want         map[string]string
		refused      render.Code
	}{
		{"may lack the labels that each apply adds", overlay(web, resources+labels+deleting), nil, made(), takenBack(resources + labels), ""},
		{"keeps a variable that fits its value", overlay(strings.Replace(web, "2", "${N}", 1), resources+deleting), nil, made(), takenBack(resources), ""},
		{"is not pruned although its change is refused", overlay(web, resources+replaced+deleting), nil, remade(), takenBack(resources + replaced), Overridden},
		{"stays deleted if a later push has deleted it", overlay(web, resources+deleting), overlay(web, resources), made(), nil, render.NotApplied},
		{"stays deleted if it was only found at a start", overlay(web, resources+deleting), nil, create("web"), nil, ""},
	} {
		t.Run(row.name, func(t *testing.T) {
			var since render.Tree
			if row.since != nil {
				since = &folder{path: "prod", files: row.since}
			}
			got, err := NewPlanner(10, kustomize.Build).Plan("prod", Reading{}, &folder{path: "prod", files: row.files}, since, []Intent{row.intent})
			if err != nil {
				t.Fatal(err)
			}
			if texts := textsOf(got.Files); !maps.Equal(row.want, texts) {
				t.Errorf("-want +got:\n%s", cmp.Diff(row.want, texts))
			}
			var refused render.Code
			if len(got.Refused) > 0 {
				refused = got.Refused[0].Code
			}
			if refused != row.refused {
				t.Errorf("refused %v, want %q", got.Refused, row.refused)
			}
		})
	}
}
