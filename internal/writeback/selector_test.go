package writeback

import (
	"maps"
	"slices"
	"strings"
	"testing"
)

func TestAPatchThatSelectsOneObjectGetsItsEdits(t *testing.T) {
	const (
		web      = "apiVersion: v1\nkind: Pod\nmetadata: {name: web, labels: {tier: front}}\nspec: {hostname: a}\n"
		db       = "---\napiVersion: v1\nkind: Pod\nmetadata: {name: db}\n"
		change   = "Pod/web replace /spec/hostname b"
		existing = "prod/patch.yaml"
		another  = "prod/kustomization.yaml prod/web-pod-patch.yaml"
	)
	for _, row := range []struct{ rule, base, target, request, want string }{
		{"by its kind", web, "kind: Pod", change, existing},
		{"also a new field", web, "kind: Pod", "Pod/web add /spec/priority 1", existing},
		{"by a pattern", web + db, "name: 'w.*'", change, existing},
		{"by a name alone", web + db, "name: web", change, existing},
		{"by a label", web + db, "labelSelector: tier=front", change, existing},
		{"not among two objects", web + db, "kind: Pod", change, another},
		{"not if it selects another one", web + db, "labelSelector: '!tier'", change, another},
		{"it stays when the object goes", web + db, "labelSelector: tier=front", "Pod/web delete", "prod/kustomization.yaml prod/web-pod-delete.yaml"},
	} {
		files := overlayOf(row.base)
		files["prod/kustomization.yaml"] += "patches:\n- path: patch.yaml\n  target: {" + row.target + "}\n"
		files[existing] = "apiVersion: v1\nkind: Pod\nmetadata: {name: any}\nspec:\n  subdomain: prod\n"
		result := play(t, files, row.request)
		if got := strings.Join(slices.Sorted(maps.Keys(result.Files)), " "); got != row.want {
			t.Errorf("%s: %s, %v", row.rule, got, result.Refused)
		}
	}
}
