package adopt

import (
	"strings"
	"testing"
)

func TestThePlatformsCredentialLeavesTenantsOut(t *testing.T) {
	s := standard()
	s.another("flux-system", "tenants", fleet)
	s.k.Namespace, s.g.Spec.URL = "shop", "https://other.example/shop"
	if got := s.outcome(); !strings.Contains(got, "Skipped") || !strings.Contains(got, "holdfast adopt -n shop kustomization/web") {
		t.Errorf("the tenant's applier: %s", got)
	}
	s = standard()
	s.another("shop", "tenant", "https://other.example/shop")
	if got := s.outcome(); !strings.Contains(got, "Planned in flux-system") {
		t.Errorf("the platform's applier: %s", got)
	}
}
