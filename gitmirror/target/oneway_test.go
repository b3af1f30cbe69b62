package target

import (
	"strings"
	"testing"

	"github.com/holdfast-gitops/holdfast/gitmirror/ledger"
	"github.com/holdfast-gitops/holdfast/internal/object"
	"github.com/holdfast-gitops/holdfast/internal/writeback"
)

func TestARefusalSaysThatNoApplyCanUndoAnImmutableField(t *testing.T) {
	changed := func(field string) writeback.Intent {
		return writeback.Intent{
			Whole:   map[string]any{"apiVersion": "apps/v1", "kind": "StatefulSet"},
			Changes: []object.Change{{Path: object.Through("spec", field)}},
		}
	}
	for _, row := range []struct {
		rule, want string
		in         writeback.Intent
	}{
		{"an immutable field", "cannot set that field back, so applies fail until Git has the new value", changed("serviceName")},
		{"another field", "the next apply undoes the edit)", changed("replicas")},
		{"an object that may replace a deleted one", "if an immutable field differs, applies fail", writeback.Intent{Made: true}},
	} {
		var r ledger.Record
		r.Intent = row.in
		if got := (Spec{}).editRefused(r, "").Message; !strings.Contains(got, row.want) {
			t.Errorf("%s: got %q", row.rule, got)
		}
	}
}
