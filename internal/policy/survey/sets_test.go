package survey

import (
	"fmt"
	"strings"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/yaml"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/internal/argocd"
	"github.com/holdfast-gitops/holdfast/internal/policy"
	"github.com/holdfast-gitops/holdfast/internal/policy/policytest"
)

// planBesideSet plans argocd/web of production. A second Application with the same source is in another cluster. The set has made
// that one, and web too if isOfSet. The result has the problem or the warnings.
func planBesideSet(t *testing.T, spec, source string, isOfSet bool) string {
	t.Helper()
	d := policytest.InProduction()
	d.Policy.Spec.Hold = v1alpha1.HoldLocal
	var set unstructured.Unstructured
	manifest := "{apiVersion: argoproj.io/v1alpha1, kind: ApplicationSet, metadata: {namespace: argocd, name: all}, spec: {" + spec + "}}"
	if err := yaml.Unmarshal([]byte(manifest), &set); err != nil {
		t.Fatal(err)
	}
	if err := yaml.Unmarshal([]byte("{"+source+"}"), d.App.Spec.Source); err != nil {
		t.Fatal(err)
	}
	other := d.App.DeepCopy()
	other.Name, other.Spec.Destination = "web-2", argocd.Destination{Name: "edge"}
	other.OwnerReferences = []metav1.OwnerReference{{Kind: "ApplicationSet", Name: "all", Controller: new(true)}}
	if isOfSet {
		d.App.OwnerReferences = other.OwnerReferences
	}
	appliers, _, err := FindAll(t.Context(), policytest.ClientWith(t, d.App, other, &set), "argocd")
	if err != nil {
		t.Fatal(err)
	}
	a := d.PlanUnderPolicy(t, d.Policy.Locate(appliers[0]))
	if a.Problem != nil {
		return policy.StatusText(a.Problem)
	}
	return fmt.Sprint(a.Outcome, a.Warnings)
}

func TestAPreviewStopsNoCommits(t *testing.T) {
	const chart = "path: apps/web, helm: {valueFiles: [staging.yaml]}"
	for _, row := range []struct{ rule, generator, source, want string }{
		{"it reads a values file", "{pullRequest: {}}", chart, "Planned[an edit in apps/web/staging.yaml also reaches argocd/web-2]"},
		{"it reads a folder", "{pullRequest: {}}", "path: apps/web", "Planned[]"},
		{"its generator is in a matrix", "{matrix: {generators: [{list: {}}, {pullRequest: {}}]}}", chart, "Planned"},
		{"another generator makes no previews", "{clusters: {}}", chart, "no values file of its own"},
	} {
		if got := planBesideSet(t, "generators: ["+row.generator+"]", row.source, false); !strings.Contains(got, row.want) {
			t.Errorf("%s: %s", row.rule, got)
		}
	}
}

func TestTheChangeForATemplateKeepsItsVariables(t *testing.T) {
	const matrix = "generators: [{matrix: {generators: [{git: {}}, {clusters: {}}]}}], "
	template := func(source string) string {
		return "template: {metadata: {name: '{{.app}}-{{.name}}'}, spec: {source: {" + source + "}}}, goTemplate: true"
	}
	for _, row := range []struct{ rule, spec, source, want string }{
		{
			"each service has a folder", matrix + template("helm: {valueFiles: ['../{{.app}}/values-production.yaml']}"),
			"helm: {valueFiles: [../web/values-production.yaml]}", "['../{{.app}}/values-production.yaml', '../{{.app}}/values-{{.app}}-{{.name}}.yaml']}",
		},
		{
			"a variable has a slash", matrix + template(`helm: {valueFiles: ['env/{{index .labels "a/b"}}.yaml']}`),
			"helm: {valueFiles: [env/production.yaml]}", `, 'env/values-{{.app}}-{{.name}}.yaml']}`,
		},
		{"two sets of clusters that share a chart get two files", "generators: [{clusters: {}}], " + template("helm: {}"), "helm: {}", "['values-{{.app}}-{{.name}}.yaml']}"},
		{"a patch has changed the list", matrix + template("helm: {}"), "helm: {valueFiles: [a.yaml]}", "['a.yaml', 'values-APPLICATION.yaml']}"},
		{"each service has manifests", matrix + template("path: '{{.path.path}}'"), "path: apps/web", "path: '{{.path.path}}-clusters/{{.name}}'"},
	} {
		if got := planBesideSet(t, row.spec, row.source, true); !strings.HasSuffix(got, row.want) {
			t.Errorf("%s: %s", row.rule, got)
		}
	}
}
