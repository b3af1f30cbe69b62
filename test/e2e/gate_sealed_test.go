package e2e

import (
	"path/filepath"
	"strings"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/test/cluster"
	"github.com/holdfast-gitops/holdfast/test/scene"
)

var _ = Describe("The gate", Label("gate"), func() {
	It("blocks a forced, encrypted Secret that Flux could not create again", Label("alone", "soak"), storyBound, func(ctx SpecContext) {
		t := gatedTeam(ctx, "gate-sealed", false, nil)
		kubectl(ctx, cluster.Admin, "-n", cluster.FluxNamespace, "create", "secret", "generic", "gate-sealed-sops", "--from-file="+filepath.Join("testdata", "sops", "test.agekey"))
		patched(ctx, cluster.FluxNamespace, "kustomization", t.Name, `{"spec":{"force":true,"decryption":{"provider":"sops","secretRef":{"name":"gate-sealed-sops"}}}}`)
		Expect(t.Gate(ctx, "safety: {protectedResources: [Secret/*]}")).To(Succeed())
		secrets := sopsFile("logins.yaml")
		for _, level := range []string{"created", "updated"} {
			commit := push(ctx, t.Team, "Change", map[string]string{"apps/logins.yaml": secrets, "apps/settings.yaml": scene.Settings(t.Name, level)})
			Expect(t.AwaitApplied(ctx, commit)).To(HaveField("Plan.Verdict", v1alpha1.PlanAllowed))
		}
		for _, mistake := range []struct{ secret, right, wrong string }{
			{"login", "password:", "pasword:"},
			{"registry", " .dockerconfigjson:", " dockerconfigjson:"},
			{"login", "team: shop", "team: the shop"},
		} {
			t.blocks(ctx, "Secret gate-sealed/"+mistake.secret+" is rejected: Invalid",
				map[string]string{"apps/logins.yaml": strings.Replace(secrets, mistake.right, mistake.wrong, 1)})
		}
	})
})
