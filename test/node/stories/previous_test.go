package stories

import (
	"context"
	"net/http"
	"path/filepath"
	"regexp"
	"strings"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"

	"github.com/holdfast-gitops/holdfast/test/cluster"
)

// previousRelease is the commit of the newest release. releaseStories has the older ones.
const previousRelease = "8f7c83d"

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

// installPrevious installs the previous release by its own README. Its own command adopts the team, with pull requests.
func (f *fleet) installPrevious(ctx context.Context) {
	GinkgoHelper()
	By("the image of the previous release")
	checkout := importRelease(ctx, previousRelease, f.gitea.Authority)

	By("its quick start")
	// Without values for the image, each chart runs its own, as docs/develop/publish.md says.
	shell(ctx, regexp.MustCompile(`--set image\.\S+`).ReplaceAllString(helmInstallOf(checkout), ""))
	Expect(holderOf(controllerPod(ctx))).To(HaveField("Image", chartImageOf(checkout)))
	inHome := f.withToken(ctx, filepath.Join(checkout, "image"))
	shell(ctx, inHome+"holdfast adopt kustomization/team-a --username bot --password-file token --pull-requests")
	shortenQuietPeriod(ctx)
	eventuallyField(ctx, cluster.FluxNamespace, "fluxtrigger/team-a", "{.status.operation.phase}").Should(Equal("Succeeded"))
}

// upgradeDuringReview upgrades to the chart in a registry, while one edit is in a pull request and another waits for Git.
func (f *fleet) upgradeDuringReview(ctx context.Context, registry string) {
	GinkgoHelper()
	const (
		request = "{.status.pullRequest.number} {.status.pullRequest.objects[*].authors[*]}"
		state   = "{.spec.replicas} {.metadata.generation}" // the generation shows an edit that was undone and made again
	)
	By("one edit is in review, and another waits because Git is down")
	before := f.pull(ctx)
	edit(ctx, cluster.Alice, "scale deployment/web --replicas=0")
	edited := liveField(ctx, "team-a", "deployment/web", state)
	eventuallyField(ctx, cluster.FluxNamespace, "gittarget/team-a", request).Should(Equal("1 " + cluster.Alice))
	Expect(f.gitea.Down()).To(Succeed())
	edit(ctx, cluster.Bob, "create configmap waiting --from-literal=for=git")
	editWaits(ctx)

	By("the new gitmirror adds the waiting edit to the same request")
	run := helmUpgrade(publishedChart(registry) + " --set networkPolicy.charts=true")
	shell(ctx, run[0])
	eventuallyField(ctx, cluster.HoldfastNamespace, "pods", "{.items[*].spec.containers[*].image}").
		Should(WithTransform(strings.Fields, HaveEach(HavePrefix(registry+"/"))))
	Expect(f.gitea.Up(ctx)).To(Succeed())
	shell(ctx, run[1])
	Expect(holderOf(controllerPod(ctx))).To(HaveField("Image", HavePrefix(registry+"/")))
	eventuallyField(ctx, cluster.FluxNamespace, "gittarget/team-a", request).Should(Equal("1 " + cluster.Alice + " " + cluster.Bob))

	By("the new holder applies a push, and spares the edit in review")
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
