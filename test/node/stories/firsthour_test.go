package stories

import (
	"context"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/gitmirror/apply"
	"github.com/holdfast-gitops/holdfast/test/cluster"
	"github.com/holdfast-gitops/holdfast/test/scene"
)

// withToken returns the start of a script that runs in the folder home. That folder is on PATH, and has a new token of the bot in
// the file token.
func (f *fleet) withToken(ctx context.Context, home string) string {
	GinkgoHelper()
	token, err := f.gitea.NewToken(ctx, bot)
	Expect(err).NotTo(HaveOccurred())
	Expect(os.WriteFile(filepath.Join(home, "token"), []byte(token+"\n"), 0o600)).To(Succeed())
	return "cd " + home + "; export PATH=" + home + ":$PATH SSL_CERT_FILE=" + f.authorityFile() + "\n"
}

// publishedChart returns the arguments of helm for the chart in a registry.
func publishedChart(registry string) string {
	return "oci://" + registry + "/charts/holdfast --plain-http"
}

// shortenQuietPeriod spares each apply of the team the default wait of 30 seconds.
func shortenQuietPeriod(ctx context.Context) {
	GinkgoHelper()
	kubectl(ctx, "-n", cluster.FluxNamespace, "patch", "fluxtrigger/team-a", "--type=merge", "-p", `{"spec":{"quietPeriod":"2s"}}`)
}

// commitDeletions turns off the temporary edits of README's quick start, so that a deletion reaches Git.
func commitDeletions(ctx context.Context) {
	GinkgoHelper()
	const target = "gittarget/team-a"
	kubectl(ctx, "-n", cluster.FluxNamespace, "patch", "holdpolicy/all", "--type=merge", "-p", `{"spec":{"temporaryEdits":false}}`)
	eventuallyField(ctx, cluster.FluxNamespace, target, "{.spec.temporaryEdits}").Should(Equal("false"))
	generation := liveField(ctx, cluster.FluxNamespace, target, "{.metadata.generation}")
	eventuallyField(ctx, cluster.FluxNamespace, target, "{.status.observedGeneration}").Should(Equal(generation))
}

// edit runs kubectl in the team's namespace as one of its users.
func edit(ctx context.Context, user, command string) {
	GinkgoHelper()
	Expect(world.Kubectl(ctx, user, strings.Fields("-n team-a "+command)...)).Error().NotTo(HaveOccurred())
}

// editWaits waits until gitmirror has an edit that it cannot push.
func editWaits(ctx context.Context) {
	GinkgoHelper()
	eventuallyField(ctx, cluster.FluxNamespace, "gittarget/team-a", conditionStatus("Pushed")+" {.status.waitingCount}").Should(Equal("False 1"))
}

// nothingWaits waits until no GitTarget reports a waiting edit. A status lags behind the push.
func nothingWaits(ctx context.Context) {
	GinkgoHelper()
	waiting := func() string {
		return kubectl(ctx, "get", "gittargets", "-A", "-o", "jsonpath={.items[*].status.waiting}")
	}
	Eventually(ctx, waiting).WithTimeout(podBound).WithPolling(time.Second).Should(BeEmpty())
}

// arrives waits until the commits after before have exactly these changes, and the team has settled.
func (f *fleet) arrives(ctx context.Context, before string, changes ...any) {
	GinkgoHelper()
	Eventually(ctx, f.changesSince).WithArguments(before).WithTimeout(2 * time.Minute).WithPolling(2 * time.Second).Should(ConsistOf(changes...))
	f.settles(ctx)
}

// settles waits until the tip is applied or needs no run. The API server must then find no difference between the team's folder
// and the cluster.
func (f *fleet) settles(ctx context.Context) {
	GinkgoHelper()
	tip := f.pull(ctx)
	const trigger = "fluxtrigger/team-a"
	var held *v1alpha1.FluxTrigger
	Eventually(ctx, func(g Gomega) {
		held = &v1alpha1.FluxTrigger{}
		g.Expect(admin().Get(ctx, client.ObjectKey{Namespace: cluster.FluxNamespace, Name: "team-a"}, held)).To(Succeed())
		g.Expect(scene.JoinSkips(ctx, admin(), held.Namespace, held)).To(Succeed())
		g.Expect(apply.Settled(*held.Reported(), tip)).To(BeTrue(), scene.Say(held))
	}).WithTimeout(podBound).WithPolling(lookEvery).Should(Succeed())
	if !held.Status.Request.NoRun {
		appliesCommit(ctx, "team-a", tip)
	}
	restsUnder(ctx, f.hold, "team-a")
	eventuallyField(ctx, cluster.FluxNamespace, trigger, conditionStatus("Ready")).Should(Equal("True"))
	kubectl(ctx, "diff", "--server-side", "--force-conflicts", "-k", f.path(teamFolder))
}

// heldStories begin with the last command of README's quick start.
func (f *firstHour) heldStories() {
	const (
		alice, bob = cluster.Alice, cluster.Bob
		levelPath  = "{.data.level}"
	)

	BeforeAll(func(ctx SpecContext) {
		before := f.pull(ctx)
		out := shell(ctx, f.withToken(ctx, GinkgoT().TempDir())+onTerminal(f.adopt, "y", "y")) // hold, and commit the earlier drift
		Expect(out).To(ContainSubstring("2 held, 1 skipped (Kustomization flux-system/flux-system)"))
		Expect(out).To(MatchRegexp(`changed: +ConfigMap team-a/legacy`))
		shortenQuietPeriod(ctx)
		f.hold = v1alpha1.HoldLocal
		f.arrives(ctx, before, append(f.watched, And(HaveSuffix(" M legacy.yaml"), Not(HavePrefix(alice)), Not(HavePrefix(bob))))...)
		Expect(os.ReadFile(f.path(teamFolder + "/legacy.yaml"))).To(ContainSubstring("owner: bob"))
	}, installBound)

	// storyBound would also count the time of BeforeAll.
	It("README's quick start lasts although flux-system applies itself, and a new Service becomes a commit", NodeTimeout(4*time.Minute), func(ctx SpecContext) {
		pod, before := controllerPod(ctx), f.pull(ctx)
		const controller = "deployment/" + cluster.KustomizeController
		generation := liveField(ctx, cluster.FluxNamespace, controller, "{.metadata.generation}")
		reconcile(ctx, "kustomization/flux-system")
		reconcile(ctx, "kustomization/flux-system")
		Expect(liveField(ctx, "", "namespace/flux-system", "{.metadata.labels}")).
			To(And(ContainSubstring(`"holdfast.dev/inject":"enabled"`), ContainSubstring(`"kustomize.toolkit.fluxcd.io/name":"flux-system"`)))
		Expect(liveField(ctx, cluster.FluxNamespace, controller, "{.metadata.generation}")).To(Equal(generation))
		Expect(controllerPod(ctx).UID).To(Equal(pod.UID))

		edit(ctx, alice, "expose deployment/web --name=front --port=80")
		f.arrives(ctx, before, MatchRegexp("^"+alice+" A .*front"), alice+" M kustomization.yaml")
		Expect(liveField(ctx, cluster.FluxNamespace, "fluxtrigger/team-a", "{.status.operation}")).To(BeEmpty(), "neither the hold nor the edit needs a run")
		healthy(ctx)
	})

	It("an edit of a Helm release becomes a value, and holdfast ui shows it", storyBound, func(ctx SpecContext) {
		Expect(world.Kubectl(ctx, bob, "-n", "shop", "scale", "deployment/web", "--replicas=2")).Error().NotTo(HaveOccurred())
		Eventually(ctx, func() string { return f.git(ctx, "show", "--format=%ae", f.pull(ctx)) }).WithTimeout(podBound).WithPolling(time.Second).
			Should(And(HavePrefix(bob), ContainSubstring("apps/shop/release.yaml"), HaveSuffix("+    replicaCount: 2")))

		address := forward(ctx)
		Eventually(ctx, func() string {
			_, _, page := visit(address + "/")
			return page
		}).WithTimeout(podBound).WithPolling(time.Second).Should(And(ContainSubstring(bob), ContainSubstring("/team/fleet/commit/"+f.pull(ctx))))
	})

	It("a fix without a value outlasts a release of the same Deployment, and a restart of each part of Holdfast", Label("soak"), installBound,
		func(ctx SpecContext) { f.fixStays(ctx) })

	It("a scale beside an autoscaler gets a warning and no commit, so that a push cuts no pods", Label("soak"), installBound,
		func(ctx SpecContext) { f.scaleStaysOutOfGit(ctx) })

	It("a second install keeps the values, and restarts no controller", Label("soak"), storyBound, func(ctx SpecContext) {
		pod := controllerPod(ctx)
		values := func() string { return shell(ctx, "helm get values holdfast -n holdfast-system -o yaml") }
		want := values() + "uninstall: {within: 3m}\n"
		shell(ctx, outsideCheckout()+"holdfast install --yes --set uninstall.within=3m")
		Expect(values()).To(MatchYAML(want))
		shell(ctx, outsideCheckout()+f.install)
		Expect(values()).To(MatchYAML(want))
		Expect(controllerPod(ctx).UID).To(Equal(pod.UID))
	})

	It("a hot-fix is applied while the host rejects an edit, and the edit stays", Label("soak"), storyBound, func(ctx SpecContext) {
		before := f.pull(ctx)
		f.call(ctx, http.MethodPost, "/branch_protections",
			`{"rule_name":"main","enable_push":true,"enable_push_whitelist":true,"push_whitelist_usernames":["`+cluster.GiteaUser+`"]}`)
		edit(ctx, alice, "scale deployment/web --replicas=2")
		const state = "{.spec.replicas} {.metadata.generation}" // the generation shows an edit that was undone and made again
		edited := liveField(ctx, "team-a", "deployment/web", state)
		editWaits(ctx)

		appliesCommit(ctx, "team-a", f.pushLevel(ctx, "debug"))
		Expect(liveField(ctx, "team-a", "configmap/settings", levelPath)).To(Equal("debug"))
		Expect(liveField(ctx, "team-a", "deployment/web", state)).To(Equal(edited))
		Expect(f.changesSince(ctx, before)).To(ConsistOf(colleague + " M settings.yaml"))

		By("the edit arrives when the protection ends, and no mark stays")
		f.call(ctx, http.MethodDelete, "/branch_protections/main", "")
		f.arrives(ctx, before, colleague+" M settings.yaml", alice+" M web.yaml")
		Expect(liveField(ctx, "team-a", "deployment/web", state)).To(Equal(edited))
		eventuallyField(ctx, "team-a", "deployment/web", "{.metadata.labels}").ShouldNot(MatchRegexp("reconcile|spared|kept"))
	})

	It("a push is applied while the token has expired, and an edit waits for the next token", Label("soak"), storyBound, func(ctx SpecContext) {
		before := f.pull(ctx)
		Expect(f.gitea.RevokeToken(ctx, bot)).To(Succeed())
		commit := f.pushLevel(ctx, "warn")
		fetch(ctx) // Flux alone would fetch within a minute
		appliesCommit(ctx, "team-a", commit)
		Expect(liveField(ctx, "team-a", "configmap/settings", levelPath)).To(Equal("warn"))

		edit(ctx, bob, "set env deployment/web GREETING=hello")
		editWaits(ctx)
		commit = f.pushLevel(ctx, "notice")
		fetch(ctx)
		appliesCommit(ctx, "team-a", commit)
		Expect(liveField(ctx, "team-a", "deployment/web", "{..env[0].value}")).To(Equal("hello"))

		By("the next token goes into the Secret that holdfast adopt has made")
		token, err := f.gitea.NewToken(ctx, bot)
		Expect(err).NotTo(HaveOccurred())
		secret := liveField(ctx, cluster.FluxNamespace, "gitproviders", "{.items[*].spec.secretRef.name}")
		kubectl(ctx, "-n", cluster.FluxNamespace, "patch", "secret", secret, "-p", fmt.Sprintf(`{"stringData":{"password":%q}}`, token))
		f.arrives(ctx, before, colleague+" M settings.yaml", colleague+" M settings.yaml", bob+" M web.yaml")
		Expect(liveField(ctx, "team-a", "deployment/web", "{..env[0].value}")).To(Equal("hello"))
	})

	It("no edit, deletion or author is lost with gitmirror's pod while Git is down", Label("soak"), storyBound, func(ctx SpecContext) {
		commitDeletions(ctx)
		before := f.pull(ctx)
		Expect(f.gitea.Down()).To(Succeed())
		edit(ctx, bob, "delete configmap/legacy")
		editWaits(ctx)
		edit(ctx, alice, "delete service/front")
		edit(ctx, bob, "scale deployment/web --replicas=3")
		edit(ctx, alice, "create configmap outage --from-literal=since=noon")
		kubectl(ctx, "-n", cluster.HoldfastNamespace, "delete", "pod", "-l", "app.kubernetes.io/component=gitmirror")
		Expect(n.RolledOut(ctx, cluster.HoldfastNamespace, gitmirrorSet)).To(Succeed())

		By("Git is back, and a push comes at once")
		Expect(f.gitea.Up(ctx)).To(Succeed())
		f.pushLevel(ctx, "error")
		f.arrives(ctx, before, colleague+" M settings.yaml",
			bob+" D legacy.yaml", bob+" M kustomization.yaml",
			MatchRegexp("^"+alice+" D .*front"), alice+" M kustomization.yaml",
			bob+" M web.yaml",
			MatchRegexp("^"+alice+" A .*outage"), alice+" M kustomization.yaml")
		Expect(liveField(ctx, "team-a", "configmap/settings", levelPath)).To(Equal("error"))
		Expect(liveField(ctx, "team-a", "deployment/web", "{.spec.replicas}")).To(Equal("3"))
		Expect(strings.Fields(liveField(ctx, "team-a", "configmaps,services", "{.items[*].metadata.name}"))).
			To(And(ContainElement("outage"), Not(ContainElement(BeElementOf("legacy", "front")))))
	})

	It("200 edits by three users are in Git once and under their authors, across an upgrade, a deleted leader and a killed one",
		Label("restart", "soak"), NodeTimeout(8*time.Minute), func(ctx SpecContext) { f.editAcrossRestarts(ctx, f.registry) })

	It("holdfast uninstall loses no edit and leaves nothing, and an upgrade from "+previousRelease+
		" keeps a policy with a local hold, a pause, a new password, and edits that stay, are temporary, wait, are in review or are not deployed",
		Label("upgrade"), releaseBound, func(ctx SpecContext) {
			f.uninstall(ctx)
			f.upgradeFromPrevious(ctx, f.registry)
			f.switchHolds(ctx)
		})

	It("the guide removes the proxy and adds it again",
		Label("upgrade", "soak"), NodeTimeout(15*time.Minute), func(ctx SpecContext) { f.removeAndAddProxy(ctx) })
}
