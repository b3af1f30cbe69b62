package conditions

import (
	"fmt"
	"testing"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
)

func TestAGitTargetMirrorsOnlyTheSecretsThatItWasGranted(t *testing.T) {
	type change = func(*TargetSeen)
	asks := func(s *TargetSeen) {
		s.Target.Namespace = "own"
		s.Target.Spec.Secrets = &v1alpha1.GitTargetSecrets{Namespaces: []string{"own", "shop"}}
		s.Trigger.SetNamespace("own")
		s.Trigger.Reported().AtRest = &v1alpha1.Rest{}
		s.Trigger.Reported().Source = &v1alpha1.TriggerSource{URL: s.Provider.Spec.URL, Branch: "main", Path: "apps"}
	}
	lends := func(borrower, namespace string) change {
		return func(s *TargetSeen) {
			s.KubeProvider.Spec.AllowedGitTargets = []v1alpha1.AllowedGitTarget{{Namespace: "own", Name: borrower, SourceNamespaces: []string{namespace}}}
		}
	}
	lent := lends("web", "shop")
	for _, row := range []struct {
		rule string
		seen TargetSeen
		want string
	}{
		{"a namespace that is lent by name", working(asks, lent), "[own shop] "},
		{"its own namespace by default", working(asks, func(s *TargetSeen) { s.Target.Spec.Secrets.Namespaces = nil }), "[own] "},
		{"a loan of all namespaces does not count", working(asks, lends("web", "*")), "[own] SecretsNotAllowed"},
		{"nor a loan to another GitTarget", working(asks, lends("db", "shop")), "[own] SecretsNotAllowed"},
		{"nor allowCrossNamespace", working(asks, func(s *TargetSeen) { s.KubeProvider.Spec.AllowCrossNamespace.Sources = true }), "[own] SecretsNotAllowed"},
		{"none for another repository", working(asks, lent, func(s *TargetSeen) { s.Provider.Spec.URL = "https://git.example/mine" }), "[] NotBound"},
		{"none if the holder ignores the trigger", working(asks, lent, func(s *TargetSeen) { s.Trigger.Reported().Source = nil }), "[] NotBound"},
		{"none without a trigger", working(asks, lent, func(s *TargetSeen) { s.Trigger, s.Target.Spec.ApplyTriggerRef = nil, nil }), "[] NotBound"},
	} {
		if got := fmt.Sprintf("%v %s", SecretNamespaces(row.seen), SecretsSeen{}.fault(row.seen).Reason); got != row.want {
			t.Errorf("%s: %s", row.rule, got)
		}
	}
}
