package binding

import (
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/runtime/schema"
)

func TestTheRoleOfAnApplierFollowsFromItsKinds(t *testing.T) {
	for _, row := range []struct {
		rule, kinds string
		want        Role
	}{
		{"no object", "", Absent},
		{"an account and its rights only set a namespace up", "ServiceAccount RoleBinding ResourceQuota", SetsUp},
		{"a ConfigMap configures", "ServiceAccount ConfigMap", Configures},
		{"a ConfigMap beside a tenant's Kustomization only sets up", "ConfigMap GitRepository Kustomization", SetsUp},
		{"a workload runs, also beside a Kustomization", "Kustomization Deployment", Runs},
		{"a Helm release runs", "HelmRelease", Runs},
	} {
		var kinds []schema.GroupKind
		for _, kind := range strings.Fields(row.kinds) {
			kinds = append(kinds, schema.GroupKind{Kind: kind})
		}
		if got := RoleOf(kinds); got != row.want {
			t.Errorf("%s: role %d, want %d", row.rule, got, row.want)
		}
	}
}
