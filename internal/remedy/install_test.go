package remedy

import (
	"encoding/json"
	"os/exec"
	"strings"
	"testing"

	rbacv1 "k8s.io/api/rbac/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

func TestWhoRemovesTheLabel(t *testing.T) {
	entry := func(manager string, operation metav1.ManagedFieldsOperationType, label string) metav1.ManagedFieldsEntry {
		return metav1.ManagedFieldsEntry{Manager: manager, Operation: operation, FieldsV1: metav1.NewFieldsV1(`{"f:metadata":{"f:labels":{"f:` + label + `":{}}}}`)}
	}
	type entries = []metav1.ManagedFieldsEntry
	const label = "holdfast.dev/inject"
	flux, byKubectl := entry("kustomize-controller", "Apply", "app"), entry("kubectl-label", "Update", label)
	for _, row := range []struct {
		rule    string
		entries entries
		ssa     string
		want    string
	}{
		{"Flux removes kubectl's", entries{flux, byKubectl}, "", "kustomize-controller"},
		{"so does Flux Operator", entries{entry("flux-operator", "Apply", "app"), byKubectl}, "", "flux-operator"},
		{"Argo CD does not", entries{entry("argocd-controller", "Apply", "app"), byKubectl}, "", ""},
		{"flux install never applies again", entries{entry("flux", "Apply", "app"), byKubectl}, "", ""},
		{"another field manager keeps it", entries{flux, entry("holdfast-install", "Update", label)}, "", ""},
		{"Git keeps it", entries{entry("kustomize-controller", "Apply", label), byKubectl}, "", ""},
		{"Flux merges on request", entries{flux, byKubectl}, "Merge", ""},
		{"a missing label is not removed", entries{flux}, "", ""},
	} {
		namespace := &metav1.ObjectMeta{ManagedFields: row.entries, Annotations: map[string]string{"kustomize.toolkit.fluxcd.io/ssa": row.ssa}}
		if got := LabelRemover(namespace); got != row.want {
			t.Errorf("%s: got %q", row.rule, got)
		}
	}
}

func TestOneCommandGrantsEachScopeAndNoOther(t *testing.T) {
	scopes := []Scope{{"", "x.io", "nodes"}, {"blog", "x.io", "as"}, {"shop", "x.io", "as"}, {"shop", "y.io", "bs"}}
	script := "kubectl() { cat; }\n" + strings.Join(CannotRead("o'brien", scopes).Lines, "\n")
	sent, err := exec.CommandContext(t.Context(), "sh", "-euc", script).Output()
	if err != nil {
		t.Fatal(err)
	}
	var list struct {
		Items []struct {
			rbacv1.RoleBinding
			Rules []rbacv1.PolicyRule
		}
	}
	if err := json.Unmarshal(sent, &list); err != nil {
		t.Fatalf("%v: %s", err, sent)
	}
	var got []string
	for _, item := range list.Items {
		for _, rule := range item.Rules {
			got = append(got, item.Kind+" "+Scope{item.Namespace, rule.APIGroups[0], rule.Resources[0]}.String())
		}
		for _, subject := range item.Subjects {
			got = append(got, subject.Name)
			if item.RoleRef.APIGroup != rbacv1.GroupName {
				t.Errorf("kubectl rejects %+v on Kubernetes 1.34", item.RoleRef)
			}
		}
	}
	const want = "ClusterRole nodes.x.io, o'brien, Role as.x.io in blog, o'brien, Role as.x.io in shop, Role bs.y.io in shop, o'brien"
	if strings.Join(got, ", ") != want {
		t.Errorf("got %q", got)
	}
}
