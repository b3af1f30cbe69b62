package e2e

import (
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/test/cluster"
	"github.com/holdfast-gitops/holdfast/test/scene"
)

var _ = Describe("A rollback of a held Application", Label("argocd", "rollback"), func() {
	BeforeEach(runArgoCD, NodeTimeout(30*time.Minute))

	It("is no drift, and stays until the next commit", Label("soak"), storyBound, func(ctx SpecContext) {
		t := team(ctx, scene.Options{Name: "argo-rollback", ArgoCD: true, Drift: v1alpha1.DriftCorrectionEnabled})
		Expect(t.AwaitApplied(ctx, pushLevel(ctx, t, "warn"))).NotTo(BeNil())
		a, old := application{t.Name}, head(ctx, t)
		editLevel(ctx, cluster.Alice, t.Name, "debug")
		c, err := t.AwaitCommit(ctx, old, cluster.Alice)
		Expect(err).NotTo(HaveOccurred())
		Expect(t.AwaitApplied(ctx, c.Hash)).NotTo(BeNil())

		a.sync(ctx, "bob", old)
		Eventually(a.field, time.Minute, 100*time.Millisecond).WithArguments(ctx, "{.spec.syncPolicy.automated.selfHeal} {.status.sync.status}").Should(Equal("true OutOfSync"))
		Consistently(level, 8*time.Second, 500*time.Millisecond).WithArguments(ctx, t).Should(Equal("warn"))

		Expect(t.AwaitApplied(ctx, push(ctx, t, "Explain", map[string]string{"README.md": "Read me.\n"}))).NotTo(BeNil())
		Expect(level(ctx, t)).To(Equal("debug"))
	})
})
