package doctor

import (
	"fmt"
	"strings"
	"testing"

	rbacv1 "k8s.io/api/rbac/v1"
	"sigs.k8s.io/yaml"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/internal/remedy"
)

func TestTheCheckOfHelmNamesTheValueToSet(t *testing.T) {
	const (
		fieldsRole = remedy.FieldsRole

		ofFlux = `{metadata: {namespace: flux-system, name: allow-egress}, spec: {policyTypes: [Ingress], ingress: [{from: [{podSelector: {}}]}]}},
  {metadata: {namespace: flux-system, name: allow-scraping}, spec: {policyTypes: [Ingress], ingress: [{from: [{namespaceSelector: {}}], ports: [{port: 8080}]}]}}`
		ofChart = `{metadata: {namespace: flux-system, name: holdfast-charts}, spec: {policyTypes: [Ingress],
  ingress: [{from: [{namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: ops}}}], ports: [{port: 9090}]}]}}`
		ofOtherPods = `{metadata: {namespace: flux-system}, spec: {podSelector: {matchLabels: {app: other}}, policyTypes: [Ingress]}}`
	)
	for _, row := range []struct{ rule, policies, role, want string }{
		{"no policy", "", fieldsRole, ""},
		{"one for other pods", ofOtherPods, fieldsRole, ""},
		{"those of flux install", ofFlux, fieldsRole, "networkPolicy.charts=true"},
		{"with that of the chart", ofFlux + "," + ofChart, fieldsRole, ""},
		{"one that leaves out source-watcher", ofFlux + "," + strings.Replace(ofChart, "spec: {", "spec: {podSelector: {matchLabels: {app: source-controller}}, ", 1), fieldsRole,
			"charts of source-watcher, so edits of Helm releases do not reach Git Remedy:let networkPolicy.artifactServers"},
		{"only that of the chart", ofChart, fieldsRole, "networkPolicy.charts=false"},
		{"no right to hand fields over", "", "view", "holdfast install --yes --set helm.handOverIn.shop=true"},
	} {
		f := healthy()
		f.Targets, f.Rules = make([]v1alpha1.GitTarget, 1), make([]v1alpha1.WatchRule, 1)
		f.Targets[0].Namespace, f.Rules[0].Namespace = "shop", "shop"
		f.Targets[0].Spec.Helm.WriteValues = true
		f.ArtifactServers = []remedy.Workload{artifactServer("source-controller"), artifactServer("source-watcher")}
		f.Helm, f.Access = &Helm{Namespaces: []string{"not-mirrored", "shop"}}, &Access{ClusterRoleBindings: []rbacv1.ClusterRoleBinding{{RoleRef: rbacv1.RoleRef{Name: row.role}}}}
		if err := yaml.UnmarshalStrict([]byte("["+row.policies+"]"), &f.Helm.Policies); err != nil {
			t.Fatal(err)
		}
		problems := f.helm().Problems
		if got := fmt.Sprintf("%+v", problems); (len(problems) == 0) != (row.want == "") || !strings.Contains(got, row.want) {
			t.Errorf("%s: %s, want %q", row.rule, got, row.want)
		}
		f.Targets[0].Spec.ApplyTriggerRef = &v1alpha1.ApplyTriggerReference{Kind: "FluxTrigger"}
		f.Removing = []v1alpha1.Trigger{&v1alpha1.FluxTrigger{ObjectMeta: f.Targets[0].ObjectMeta}}
		if got := fmt.Sprintf("%+v", f.helm().Problems); strings.Contains(got, "handOverIn") {
			t.Errorf("%s, with a holder that hands over: %s", row.rule, got)
		}
	}
}
