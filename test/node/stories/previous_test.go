package stories

import (
	"context"
	"fmt"
	"net/http"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/test/cluster"
	"github.com/holdfast-gitops/holdfast/test/scene"
)

// previousRelease is the commit of the newest release. test/api has what the older ones have stored.
const previousRelease = "5f50e86a"

// uninstall runs the command of the guide, checks that Flux has the team back, and revokes the bot's token.
func (f *fleet) uninstall(ctx context.Context) {
	GinkgoHelper()
	By("the uninstall stops at an edit that is not in Git")
	command := outsideCheckout() + onTerminal(typedIn("operate/uninstall.md")[0], "y")
	before, pod := f.pull(ctx), controllerPod(ctx)
	Expect(f.gitea.Down()).To(Succeed())
	edit(ctx, cluster.Alice, `patch configmap/settings -p {"data":{"level":"last"}}`)
	editWaits(ctx)
	Expect(fails(ctx, command)).To(ContainSubstring("flux-system/team-a has edits that are not in Git: 1 waiting"))
	Expect(liveField(ctx, cluster.FluxNamespace, "fluxtrigger/team-a", conditionStatus("Held"))).To(Equal("True"))
	Expect(controllerPod(ctx).UID).To(Equal(pod.UID))

	By("and leaves nothing once the edit is there")
	Expect(f.gitea.Up(ctx)).To(Succeed())
	fetch(ctx)
	f.arrives(ctx, before, cluster.Alice+" M settings.yaml")
	nothingWaits(ctx)
	shell(ctx, command)
	uninstalled(ctx)
	Eventually(ctx, named).WithTimeout(podBound).WithPolling(time.Second).Should(BeEmpty())
	Expect(liveField(ctx, cluster.FluxNamespace, "secrets", "{.items[*].metadata.labels}")).NotTo(ContainSubstring("holdfast"))
	Expect(injectLabel(ctx)).To(BeEmpty())
	appliesCommit(ctx, "team-a", f.pull(ctx))
	Expect(liveField(ctx, "team-a", "configmap/settings", "{.data.level}")).To(Equal("last"))
	Expect(liveField(ctx, cluster.FluxNamespace, "kustomization/team-a", "{.spec.suspend}")).To(BeElementOf("", "false"))
	Expect(liveField(ctx, cluster.FluxNamespace, "kustomization/team-a", "{.metadata.annotations} {.metadata.finalizers}")).
		NotTo(ContainSubstring("holdfast"))
	Expect(holderOf(controllerPod(ctx))).To(BeNil())
	Expect(f.gitea.RevokeToken(ctx, bot)).To(Succeed())
}

// installPrevious installs the previous release by its own README, so with two replicas of gitmirror. Its own command
// adopts team-a with pull requests, and shop without them. It then writes a HoldPolicy, which takes those over, and also holds billing
// with its Secret. All have the local hold, temporary edits, and refused edits that stay. installPrevious returns the start of a
// script that has the release's command on PATH.
func (f *fleet) installPrevious(ctx context.Context) string {
	GinkgoHelper()
	By("the image of the previous release")
	checkout := importRelease(ctx, previousRelease, f.gitea.Authority)

	By("its quick start")
	// Without values for the image, each chart runs its own, as docs/develop/publish.md says.
	shell(ctx, regexp.MustCompile(`--set image\.\S+`).ReplaceAllString(helmInstallOf(checkout), allowBillingSecrets))
	Expect(holderOf(controllerPod(ctx))).To(HaveField("Image", chartImageOf(checkout)))
	for _, name := range []string{"team-a", "shop", "billing"} { // each hold must begin at the tip, so that it needs no run
		appliesCommit(ctx, name, f.pull(ctx))
		reconcile(ctx, "kustomization/"+name)
	}
	inHome := f.withToken(ctx, filepath.Join(checkout, "image"))
	shell(ctx, inHome+"holdfast adopt kustomization/team-a --username bot --password-file token --pull-requests")
	shell(ctx, inHome+"holdfast adopt kustomization/shop --username bot --password-file token")
	kubectl(ctx, "-n", cluster.FluxNamespace, "patch", "gittarget/team-a", "--type=merge", "-p", `{"spec":{"pullRequest":{"grouping":"Together"}}}`)
	Expect(shell(ctx, inHome+"holdfast adopt --all --follow --yes --username bot --password-file token --temporary-edits --age-key "+scene.AgeKey)).
		To(ContainSubstring("3 held"))
	shortenQuietPeriod(ctx)
	f.hold = v1alpha1.HoldLocal
	f.settles(ctx)
	eventuallyField(ctx, cluster.FluxNamespace, "fluxtrigger/shop", "{.status.lastHandledRequest.outcome}").ShouldNot(BeEmpty())
	eventuallyField(ctx, cluster.HoldfastNamespace, gitmirrorSet, "{.status.availableReplicas}").Should(Equal("2"))
	return inHome
}

// upgradeFromPrevious installs the previous release, leaves work of each kind unfinished, and upgrades to the chart in a registry.
func (f *fleet) upgradeFromPrevious(ctx context.Context, registry string) {
	GinkgoHelper()
	const (
		kinds = "holdpolicies,gitproviders,fluxtriggers,gittargets,watchrules"

		// The time of the policy's field manager also shows a write of a label, an annotation or an owner.
		specs = `{range .items[*]}{.kind} {.metadata.name} {.metadata.uid} {.metadata.generation} {.spec} ` +
			`{.metadata.managedFields[?(@.manager=="holdfast-policy")].time}{"\n"}{end}`
	)
	billing := f.addBilling(ctx)
	billing.pause(ctx, f.installPrevious(ctx))
	billing.stop(ctx)
	// The paused trigger gets a second owner, so that its pause outlives the policy. Its marks stand in for the time of that write.
	objects := func() []string {
		marks := liveField(ctx, cluster.FluxNamespace, "fluxtrigger/billing", "{.metadata.labels} {.metadata.annotations}")
		all := regexp.MustCompile(`(?m)^(FluxTrigger billing .*) \S+$`).ReplaceAllString(liveField(ctx, cluster.FluxNamespace, kinds, specs), "$1")
		return append(strings.Split(all, "\n"), marks)
	}
	before := objects()

	fixStaysDuring(ctx, func() {
		staysUndeployedDuring(ctx, func() { f.upgradeDuringReview(ctx, registry, billing) })
	})

	By("the policy has neither changed nor replaced its objects")
	Expect(objects()).To(ConsistOf(before))
	Expect(strings.Fields(liveField(ctx, cluster.FluxNamespace, "fluxtrigger/billing", "{.metadata.ownerReferences[*].kind}"))).To(ConsistOf("HoldPolicy", "GitProvider"))
	billing.isStopped(ctx)
	billing.resume(ctx)

	By("and holds an app that a push adds")
	f.pushFiles(ctx, map[string]string{
		"clusters/production/search.yaml": strings.ReplaceAll(teamKustomization, "team-a", "search"),
		"apps/search/settings.yaml":       scene.Settings("search", "info"),
	})
	eventuallyField(ctx, cluster.FluxNamespace, "holdpolicy/all", "{.status.summary}").Should(Equal("4 held, 1 left out"))
	restsUnder(ctx, v1alpha1.HoldLocal, "search")
}

// operationsOfPolicy names the applies of all its triggers. It leaves out the corrections of drift, which come with the interval.
func operationsOfPolicy(ctx context.Context) []string {
	GinkgoHelper()
	var triggers v1alpha1.FluxTriggerList
	Expect(admin().List(ctx, &triggers, client.InNamespace(cluster.FluxNamespace))).To(Succeed())
	Expect(triggers.Items).NotTo(BeEmpty())
	var all []string
	for _, t := range triggers.Items {
		operations := t.Status.History
		if t.Status.Operation != nil {
			operations = append(operations, *t.Status.Operation)
		}
		for _, op := range operations {
			if op.Reason != v1alpha1.ApplyDrift {
				all = append(all, fmt.Sprint(t.Name, " ", op.Reason, " ", op.Token))
			}
		}
	}
	return slices.Compact(slices.Sorted(slices.Values(all)))
}

// replicasAreKept waits until the injector keeps the replicas of a team's Deployment from a write by a controller of Flux.
// That write has the value from before the edit, because any other one would win.
func replicasAreKept(ctx context.Context, team, controller, before, edited string) {
	GinkgoHelper()
	dryRun := func() (string, error) {
		return world.Kubectl(ctx, cluster.Admin, "-n", team, "patch", "deployment/web", "-p", `{"spec":{"replicas":`+before+`}}`,
			"--dry-run=server", "-o", "jsonpath={.spec.replicas}",
			"--as=system:serviceaccount:flux-system:"+controller, "--field-manager="+controller)
	}
	Eventually(ctx, dryRun).WithTimeout(podBound).WithPolling(time.Second).Should(Equal(edited))
}

// staysUndeployedDuring scales the Helm release of shop, and calls upgrade while that edit is in Git and not deployed.
// The edit must stay live, and Helm must not deploy it before a user asks for that.
func staysUndeployedDuring(ctx context.Context, upgrade func()) {
	GinkgoHelper()
	const (
		newestEdit = "{.status.committed[0].author} {.status.committed[0].state}"
		release    = "{.metadata.generation} {.status.history[0].version}"
	)
	By("an edit of a Helm release is in Git, and is not deployed")
	deployed := liveField(ctx, "shop", "helmrelease/web", release)
	replicas := liveField(ctx, "shop", "deployment/web", "{.spec.replicas}")
	Expect(world.Kubectl(ctx, cluster.Bob, "-n", "shop", "scale", "deployment/web", "--replicas=3")).Error().NotTo(HaveOccurred())
	eventuallyField(ctx, cluster.FluxNamespace, "gittarget/shop", newestEdit).Should(Equal(cluster.Bob + " NotDeployed"))
	replicasAreKept(ctx, "shop", cluster.HelmController, replicas, "3")

	upgrade()

	By("the edit of the Helm release is still not deployed, until holdfast apply")
	Expect(liveField(ctx, cluster.FluxNamespace, "gittarget/shop", newestEdit)).To(Equal(cluster.Bob + " NotDeployed"))
	Expect(liveField(ctx, "shop", "helmrelease/web", release)).To(Equal(deployed))
	replicasAreKept(ctx, "shop", cluster.HelmController, replicas, "3")
	shell(ctx, "holdfast apply flux-system/shop")
	eventuallyField(ctx, cluster.FluxNamespace, "gittarget/shop", newestEdit).Should(Equal(cluster.Bob + " Applied"))
	Expect(liveField(ctx, "shop", "helmrelease/web", "{.spec.values.replicaCount}")).To(Equal("3"))
	Expect(liveField(ctx, "shop", "deployment/web", "{.spec.replicas}")).To(Equal("3"))
}

// upgradeDuringReview upgrades to the chart in a registry, while one edit is in a pull request and another waits for Git.
// A new password of billing waits too.
func (f *fleet) upgradeDuringReview(ctx context.Context, registry string, billing billingApp) {
	GinkgoHelper()
	const (
		request = "{.status.pullRequest.number} {.status.pullRequest.objects[*].authors[*]}"
		state   = "{.spec.replicas} {.metadata.generation}" // the generation shows an edit that was undone and made again

		password = "set-before-the-upgrade"
	)
	By("one edit is in review, and another waits because Git is down")
	before := f.pull(ctx)
	replicas := liveField(ctx, "team-a", "deployment/web", "{.spec.replicas}")
	edit(ctx, cluster.Alice, "scale deployment/web --replicas=4")
	edited := liveField(ctx, "team-a", "deployment/web", state)
	eventuallyField(ctx, cluster.FluxNamespace, "gittarget/team-a", request).Should(Equal("1 " + cluster.Alice))
	replicasAreKept(ctx, "team-a", cluster.KustomizeController, replicas, "4")
	Expect(f.gitea.Down()).To(Succeed())
	edit(ctx, cluster.Bob, "create configmap waiting --from-literal=for=git")
	billing.setPassword(ctx, cluster.Alice, password)
	editWaits(ctx)
	eventuallyField(ctx, cluster.FluxNamespace, "gittarget/billing", "{.status.waitingCount}").Should(Equal("1"))

	By("the new gitmirror adds the waiting edit to the same request")
	run := helmUpgrade(publishedChart(registry) + " --set networkPolicy.charts=true")
	applied := operationsOfPolicy(ctx)
	shell(ctx, run[0])
	eventuallyField(ctx, cluster.HoldfastNamespace, "pods", "{.items[*].spec.containers[*].image}").
		Should(WithTransform(strings.Fields, HaveEach(HavePrefix(registry+"/"))))
	Expect(f.gitea.Up(ctx)).To(Succeed())
	shell(ctx, run[1])
	Expect(holderOf(controllerPod(ctx))).To(HaveField("Image", HavePrefix(registry+"/")))
	eventuallyField(ctx, cluster.FluxNamespace, "gittarget/team-a", request).Should(Equal("1 " + cluster.Alice + " " + cluster.Bob))
	eventuallyField(ctx, cluster.HoldfastNamespace, gitmirrorSet, "{.status.availableReplicas}").Should(Equal("2"))
	billing.passwordArrives(ctx, cluster.Alice, password)

	By("the upgrade has started no apply")
	Expect(applied).To(ContainElements(operationsOfPolicy(ctx)))

	By("the new holder applies a push, and the new injector keeps the field in review")
	replicasAreKept(ctx, "team-a", cluster.KustomizeController, replicas, "4")
	commit := f.pushLevel(ctx, "trace")
	fetch(ctx)
	appliesCommit(ctx, "team-a", commit)
	Expect(liveField(ctx, "team-a", "configmap/settings", "{.data.level}")).To(Equal("trace"))
	Expect(liveField(ctx, "team-a", "deployment/web", state)).To(Equal(edited))
	Expect(f.changesSince(ctx, before)).To(ConsistOf(colleague + " M settings.yaml"))

	By("the merge brings both edits under their authors")
	Eventually(ctx, func() error { // after a push, Gitea checks the request in the background
		return f.gitea.Call(ctx, http.MethodPost, "/repos/"+cluster.GiteaUser+"/fleet/pulls/1/merge", `{"Do":"rebase"}`, nil)
	}).WithTimeout(podBound).WithPolling(time.Second).Should(Succeed())
	fetch(ctx)
	f.arrives(ctx, before, colleague+" M settings.yaml", cluster.Alice+" M web.yaml",
		MatchRegexp("^"+cluster.Bob+" A .*waiting"), cluster.Bob+" M kustomization.yaml")
	eventuallyField(ctx, cluster.FluxNamespace, "gittarget/team-a", "{.status.lastPullRequest.state}{.status.pullRequest}").Should(Equal("Merged"))
	Expect(liveField(ctx, "team-a", "deployment/web", state)).To(Equal(edited))
	Expect(liveField(ctx, cluster.FluxNamespace, "fluxtrigger/team-a", "{.status.history[*].origin}")).
		To(WithTransform(strings.Fields, HaveEach("Request")), "it was held all the time")
	healthy(ctx)
}
