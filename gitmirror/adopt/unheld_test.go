package adopt

import (
	"strings"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
)

func TestAnApplierThatIsNotHeldHasAReason(t *testing.T) {
	leftOutIn := func(namespace string) []v1alpha1.HoldPolicy {
		var p v1alpha1.HoldPolicy
		p.Namespace, p.Name = namespace, "all"
		p.Status.Appliers = []v1alpha1.PolicyApplier{{Kind: Kustomization, Name: "web", Reason: v1alpha1.ReasonUnknownRepository}}
		return []v1alpha1.HoldPolicy{p}
	}
	forbidden := leftOutIn("flux-system")
	forbidden[0].Status = v1alpha1.HoldPolicyStatus{Conditions: []metav1.Condition{{Type: "Ready", Reason: "Forbidden"}}}
	for _, row := range []struct {
		rule, tag string
		policies  []v1alpha1.HoldPolicy
		want      string
	}{
		{"it was never adopted", "", nil, "it has no trigger"},
		{"the planner would skip it", "v1", nil, "no branch"},
		{"a policy leaves it out", "v1", leftOutIn("flux-system"), "HoldPolicy all reports UnknownRepository"},
		{"gitmirror lacks the rights for its policy", "", forbidden, "HoldPolicy all reports Forbidden"},
		{"the policy of another namespace does not count", "", leftOutIn("shop"), "it has no trigger"},
	} {
		s := standard()
		if row.tag != "" {
			s.g.Spec.Reference.Name = "refs/tags/" + row.tag
		}
		applier := OfKustomization(&s.k, nil, &s.g)
		plans, err := Plan([]Applier{applier}, Cluster{Mapper: s.Mapper}, Options{DryRun: true})
		if err != nil {
			t.Fatal(err)
		}
		if got := whyUnheld(applier.ApplierReference, row.policies, plans, nil); !strings.Contains(got.Message, row.want) {
			t.Errorf("%s: %s", row.rule, got.Message)
		}
	}
}
