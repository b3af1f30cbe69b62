package doctor

import (
	"fmt"
	"strings"
	"testing"

	admissionv1 "k8s.io/api/admissionregistration/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
)

func TestWhatLetsATeamReachTooFarIsAWarning(t *testing.T) {
	rule := func(group, resource, verb string) []rbacv1.PolicyRule {
		return []rbacv1.PolicyRule{{APIGroups: []string{group}, Resources: []string{resource}, Verbs: []string{verb}}}
	}
	bind := func(namespace, kind, role string) func(*Facts) {
		meta := metav1.ObjectMeta{Namespace: namespace, Name: "team"}
		ref := rbacv1.RoleRef{Kind: kind, Name: role}
		subjects := []rbacv1.Subject{{Kind: "Group", Name: "team"}}
		return func(f *Facts) {
			if namespace == "" {
				f.Access.ClusterRoleBindings = []rbacv1.ClusterRoleBinding{{ObjectMeta: meta, RoleRef: ref, Subjects: subjects}}
				return
			}
			f.Access.RoleBindings = []rbacv1.RoleBinding{{ObjectMeta: meta, RoleRef: ref, Subjects: subjects}}
		}
	}
	tenant := bind("a", "ClusterRole", "cluster-admin")
	opened := func(grant func(*Facts), appliers, sources bool) func(*Facts) {
		return func(f *Facts) {
			grant(f)
			f.Gitmirror = running("g", "--allowed-hosts=github.com")
			f.KubeProviders[0].Spec.AllowCrossNamespace = v1alpha1.CrossNamespaceGrants{Appliers: appliers, Sources: sources}
		}
	}
	for _, row := range []struct {
		rule    string
		change  func(*Facts)
		verdict Verdict
		want    string
	}{
		{"only cluster administrators", bind("", "ClusterRole", "cluster-admin"), OK, "no team may"},
		{"a tenant of Flux", tenant, Warning, "RoleBinding a/team"},
		{"a tenant, and a list of hosts", func(f *Facts) { tenant(f); f.Gitmirror = running("g", "--allowed-hosts=github.com") }, OK, "only listed hosts"},
		{"a role for teams in all namespaces", bind("", "ClusterRole", "holdfast-teams"), Warning, "gitmirror.allowedHosts"},
		{"a role of the namespace", bind("a", "Role", "own"), Warning, "RoleBinding a/team"},
		{"a role of that name in another namespace", bind("b", "Role", "own"), OK, ""},
		{"gitmirror is no team", func(f *Facts) {
			tenant(f)
			f.Access.RoleBindings[0].Subjects = []rbacv1.Subject{{Kind: "ServiceAccount", Namespace: f.Gitmirror.Namespace, Name: f.Gitmirror.Template.Spec.ServiceAccountName}}
		}, OK, "no team may"},
		{"a role that only reads", bind("a", "ClusterRole", "reads"), OK, ""},
		{"a tenant, and open appliers", opened(tenant, true, false), Warning, "allowCrossNamespace.appliers"},
		{"a tenant, and open sources", opened(tenant, false, true), Warning, "allowCrossNamespace.sources"},
		{"open grants, and no right to use them", opened(bind("", "ClusterRole", "holdfast-teams"), true, true), OK, ""},
		{"no status policy", func(f *Facts) { f.Access.Policies = nil }, Warning, "statusPolicy.enabled=true"},
		{"a binding that only warns", func(f *Facts) { f.Access.PolicyBindings[0].Spec.ValidationActions[0] = admissionv1.Warn }, Warning, "holdfast-status"},
		{"no right to list roles", func(f *Facts) { f.Access = nil }, Skipped, "may not list"},
	} {
		f := healthy()
		f.Access = &Access{
			Roles: []rbacv1.Role{{ObjectMeta: metav1.ObjectMeta{Namespace: "a", Name: "own"}, Rules: rule("holdfast.dev", "*", "create")}},
			ClusterRoles: []rbacv1.ClusterRole{
				{ObjectMeta: metav1.ObjectMeta{Name: "cluster-admin"}, Rules: rule("*", "*", "*")},
				{ObjectMeta: metav1.ObjectMeta{Name: "holdfast-teams"}, Rules: rule("holdfast.dev", "gitproviders", "create")},
				{ObjectMeta: metav1.ObjectMeta{Name: "reads"}, Rules: rule("holdfast.dev", "*", "get")},
			},
			Policies: []admissionv1.ValidatingAdmissionPolicy{{ObjectMeta: metav1.ObjectMeta{Name: "holdfast-status"}}},
			PolicyBindings: []admissionv1.ValidatingAdmissionPolicyBinding{{Spec: admissionv1.ValidatingAdmissionPolicyBindingSpec{
				PolicyName: "holdfast-status", ValidationActions: []admissionv1.ValidationAction{admissionv1.Deny},
			}}},
		}
		row.change(&f)
		checks := Examine(f)
		if c := checks[len(checks)-1]; c.Name != "teams" || c.Verdict != row.verdict || !strings.Contains(fmt.Sprint(c), row.want) {
			t.Errorf("%s: %v", row.rule, c)
		}
	}
}
