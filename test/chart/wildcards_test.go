package chart

import (
	"path/filepath"
	"slices"
	"strings"
	"testing"

	registration "k8s.io/api/admissionregistration/v1"
	"k8s.io/apimachinery/pkg/runtime"
)

// GKE Autopilot refuses a webhook configuration with such a rule, and so the whole install.
func TestNoWebhookRuleHasAWildcardGroupOrResource(t *testing.T) {
	for _, dir := range cases(t) {
		for name, o := range all(t, mustRender(t, read(t, filepath.Join(dir, "values.yaml")), install)) {
			if !strings.HasSuffix(o.GetKind(), "WebhookConfiguration") {
				continue
			}
			var configuration registration.MutatingWebhookConfiguration // a validating one has the same rules
			if err := runtime.DefaultUnstructuredConverter.FromUnstructured(o.Object, &configuration); err != nil {
				t.Fatalf("%s: %v", name, err)
			}
			for _, w := range configuration.Webhooks {
				for _, rule := range w.Rules {
					if names := strings.Join(slices.Concat(rule.APIGroups, rule.Resources), " "); strings.Contains(names, "*") {
						t.Errorf("%s: %s has a rule for %s", dir, w.Name, names)
					}
				}
			}
		}
	}
}
