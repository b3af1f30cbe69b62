package binding

import (
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/yaml"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
)

func ruleFor(source string) *v1alpha1.WatchRule {
	return &v1alpha1.WatchRule{
		ObjectMeta: metav1.ObjectMeta{Namespace: "team"},
		Spec:       v1alpha1.WatchRuleSpec{GitTargetRef: v1alpha1.LocalReference{Name: "web"}, SourceNamespace: source},
	}
}

func TestARuleCoversItsSourceNamespace(t *testing.T) {
	for _, row := range []struct {
		source, namespace string
		want              bool
	}{
		{"", "team", true},
		{"", "", false},
		{"shop", "shop", true},
		{"shop", "team", false},
		{"*", "shop", true},
		{"*", "", true},
	} {
		if got := Covers(ruleFor(row.source), row.namespace); got != row.want {
			t.Errorf("%q covers %q: got %t", row.source, row.namespace, got)
		}
	}
}

func TestOneRuleMustNameTheGroupAndTheResource(t *testing.T) {
	rules := []v1alpha1.ResourceRule{
		{APIGroups: []string{""}, Resources: []string{"services"}},
		{APIGroups: []string{"apps"}, Resources: []string{"deployments"}},
	}
	if !NamesResource(rules, "apps", "deployments") || NamesResource(rules, "apps", "services") {
		t.Error("want deployments.apps, and not services.apps")
	}
}

func TestAnotherSourceNamespaceNeedsAGrant(t *testing.T) {
	for _, row := range []struct {
		source, spec string
		want         bool
	}{
		{"", "", true},
		{"team", "", true},
		{"shop", "", false},
		{"shop", "allowCrossNamespace: {sources: true}", true},
		{"shop", "allowedGitTargets: [{namespace: team, name: web, sourceNamespaces: [shop]}]", true},
		{"shop", "allowedGitTargets: [{namespace: team, name: api, sourceNamespaces: [shop]}]", false},
	} {
		var p v1alpha1.KubeProvider
		if err := yaml.UnmarshalStrict([]byte(row.spec), &p.Spec); err != nil {
			t.Fatal(err)
		}
		if got := AllowsSource(&p, ruleFor(row.source)); got != row.want {
			t.Errorf("%q with %q: got %t", row.source, row.spec, got)
		}
	}
}
