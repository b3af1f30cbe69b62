package install

import (
	"strings"
	"testing"

	helmv2 "github.com/fluxcd/helm-controller/api/v2"
	"sigs.k8s.io/yaml"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
)

func TestGitmirrorGetsTheRightsForPoliciesBesideItsAppliers(t *testing.T) {
	w := newWorld(t, fluxIn("a"), argoCD())
	expect(t, w.planned(request(t, "new")), `holdPolicy.namespaces=["a","cd"]`)
	first := request(t, "old")
	first.Applier = Flux
	must(t, w.install(t.Context(), first))
	expect(t, w.planned(Request{Applier: ArgoCD}), `holdPolicy.namespaces=["a","cd"]`)

	w.installed.Values = w.installed.Values.With(policyNamespacesPath, []any{})
	expect(t, w.planned(request(t, "new")), "upgrade", "!holdPolicy") // the administrator has taken them away

	delete(w.installed.Values, "holdPolicy") // as in a release from before the kind
	expect(t, w.planned(request(t, "", "gitmirror.logLevel=DEBUG")), "upgrade", "!holdPolicy")
	expect(t, w.planned(request(t, "new")), `holdPolicy.namespaces=["a"]`)
}

func TestAnExportHasThePoliciesAsValuesAndWorksUnderTheLockdown(t *testing.T) {
	policy := func(namespace string) *v1alpha1.HoldPolicy {
		return &v1alpha1.HoldPolicy{ObjectMeta: named(namespace, "all"), Spec: v1alpha1.HoldPolicySpec{Repositories: []v1alpha1.PolicyRepository{
			{URL: "https://git.example/" + namespace, SecretRef: &v1alpha1.LocalReference{Name: "push"}},
		}}}
	}
	plan, err := newWorld(t, fluxIn("a"), policy("a"), policy("tenant")).PlanExport(t.Context(), request(t, "1.10"))
	must(t, err)
	var out strings.Builder
	must(t, plan.Export(&out, ""))
	expect(t, out.String(), `needs the Secret "a/push"`, "!apiVersion: holdfast.dev", "!tenant", "!holds nothing")

	var release helmv2.HelmRelease
	must(t, yaml.UnmarshalStrict([]byte(strings.Split(out.String(), "\n---\n")[1]), &release))
	expect(t, release.Spec.ServiceAccountName, "gitops")
	expect(t, string(release.Spec.Values.Raw),
		`"policies":[{"name":"all","namespace":"a","spec":{"repositories":[{"secretRef":{"name":"push"},"url":"https://git.example/a"}]}}]`)
}
