package e2e

import (
	"strings"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"

	"github.com/holdfast-gitops/holdfast/test/cluster"
	"github.com/holdfast-gitops/holdfast/test/scene"
)

var _ = Describe("A hot-fix in an overlay", Label("hotfix", "future"), func() {
	It("survives pushes to the base, and says that it hides the line of a bot", storyBound, func(ctx SpecContext) {
		const (
			name   = "hotfix-future"
			policy = "Flux's ImagePolicy flux-system/web"
			pod    = "{.spec.template.spec.containers[?(@.name==\"web\")]"
		)
		web := strings.Replace(scene.Web(name)["apps/web.yaml"], "web:1.0", `web:1.0 # {"$imagepolicy": "flux-system:web"}`, 1)
		web += "            - {name: LEVEL, value: info}\n"
		t := settledTeam(ctx, scene.Options{Name: name, Path: "production", Files: map[string]string{
			"base/web.yaml": web, "base/kustomization.yaml": "resources: [web.yaml]\n", "production/kustomization.yaml": "resources: [../base]\n",
		}})

		By("setting a variable and the image")
		before := committedBy(ctx, t, cluster.Alice, "set", "env", "deployment/web", "LEVEL=debug")
		kubectl(ctx, cluster.Alice, "-n", name, "set", "image", "deployment/web", "web=registry.example/web:0.9")
		pin, err := t.AwaitCommit(ctx, before, cluster.Alice)
		Expect(err).NotTo(HaveOccurred())
		Expect(pin.Message).To(ContainSubstring("overrides base/web.yaml:17, which " + policy + " updates"))
		awaitEventLine(ctx, t, "LineOfBot: .*"+policy)
		Expect(holdfast(ctx, cluster.Admin, "why", "-n", name, "deployment/web").out).To(ContainSubstring(policy))
		Expect(t.EnsureApplied(ctx, pin.Hash)).Error().NotTo(HaveOccurred())

		By("pushing a first variable, a first container and a tag to the base")
		web = strings.NewReplacer("web:1.0", "web:1.1", "env:\n", "env:\n            - {name: ZONE, value: eu}\n",
			"containers:\n", "containers:\n        - {name: proxy, image: registry.example/proxy}\n").Replace(web)
		Expect(t.AwaitApplied(ctx, push(ctx, t, "Add a proxy", map[string]string{"base/web.yaml": web}))).Error().NotTo(HaveOccurred())
		Expect(fieldOf(ctx, name, "deployment/web", "{.spec.template.spec.containers[*].name} "+pod+".image} "+pod+".env[*].value}")).
			To(Equal("web proxy registry.example/web:0.9 debug eu hello"))
		awaitEventLine(ctx, t, "ChangeHidden: a push has changed base/web.yaml:18.*remove the field from production/web-deployment-patch.yaml")

		By("following the bot again")
		unpin := committedBy(ctx, t, cluster.Alice, "set", "image", "deployment/web", "web=registry.example/web:1.1")
		Expect(world.Git.ReadFile(ctx, name, unpin, "production/web-deployment-patch.yaml")).NotTo(ContainSubstring("image"))
		Expect(eventLines(ctx, t)).NotTo(MatchRegexp("EditOvertaken|EditOverridden|EditRefused"))
	})
})
