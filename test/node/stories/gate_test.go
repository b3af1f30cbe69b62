package stories

import (
	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/test/cluster"
)

// gateStories plan in the real pod: with its account, its network and its read-only files.
func gateStories() {
	BeforeAll(func(ctx SpecContext) { installed(ctx) })

	It("blocks a Delete until it is approved", storyBound, func(ctx SpecContext) {
		t := stillTeam(ctx, "node-gate")
		Expect(t.Gate(ctx, "")).To(Succeed())
		commit := pushedFiles(ctx, t, map[string]string{"apps/kustomization.yaml": "namePrefix: new-\nresources: [settings.yaml]\n"})
		ask(ctx, t, "r1", commit)
		plan, err := t.AwaitBlocked(ctx, commit, "safety.prune blocks the Delete of ConfigMap")
		Expect(err).NotTo(HaveOccurred())
		kubectl(ctx, "-n", t.Name, "annotate", "fluxtrigger/web", v1alpha1.ApprovalAnnotation+"="+plan.Digest+" "+cluster.Admin)
		ask(ctx, t, "r2", commit)
		Expect(succeeds(ctx, t, "r2", commit)).To(HaveField("Plan.Approver", cluster.Admin))
		kubectl(ctx, "-n", t.Name, "delete", "gitopssource/web")
	})
}
