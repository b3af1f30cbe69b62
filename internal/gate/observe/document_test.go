package observe

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/holdfast-gitops/holdfast/internal/kustomize"
	"github.com/holdfast-gitops/holdfast/internal/render"
	"github.com/holdfast-gitops/holdfast/internal/render/rendertest"
)

func TestADocumentWithItemsIsPlannedAsFluxAppliesIt(t *testing.T) {
	const (
		outer = "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: outer}\n"
		items = "items: [{apiVersion: v1, kind: ConfigMap, metadata: {name: inner, namespace: bank}}]\n"
	)
	renderer := render.New(10, kustomize.Build)
	for _, document := range []string{outer, outer + items, outer + "items: []\n", outer + "items: text\n"} {
		for _, fields := range []string{"", "namespace: shop", "namePrefix: a-"} {
			files := rendertest.Files{"apps/a.yaml": document, "apps/kustomization.yaml": "resources: [a.yaml]\n" + fields}
			applied, err := files.Flux("apps", nil)
			if err != nil {
				t.Fatal(err)
			}
			planned, err := Documents(renderer, "apps", files.In("apps"))
			var want, got []map[string]any
			for _, o := range applied {
				want = append(want, o.Object)
			}
			for _, d := range planned {
				got = append(got, d.Object)
			}
			if diff := cmp.Diff(want, got); diff != "" || err != nil {
				t.Errorf("%s%s: %v (-Flux +plan):\n%s", document, fields, err, diff)
			}
		}
	}
	sealed := rendertest.Files{"apps/a.yaml": outer + items + "sops: {mac: a}\n"}
	if _, err := Documents(renderer, "apps", sealed.In("apps")); err == nil || !strings.Contains(err.Error(), "apps/a.yaml") {
		t.Errorf("encrypted items give %v", err)
	}
}
