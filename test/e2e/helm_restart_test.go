package e2e

import (
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/test/cluster"
	"github.com/holdfast-gitops/holdfast/test/cluster/gitserver"
	"github.com/holdfast-gitops/holdfast/test/scene"
)

var _ = Describe("An edit that waits for its chart", Label("helm", "alone", "soak"), func() {
	BeforeEach(runHelmController, NodeTimeout(30*time.Minute)) // a cold build is long

	It("is committed under its author after a run of the Kustomization and a kill of gitmirror", releaseBound, func(ctx SpecContext) {
		DeferCleanup(func(ctx SpecContext) {
			if world.Running(cluster.Gitmirror) {
				Expect(world.StopGitmirror(true)).To(Succeed())
			}
			runGitmirror(ctx)
		})

		By("gitmirror may not download the chart, while Flux works")
		Expect(world.StopGitmirror(true)).To(Succeed())
		Expect(world.StartGitmirror(ctx, append([]string{"--artifact-hosts=charts.invalid"}, quick...)...)).To(Succeed())
		t := releasedTeam(ctx, scene.Options{Name: "helm-restart", Files: releaseOfRepository(scene.Values)})
		badEdit(ctx, t, "set env deployment/web SALE=on")
		Expect(t.AwaitEvent(ctx, v1alpha1.ReasonChartUnavailable, "web")).To(ContainSubstring("helm.artifactHosts"))
		awaitExactly(ctx, t, "gittarget/web", "{.status.waiting[*].state}", string(v1alpha1.EditFindingValues))

		By("the Kustomization runs, in a later second than the edit")
		awaitNextSecond()
		pushed, err := world.Git.Commit(ctx, t.Name, "main", gitserver.Author{Name: "Bob", Email: cluster.Bob}, "Add a ConfigMap",
			map[string]string{"apps/more.yaml": "{apiVersion: v1, kind: ConfigMap, metadata: {name: more}}\n"})
		Expect(err).NotTo(HaveOccurred())
		Expect(t.AwaitApplied(ctx, pushed)).Error().NotTo(HaveOccurred())

		By("gitmirror is killed, and the next one gets the chart")
		Expect(world.StopGitmirror(false)).To(Succeed())
		runGitmirror(ctx)
		commit, err := t.AwaitCommit(ctx, pushed, cluster.Alice)
		Expect(err).NotTo(HaveOccurred())
		Expect(changedLines(ctx, t, commit.Hash)[1:]).To(ConsistOf("+extraEnv:", "+- name: SALE", `+value: "on"`))
		deploy(ctx, t, commit.Hash)
		Expect(head(ctx, t)).To(Equal(commit.Hash))
	})
})

var _ = Describe("An edit of two workloads that share a Helm value", Label("helm", "alone", "soak"), func() {
	BeforeEach(runHelmController, NodeTimeout(30*time.Minute)) // a cold build is long

	It("outlasts a restart of gitmirror and a correction of drift, while it is in review", releaseBound, func(ctx SpecContext) {
		t := newReviewTeam(ctx, imagesOnlyRelease("tag-restart"))
		Expect(t.AwaitInstalled(ctx)).To(Succeed())
		t.hold(ctx)
		t.edit(ctx, cluster.Alice, "set image deployment/web deployment/worker app=registry.example/shop:fix")
		Eventually(ctx, fieldOf).WithArguments(t.Name, "gittarget/web", "{.status.undeployed[*].state}").WithTimeout(time.Minute).
			Should(Equal("InReview Obsolete"))

		Expect(world.StopGitmirror(true)).To(Succeed())
		runGitmirror(ctx)
		By("a push shows that the new gitmirror has made its own list of kept fields")
		pushed, err := world.Git.Commit(ctx, t.Name, "main", gitserver.Author{Name: "Bob", Email: cluster.Bob}, "Add a ConfigMap",
			map[string]string{"apps/more.yaml": "{apiVersion: v1, kind: ConfigMap, metadata: {name: more}}\n"})
		Expect(err).NotTo(HaveOccurred())
		Expect(t.AwaitApplied(ctx, pushed)).Error().NotTo(HaveOccurred())
		correctReleaseDrift(ctx, t.Team)
		for _, name := range []string{"deployment/web", "deployment/worker"} {
			t.keeps(ctx, name, firstContainer+".image}", "registry.example/shop:fix")
		}
	})
})
