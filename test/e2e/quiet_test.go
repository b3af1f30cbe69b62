package e2e

import (
	"context"
	"regexp"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/test/cluster"
	"github.com/holdfast-gitops/holdfast/test/scene"
)

// writesOfCorrections sends, for each further correction of drift, how often the team's trigger was written since the one before.
func writesOfCorrections(ctx context.Context, t *scene.Team) <-chan int {
	GinkgoHelper()
	c, err := client.NewWithWatch(world.RESTConfig(cluster.Admin), client.Options{Scheme: t.Client.Scheme()})
	Expect(err).NotTo(HaveOccurred())
	trigger, err := t.Trigger(ctx)
	Expect(err).NotTo(HaveOccurred())
	stream, err := c.Watch(ctx, &v1alpha1.FluxTriggerList{}, client.InNamespace(t.Name),
		&client.ListOptions{Raw: &metav1.ListOptions{ResourceVersion: trigger.ResourceVersion}})
	Expect(err).NotTo(HaveOccurred())
	DeferCleanup(stream.Stop)
	counts := make(chan int, 100)
	go func() {
		writes, last := 0, trigger.Status.Operation.Token
		for event := range stream.ResultChan() {
			written, ok := event.Object.(*v1alpha1.FluxTrigger)
			if !ok {
				return
			}
			writes++
			op := written.Status.Operation
			if op.Phase != v1alpha1.OperationSucceeded || op.Token == last {
				continue
			}
			if op.Reason == v1alpha1.ApplyDrift {
				counts <- writes
			}
			writes, last = 0, op.Token
		}
	}()
	return counts
}

var passesOfPolicies = regexp.MustCompile(`(?m)^controller_runtime_reconcile_time_seconds_count\{controller="holdpolicy"\} .*`)

// heldChain returns three held Kustomizations on one source. The second depends on the first, whose GitTarget mirrors no edit of a
// service account.
func heldChain(ctx context.Context, name string) *scene.Fleet {
	GinkgoHelper()
	f := newFleet(ctx, name, 3, 2)
	Expect(world.Apply(ctx, scene.HolderAsControllerIn(f.Children[0]))).To(Succeed())
	short := &metav1.Duration{Duration: 500 * time.Millisecond}
	settings := v1alpha1.TriggerSpec{QuietPeriod: short}
	Expect(f.Hold(ctx, settings, v1alpha1.GitTargetCommit{IdleTimeout: short}, f.Children...)).To(Succeed())
	patched(ctx, f.Name, "gittarget", f.Children[0], `{"spec":{"editors":{}}}`)
	fleetRests(ctx, f)
	return f
}

var _ = Describe("A cluster in which nothing changes", Label("quiet"), func() {
	// A slow correction reports its progress in a fifth write, so no other story may keep kustomize-controller busy.
	It("has its drift corrected with four writes of the trigger", Label("alone", "soak", "variant"), storyBound, func(ctx SpecContext) {
		t := team(ctx, scene.Options{Name: "quiet-drift", Editors: &v1alpha1.Editors{}})
		Expect(t.AwaitApplied(ctx, pushLevel(ctx, t, "warn"))).NotTo(BeNil())
		patched(ctx, t.Name, "fluxtrigger", "web", `{"spec":{"driftCorrection":"Always"}}`)
		by(ctx, t, "kustomization", `{"spec":{"interval":"2s"}}`)
		Eventually(writesOfCorrections(ctx, t), time.Minute).Should(Receive(Equal(4)), "that it is due, the request, the record and the verdict")

		By("the correction undoes what a service account has changed that is no editor")
		editLevel(ctx, cluster.Deployer, t.Name, "drifted")
		Eventually(level, time.Minute).WithArguments(ctx, t).Should(Equal("warn"))
	})

	It("keeps a hot-fix in a dependency, if a correction of drift meets the commit of another app's edit", Label("soak", "variant"), storyBound, func(ctx SpecContext) {
		f := heldChain(ctx, "quiet-chain")
		dependency, dependent, edited := f.Children[0], f.Children[1], f.Children[2]
		// The parent would set the interval back, and the dependent would then run for its changed spec.
		patched(ctx, f.Name, "kustomization", dependent,
			`{"metadata":{"annotations":{"kustomize.toolkit.fluxcd.io/reconcile":"disabled"}},"spec":{"interval":"3s"}}`)
		editLevel(ctx, cluster.Deployer, dependency, "hot-fix")

		before := head(ctx, f.Team)
		editLevel(ctx, cluster.Alice, edited, "debug")
		commit, err := f.AwaitCommit(ctx, before, cluster.Alice)
		Expect(err).NotTo(HaveOccurred())
		Eventually(f.Revisions, time.Minute).WithArguments(ctx).Should(HaveKeyWithValue(dependent, HaveSuffix(commit.Hash)))
		Expect(f.Revisions(ctx)).To(HaveKeyWithValue(dependency, HaveSuffix(commit.Hash)), "Flux wants both at one commit")
		Expect(levelIn(ctx, dependency)).To(Equal("hot-fix"))
		Expect(fieldOf(ctx, f.Name, "kustomization/"+dependent, "{.spec.interval}")).To(Equal("3s"))
	})

	It("keeps a removal in a dependency, and waits while that refuses to be skipped", Label("soak", "variant"), storyBound, func(ctx SpecContext) {
		f := heldChain(ctx, "quiet-removed")
		dependency, dependent := f.Children[0], f.Children[1]
		change := func(patch string) {
			kubectl(ctx, cluster.Deployer, "-n", dependency, "patch", "configmap", "settings", "--type=merge", "-p", patch)
		}
		change(`{"data":{"level":null}}`)
		before := head(ctx, f.Team)
		editLevel(ctx, cluster.Alice, dependent, "debug")
		commit, err := f.AwaitCommit(ctx, before, cluster.Alice)
		Expect(err).NotTo(HaveOccurred())
		said := holdfast(ctx, cluster.Admin, "apply", f.Name+"/"+dependent)
		Expect(said.code).To(BeZero(), said.errs)
		Expect(f.Revisions(ctx)).To(HaveKeyWithValue(dependency, HaveSuffix(commit.Hash)), "Flux wants both at one commit")
		Expect(levelIn(ctx, dependency)).To(BeEmpty())
		Expect(fieldOf(ctx, f.Name, "fluxtrigger/"+dependency, "{.status.operation.sparing.objects[*].name}")).To(Equal("settings"))

		By("the object cannot get the label that makes Flux skip it")
		change(`{"metadata":{"labels":{"kustomize.toolkit.fluxcd.io/reconcile":"enabled"}}}`)
		editLevel(ctx, cluster.Alice, dependent, "warn")
		commit, err = f.AwaitCommit(ctx, commit.Hash, cluster.Alice)
		Expect(err).NotTo(HaveOccurred())
		Expect(holdfast(ctx, cluster.Admin, "apply", f.Name+"/"+dependent, "--timeout=1s").code).NotTo(BeZero())
		Eventually(fieldOf, time.Minute).WithArguments(ctx, f.Name, "fluxtrigger/"+dependency, `{.status.conditions[?(@.type=="Ready")].message}`).
			Should(ContainSubstring("ConfigMap " + dependency + "/settings"))
		Expect(levelIn(ctx, dependency)).To(BeEmpty())

		By("holdfast apply ends the wait, and the hot-fix")
		said = holdfast(ctx, cluster.Admin, "apply", f.Name+"/"+dependency)
		Expect(said.code).To(BeZero(), said.errs)
		Expect(levelIn(ctx, dependency)).To(Equal("info"))
		Eventually(f.Revisions, time.Minute).WithArguments(ctx).Should(HaveKeyWithValue(dependent, HaveSuffix(commit.Hash)))
	})

	It("keeps a hot-fix in a dependency that has skipped a push, if an edit of its dependent is applied", Label("soak", "variant"), storyBound, func(ctx SpecContext) {
		f := heldChain(ctx, "quiet-skipped")
		dependency, dependent, pushedTo := f.Children[0], f.Children[1], f.Children[2]
		pushed := push(ctx, f.Team, "Log less", scene.Levels("error", pushedTo))
		Eventually(f.Revisions, time.Minute).WithArguments(ctx).Should(HaveKeyWithValue(pushedTo, HaveSuffix(pushed)))
		fleetRests(ctx, f)
		Expect(f.Revisions(ctx)).NotTo(HaveKeyWithValue(dependency, HaveSuffix(pushed)))
		editLevel(ctx, cluster.Deployer, dependency, "hot-fix")

		editLevel(ctx, cluster.Alice, dependent, "debug")
		commit, err := f.AwaitCommit(ctx, pushed, cluster.Alice)
		Expect(err).NotTo(HaveOccurred())
		said := holdfast(ctx, cluster.Admin, "apply", f.Name+"/"+dependent)
		Expect(said.code).To(BeZero(), said.errs)
		Expect(f.Revisions(ctx)).To(HaveKeyWithValue(dependency, HaveSuffix(commit.Hash)), "Flux wants both at one commit")
		Expect(levelIn(ctx, dependency)).To(Equal("hot-fix"))
	})

	It("makes a HoldPolicy do nothing, until a team gets a new member", Label("policy", "alone", "soak"), monthBound, func(ctx SpecContext) {
		e, web := newEstate(ctx, "quiet-policy", false)
		e.policy(ctx, "apps", "repositories: [{REPOSITORY}]")
		e.awaitHeld(ctx, web)
		const longerThanARecheck = 70 * time.Second
		var passes string
		var since time.Time
		Eventually(func() time.Duration {
			if now := passesOfPolicies.FindString(servedAt(world.GitmirrorMetricsURL())); now != passes || now == "" {
				passes, since = now, time.Now()
			}
			return time.Since(since)
		}, 3*time.Minute, time.Second).Should(BeNumerically(">", longerThanARecheck))

		kubectl(ctx, cluster.Admin, "-n", web.namespace, "create", "rolebinding", "newcomer", "--clusterrole=edit", "--user=carol")
		Eventually(fieldOf, followBound).WithArguments(ctx, e.home, "rolebinding/holdfast-editors."+web.name, "{.subjects[*].name}").
			Should(ContainSubstring("carol"))
	})
})
