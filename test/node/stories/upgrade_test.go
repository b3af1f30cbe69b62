package stories

import (
	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
)

func upgradeStories() {
	BeforeAll(func(ctx SpecContext) { installed(ctx) })

	It("leaves what is held as it is, with its commands as they are printed", storyBound, func(ctx SpecContext) {
		run := blocks("operate/upgrade.md")
		Expect(run).To(HaveLen(3), "the last one, which needs no pods, is run by test/e2e")
		restsUnder(ctx, v1alpha1.HoldLocal, "team-a")
		stored := stillTeam(ctx, "node-upgrade")
		before := kustomization(ctx, stored)
		Expect(before.Spec.Suspend).To(BeTrue())
		old := controllerPod(ctx)

		By("the chart, which touches no pod of Flux")
		shell(ctx, run[0])
		Expect(controllerPod(ctx).UID).To(Equal(old.UID))
		Expect(kubectl(ctx, "-n", "holdfast-system", "get", "secret", "-l", "owner=helm,name=holdfast", "-o", "name")).
			To(ContainSubstring("sh.helm.release.v1.holdfast.v3"), "the guide has made two revisions")

		By("and the holders, with the pods they are in")
		shell(ctx, run[1])
		pod := controllerPod(ctx)
		Expect(pod.UID).NotTo(Equal(old.UID))
		Expect(holderOf(pod)).To(HaveField("Image", chartImage()))

		restsUnder(ctx, v1alpha1.HoldLocal, "team-a")
		after := kustomization(ctx, stored)
		Expect(after.Spec.Suspend).To(BeTrue())
		Expect(after.Generation).To(Equal(before.Generation), "it was resumed in between")
		Expect(after.Status.LastAppliedRevision).To(Equal(before.Status.LastAppliedRevision))
	})
}
