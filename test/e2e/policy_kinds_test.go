package e2e

import (
	"strings"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"

	"github.com/holdfast-gitops/holdfast/test/cluster"
)

var _ = Describe("An edit of a kind that a HoldPolicy leaves out", Label("daytwo", "policy", "soak"), func() {
	It("is named by holdfast status, whose remedy commits it", storyBound, func(ctx SpecContext) {
		e, web := newEstate(ctx, "late-kinds", false)
		const roleFile, classFile = "apps/web/reader.yaml", "apps/web/class.yaml"
		e.push(ctx, "Add a role and a class", e.filesOf(web, "warn"), map[string]string{
			roleFile:  "apiVersion: rbac.authorization.k8s.io/v1\nkind: Role\nmetadata:\n  name: reader\n  namespace: " + web.namespace + "\n",
			classFile: "apiVersion: networking.k8s.io/v1\nkind: IngressClass\nmetadata:\n  name: late\nspec: {controller: example.org/late}\n",
		})
		e.awaitLevel(ctx, web, "warn")
		said := adopt(ctx, "-n", e.home, "--all", "--follow", "--yes")
		Expect(said.code).To(BeZero(), said.out)
		e.works(ctx, web, "held")

		kubectl(ctx, cluster.Alice, "-n", web.namespace, "label", "role/reader", "fix=hot")
		kubectl(ctx, cluster.Admin, "label", "ingressclass/late", "fix=hot")
		said = holdfast(ctx, cluster.Admin, "status", "-n", e.home)
		Expect(said.errs).To(ContainSubstring("not mirrored: ingressclasses.networking.k8s.io late, roles.rbac.authorization.k8s.io late-kinds-web/reader\n"))

		By("the administrator runs the remedy, and grants what that asks for")
		command := append(strings.Fields(remedyOf(said.errs))[1:], "--yes")
		Eventually(func(g Gomega) {
			said := holdfast(ctx, cluster.Admin, command...)
			followRemedy(ctx, said.out)
			g.Expect(said.code).To(BeZero(), said.out+said.errs)
		}, time.Minute, time.Second).Should(Succeed())
		for _, file := range []string{roleFile, classFile} {
			Eventually(world.Git.ReadFile, followBound).WithArguments(ctx, e.Name, "main", file).Should(ContainSubstring("fix: hot"))
		}

		By("the next push leaves both edits in the cluster")
		e.works(ctx, web, "mirrored")
		Expect(fieldOf(ctx, web.namespace, "role/reader", "{.metadata.labels.fix}")).To(Equal("hot"))
		Expect(kubectl(ctx, cluster.Admin, "get", "ingressclass/late", "-o", "jsonpath={.metadata.labels.fix}")).To(Equal("hot"))
	})
})
