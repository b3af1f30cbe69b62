package chart

import (
	"slices"
	"testing"

	admissionv1 "k8s.io/api/admissionregistration/v1"
	"k8s.io/apimachinery/pkg/runtime"
)

// The holder labels no object for which the webhook does not answer its probe.
func TestTheWebhookForEditedFieldsServesOnlyKindsThatAreSafeToLabel(t *testing.T) {
	var configuration admissionv1.MutatingWebhookConfiguration
	further := values{"injector": map[string]any{"keepResources": []any{map[string]any{"group": "keda.sh", "resource": "scaledobjects"}}}}
	rendered := find(t, mustRender(t, further, install), "MutatingWebhookConfiguration", "holdfast-injector")
	if err := runtime.DefaultUnstructuredConverter.FromUnstructured(rendered.Object, &configuration); err != nil {
		t.Fatal(err)
	}
	matches := func(names []string, name string) bool {
		return slices.Contains(names, name) || slices.Contains(names, "*")
	}
	for _, row := range []struct {
		group, resource string
		want            bool
	}{
		{"", "configmaps", true},
		{"apps", "deployments", true},
		{"helm.toolkit.fluxcd.io", "helmreleases", true},
		{"argoproj.io", "applications", true},
		{"keda.sh", "scaledobjects", true},
		{"", "secrets", false},
		{"kafka.strimzi.io", "kafkas", false},
	} {
		served := slices.ContainsFunc(configuration.Webhooks[1].Rules, func(rule admissionv1.RuleWithOperations) bool {
			return matches(rule.APIGroups, row.group) && matches(rule.Resources, row.resource)
		})
		if served != row.want {
			t.Errorf("%s of the group %q: served is %t", row.resource, row.group, served)
		}
	}
}
