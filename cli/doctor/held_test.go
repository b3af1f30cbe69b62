package doctor

import (
	"fmt"
	"strings"
	"testing"

	"github.com/holdfast-gitops/holdfast/internal/remedy"
)

func TestAnApplierThatManagesFluxIsNamedWithoutAWarning(t *testing.T) {
	const system = "Kustomization flux-system/flux-system"
	for _, row := range []struct {
		rule   string
		others []remedy.Problem
		warns  bool
	}{
		{"all other appliers are held", nil, false},
		{"another applier is not held", []remedy.Problem{{Message: "Kustomization flux-system/shop is not held"}}, true},
	} {
		c := Facts{SelfManaged: []string{system}, Unheld: row.others}.held()
		shown := c.Summary
		if len(c.Problems) > 0 {
			shown = fmt.Sprint(c.Problems)
		}
		if (c.Verdict == Warning) != row.warns || !strings.Contains(shown, system) {
			t.Errorf("%s: %+v", row.rule, c)
		}
	}
}
