package observe

import (
	"strings"
	"testing"

	"github.com/holdfast-gitops/holdfast/internal/render"
)

func TestVariablesAreReplacedAsStrictlyAsFluxDoes(t *testing.T) {
	for _, row := range []struct {
		value, optOut string
		strict        bool
		want, fails   string
	}{
		{value: "a ${SET}", strict: true, want: "a hunter2"},
		{value: "a ${UNSET:=b}", strict: true, want: "a b"},
		{value: "a $${UNSET}", strict: true, want: "a ${UNSET}"},
		{value: "a ${UNSET}", strict: true, optOut: "disabled", want: "a ${UNSET}"},
		{value: "a ${UNSET}b", want: "a b"},
		{value: "${SET} ${UNSET}", strict: true, fails: `"UNSET"`},
		{value: "${SET} ${a.b}", fails: "no valid object"},
		{value: "${BROKEN}", strict: true, fails: "no valid object"},
	} {
		p, err := newPostBuild(map[string]string{"SET": "hunter\n2", "BROKEN": "{hunter2"}, func() bool { return row.strict })
		if err != nil {
			t.Fatal(err)
		}
		metadata := map[string]any{"name": "a", "labels": map[string]any{fluxGroup + "/substitute": row.optOut}}
		d := documentOf(render.Applied{Content: map[string]any{"apiVersion": "v1", "kind": "Thing", "metadata": metadata, "value": row.value}})
		switch err := p.substitute(t.Context(), &d); {
		case row.fails == "" && (err != nil || d.Object["value"] != row.want):
			t.Errorf("%+v: %v, %v", row, d.Object["value"], err)
		case row.fails != "" && (err == nil || !strings.Contains(err.Error(), row.fails) || strings.Contains(err.Error(), "hunter")):
			t.Errorf("%+v: %v", row, err)
		}
	}
}
