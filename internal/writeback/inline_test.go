package writeback_test

import (
	"strings"
	"testing"

	"sigs.k8s.io/yaml"

	"github.com/holdfast-gitops/holdfast/internal/argocd"
	"github.com/holdfast-gitops/holdfast/internal/object"
	"github.com/holdfast-gitops/holdfast/internal/render"
	"github.com/holdfast-gitops/holdfast/internal/render/rendertest"
	"github.com/holdfast-gitops/holdfast/internal/writeback"
)

const childHead = `apiVersion: argoproj.io/v1alpha1
kind: Application
metadata: {name: web, namespace: argocd}
spec:
  source:
    chart: shop
`

func TestInlineValuesGoToTheFieldInForce(t *testing.T) {
	const (
		text     = "    helm:\n      values: |\n        # by day\n        replicas: 1 # enough\n"
		asObject = "    helm:\n      valuesObject:\n        replicas: 1\n"
		hidden   = "      values: 'replicas: 9'\n"
	)
	at := object.Through(render.ValuesKey, "replicas")
	three, null := object.Change{Path: at, Old: int64(1), Value: int64(3)}, object.Change{Path: object.Through(render.ValuesKey, "probe")}
	for _, row := range []struct {
		rule, before string
		change       object.Change
		want         string // the lines after childHead, or a part of the refusal
	}{
		{"a text keeps its comments", text, three, strings.Replace(text, "1 #", "3 #", 1)},
		{"valuesObject wins over a text", asObject + hidden, three, strings.Replace(asObject, ": 1", ": 3", 1) + hidden},
		{"the first value makes valuesObject", "", object.Change{Path: at, Value: int64(1)}, asObject},
		{"the last value takes it along", asObject, object.Change{Path: at, Old: int64(1), Remove: true}, ""},
		{"a text may get a null", text, null, text + "        probe: null\n"},
		{"valuesObject may not", asObject, null, "an apply drops that"},
		{"a text that is no map is refused", "    helm: {values: '[1'}\n", three, "is not one map in YAML"},
	} {
		var child, parent argocd.Application
		var reading writeback.Reading
		if err := yaml.Unmarshal([]byte(childHead+row.before), &child); err != nil {
			t.Fatal(err)
		}
		parent.Spec.Source = &argocd.Source{Path: "apps"}
		if err := reading.SetChild(&child, &parent); err != nil {
			t.Fatal(err)
		}
		edit := writeback.Intent{
			Object: object.Identity{Group: "apps", Version: "v1", Kind: "Deployment", Name: "web"},
			Values: &writeback.Values{Document: render.ValuesFile("apps/web.yaml"), Changes: []object.Change{row.change}},
		}
		files := rendertest.Files{"apps/web.yaml": childHead + row.before}
		result, err := writeback.Planner{Renderer: render.New(10, nil)}.Plan("apps", reading, files.In("apps"), nil, []writeback.Intent{edit})
		switch got := string(result.Files["apps/web.yaml"]); {
		case err != nil:
			t.Errorf("%s: %v", row.rule, err)
		case len(result.Refused) > 0:
			if reason := result.Refused[0].Reason; row.want == "" || !strings.Contains(reason, row.want) {
				t.Errorf("%s: refused: %s", row.rule, reason)
			}
		case got != childHead+row.want:
			t.Errorf("%s: got\n%s", row.rule, got)
		}
	}
}
