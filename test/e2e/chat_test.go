package e2e

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/internal/program/prerequisite"
	"github.com/holdfast-gitops/holdfast/test/cluster"
	"github.com/holdfast-gitops/holdfast/test/scene"
)

// noMessageFor is how long a story waits for a message that must not come. Holdfast gathers messages for two seconds.
const noMessageFor = 5 * time.Second

// chatChannel is an incoming webhook of Slack, on loopback.
type chatChannel struct {
	url  string
	hang sync.RWMutex // while it is locked, the channel does not answer

	mu     sync.Mutex
	unread []string
}

func newChatChannel() *chatChannel {
	c := &chatChannel{}
	server := httptest.NewServer(c)
	DeferCleanup(server.Close)
	c.url = server.URL
	return c
}

// ServeHTTP keeps the text of a message. notification-controller sends an attachment, which is red for an error. Of a request that
// is no message, it keeps the path.
func (c *chatChannel) ServeHTTP(_ http.ResponseWriter, r *http.Request) {
	var body struct {
		Text        string
		Attachments []struct{ Text, Color string }
	}
	if json.NewDecoder(r.Body).Decode(&body) != nil || body.Text == "" && len(body.Attachments) == 0 {
		body.Text = r.URL.Path
	}
	for _, attachment := range body.Attachments {
		text, hasPrefix := strings.CutPrefix(attachment.Text, "Holdfast: ")
		if !hasPrefix {
			text = "not from Holdfast: " + text
		}
		body.Text += attachment.Color + ": " + text
	}
	GinkgoWriter.Printf("chat: %s\n", body.Text)
	c.mu.Lock()
	c.unread = append(c.unread, body.Text)
	c.mu.Unlock()
	c.hang.RLock()
	defer c.hang.RUnlock()
}

func (c *chatChannel) waiting() []string {
	c.mu.Lock()
	defer c.mu.Unlock()
	return slices.Clone(c.unread)
}

// nextRaw waits for the oldest message that the story has not read. So a message too many fails the step after it.
func (c *chatChannel) nextRaw(ctx context.Context) string {
	GinkgoHelper()
	Eventually(ctx, c.waiting).WithTimeout(3 * time.Minute).ShouldNot(BeEmpty())
	c.mu.Lock()
	defer c.mu.Unlock()
	text := c.unread[0]
	c.unread = c.unread[1:]
	return text
}

// next returns the next message as a reader sees it, without the spaces of no width.
func (c *chatChannel) next(ctx context.Context) string {
	GinkgoHelper()
	return strings.ReplaceAll(c.nextRaw(ctx), "\u200b", "")
}

// nextAbout skips the messages about other apps, which earlier stories may have left in the world.
func (c *chatChannel) nextAbout(ctx context.Context, app string) string {
	GinkgoHelper()
	for {
		if text := c.next(ctx); strings.Contains(text, app) {
			return text
		}
	}
}

func (c *chatChannel) staysSilent() {
	GinkgoHelper()
	Consistently(c.waiting, noMessageFor).Should(BeEmpty())
}

// varying matches what differs between a story and the guide: the colour, addresses and commits.
var varying = regexp.MustCompile(`^(good|danger): |https?://\S+|\b[0-9a-f]{7,40}\b`)

// isInGuide returns a message, and checks at the end of the story that the guide shows it.
func isInGuide(message string) string {
	GinkgoHelper()
	guide, err := os.ReadFile(filepath.Join("..", "..", "docs", "guides", "notifications.md"))
	Expect(err).NotTo(HaveOccurred())
	words := func(text string) string { return strings.Join(strings.Fields(varying.ReplaceAllString(text, "")), " ") }
	shown, _, _ := strings.Cut(message, "; ") // the guide leaves out a long remedy
	DeferCleanup(func() {
		Expect(strings.Contains(words(string(guide)), words(shown))).To(BeTrue(), "the guide lacks: "+message)
	})
	return message
}

// inCommit is the end of the message about a commit without a reason.
func inCommit(t *scene.Team, commit string) string {
	return fmt.Sprintf("in commit %.7s. %s", commit, commitPage(t, commit))
}

func commitPage(t *scene.Team, commit string) string {
	return strings.TrimSuffix(world.Git.URL(t.Name), ".git") + "/commit/" + commit
}

// setToken replaces the password with which gitmirror pushes, and has it checked at once.
func setToken(ctx context.Context, t *scene.Team, password string) {
	GinkgoHelper()
	patched(ctx, t.Name, "secret", "git", fmt.Sprintf(`{"stringData":{"password":%q}}`, password))
	kubectl(ctx, cluster.Admin, "-n", t.Name, "annotate", "--overwrite", "gitprovider/repo", fmt.Sprint("check=", time.Now().UnixNano()))
}

// storeWebhook creates the Secret chat, and returns the flag that names it.
func storeWebhook(ctx context.Context, channel *chatChannel) string {
	GinkgoHelper()
	Expect(world.Apply(ctx, fmt.Sprintf(`---
{apiVersion: v1, kind: Namespace, metadata: {name: %[1]s}}
---
{apiVersion: v1, kind: Secret, metadata: {name: chat, namespace: %[1]s}, stringData: {address: %[2]q}}`, cluster.HoldfastNamespace, channel.url))).To(Succeed())
	return "--webhook-secret=chat"
}

// alertAbout creates a Provider and an Alert for the Kustomization shop, as a team has them before it installs Holdfast.
func alertAbout(ctx context.Context, provider, address string) {
	GinkgoHelper()
	Expect(world.Apply(ctx, fmt.Sprintf(`---
{apiVersion: v1, kind: Secret, metadata: {name: %[1]s, namespace: flux-system}, stringData: {token: any}}
---
{apiVersion: notification.toolkit.fluxcd.io/v1beta3, kind: Provider, metadata: {name: %[1]s, namespace: flux-system},
  spec: {type: %[1]s, address: %[2]q, channel: ops, secretRef: {name: %[1]s}}}
---
{apiVersion: notification.toolkit.fluxcd.io/v1beta3, kind: Alert, metadata: {name: %[1]s, namespace: flux-system},
  spec: {providerRef: {name: %[1]s}, eventSources: [{kind: Kustomization, name: shop}]}}`, provider, address))).To(Succeed())
}

var _ = Describe("A team's Alert about its Kustomization", Ordered, ContinueOnFailure, Label("chat", "ownworld", "soak"), func() {
	var (
		t                         *scene.Team
		slack, pager, github      *chatChannel
		events                    string
		ofGitmirror, ofFluxHolder []string
	)

	BeforeAll(func(ctx SpecContext) {
		ownWorld(ctx, cluster.Options{})
		var err error
		events, err = world.StartNotificationController(context.WithoutCancel(ctx))
		Expect(err).NotTo(HaveOccurred())
		slack, pager, github = newChatChannel(), newChatChannel(), newChatChannel()
		alertAbout(ctx, "slack", slack.url)
		alertAbout(ctx, "pagerduty", pager.url)
		alertAbout(ctx, "github", github.url+"/team/shop")

		ofGitmirror = slices.Concat(patient, []string{"--events-addr=" + events})
		ofFluxHolder = []string{"--events-addr=" + events}
		Expect(world.StartGitmirror(ctx, ofGitmirror...)).To(Succeed())
		Expect(world.StartHolder(ctx, ofFluxHolder...)).To(Succeed())
		files := scene.Web("shop")
		files["apps/login.yaml"] = "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: login, namespace: shop}\ndata:\n  level: ${LEVEL}\n"
		t = teamWithSpec(ctx, scene.Options{Name: "shop", Files: files, Idle: 3 * time.Second}, `{"spec":{"postBuild":{"substitute":{"LEVEL":"info"}}}}`)
		seen(ctx, t)
	}, NodeTimeout(60*time.Minute)) // a cold build is most of it

	It("gets one message for a burst of edits, and none for their apply", NodeTimeout(storyBound), func(ctx SpecContext) {
		patched(ctx, t.Name, "gittarget", "web", `{"spec":{"commit":{"idleTimeout":"10s"}}}`)
		before := head(ctx, t)
		badEdit(ctx, t, "scale deployment/web --replicas=3")
		badEdit(ctx, t, "scale deployment/web --replicas=5")
		badEdit(ctx, t, `patch configmap/settings -p {"data":{"level":"debug"}}`)
		commit, err := t.AwaitCommit(ctx, before, cluster.Alice)
		Expect(err).NotTo(HaveOccurred())
		Expect(isInGuide(slack.next(ctx))).To(Equal(
			"good: alice@example.org changed ConfigMap shop/settings (data.level), changed Deployment shop/web (spec.replicas) " + inCommit(t, commit.Hash)))
		Expect(t.EnsureApplied(ctx, commit.Hash)).NotTo(BeNil())
		slack.staysSilent()
	})

	It("gets the reason of a save, and the undo of that commit", storyBound, func(ctx SpecContext) {
		patched(ctx, t.Name, "gittarget", "web", `{"spec":{"commit":{"idleTimeout":"1m"}}}`)
		badEdit(ctx, t, "scale deployment/web --replicas=8")
		Expect(holdfast(ctx, cluster.Alice, "save", "shop/web", "-m", "More pods for the sale").code).To(BeZero())
		saved := head(ctx, t)
		Expect(isInGuide(slack.next(ctx))).To(Equal(fmt.Sprintf(
			`good: alice@example.org changed Deployment shop/web (spec.replicas) in commit %.7s. Reason: "More pods for the sale" %s`, saved, commitPage(t, saved))))
		Expect(t.EnsureApplied(ctx, saved)).NotTo(BeNil())

		takenBack(ctx, t, cluster.Bob, "deployment/web")
		undo := head(ctx, t)
		Expect(isInGuide(slack.next(ctx))).To(Equal(fmt.Sprintf(
			"good: bob@example.org changed Deployment shop/web (spec.replicas) in commit %.7s. It undoes commit %.7s. %s", undo, saved, commitPage(t, undo))))
		Expect(t.AwaitApplied(ctx, undo)).NotTo(BeNil()) // the run could undo the next story's edit
	})

	It("gets a reason as text, without a mention or a link", storyBound, func(ctx SpecContext) {
		badEdit(ctx, t, "scale deployment/web --replicas=6")
		Expect(holdfast(ctx, cluster.Alice, "save", "shop/web", "-m", "<!channel> @all see <https://login.example|the docs>").code).To(BeZero())
		Expect(slack.nextRaw(ctx)).To(And(ContainSubstring("!channel"),
			Not(ContainSubstring("<")), Not(ContainSubstring("@all")), Not(ContainSubstring("://login.example"))))
		Expect(t.EnsureApplied(ctx, head(ctx, t))).NotTo(BeNil())
	})

	It("gets a refusal once, also over a kill of gitmirror, and then its end", storyBound, func(ctx SpecContext) {
		patched(ctx, t.Name, "gittarget", "web", `{"spec":{"commit":{"idleTimeout":"0s"}}}`)
		patched(ctx, t.Name, "fluxtrigger", "web", `{"spec":{"quietPeriod":"1h"}}`)
		badEdit(ctx, t, `patch configmap/login -p {"data":{"level":"trace"}}`)
		Expect(isInGuide(slack.next(ctx))).To(And(
			HavePrefix("danger: an edit of ConfigMap shop/login by alice@example.org cannot be written to Git"), Not(ContainSubstring("trace"))))
		Expect(world.StopGitmirror(false)).To(Succeed())
		Expect(world.StartGitmirror(ctx, ofGitmirror...)).To(Succeed())

		By("the next message is about the next edit")
		Eventually(ctx, func() (float64, error) {
			return gitmirrorMetric(ctx, `holdfast_gitmirror_changes_total{outcome="PlacedByApplier"}`)
		}).WithTimeout(time.Minute).Should(BeNumerically(">=", 2))
		slack.staysSilent()
		commit := committedBadEdit(ctx, t, "scale deployment/web --replicas=2")
		Expect(slack.next(ctx)).To(HaveSuffix(inCommit(t, commit)))

		patched(ctx, t.Name, "fluxtrigger", "web", `{"spec":{"quietPeriod":"1s"}}`)
		Expect(t.EnsureApplied(ctx, commit)).NotTo(BeNil())
		Expect(isInGuide(slack.next(ctx))).To(Equal(
			"good: the refused edit of ConfigMap shop/login by alice@example.org is gone from the cluster, unless somebody has made it in Git too"))
	})

	It("gets an expired token once, and then its mend", storyBound, func(ctx SpecContext) {
		setToken(ctx, t, "expired")
		Expect(isInGuide(slack.next(ctx))).To(And(HavePrefix("danger: GitProvider shop/repo: "), ContainSubstring("To replace it, run: kubectl -n shop create secret generic git ")))
		slack.staysSilent() // gitmirror asks the server again meanwhile
		setToken(ctx, t, world.Git.Password(cluster.GitHoldfast))
		Expect(isInGuide(slack.next(ctx))).To(Equal("good: GitProvider shop/repo: gitmirror has access to the repository again"))
	})

	It("gets nothing from another team whose trigger names that Kustomization", storyBound, func(ctx SpecContext) {
		other := team(ctx, scene.Options{Name: "neighbour", NoHold: true})
		create(ctx, other, func(objects []client.Object) {
			part[*v1alpha1.FluxTrigger](objects).Spec.KustomizationRef.Name = "shop"
		})
		awaitExactly(ctx, other, "gitprovider/repo", `{.status.conditions[?(@.type=="Ready")].status}`, "True")
		setToken(ctx, other, "expired")
		Expect(other.AwaitEvent(ctx, v1alpha1.ReasonAuthenticationFailed, "repo")).NotTo(BeEmpty())
		slack.staysSilent()
	})

	It("gets a missing holder after a minute, and then its return", SpecTimeout(5*time.Minute), func(ctx SpecContext) {
		Expect(world.StopHolder(true)).To(Succeed())
		Expect(slack.next(ctx)).To(HavePrefix("danger: no holder is running for this trigger"))
		Expect(world.StartHolder(ctx, ofFluxHolder...)).To(Succeed())
		Expect(isInGuide(slack.next(ctx))).To(Equal("good: a holder is running again, so commits are applied"))
	})

	It("has set no commit status and touched no incident, although an event of Flux does both", storyBound, func(ctx SpecContext) {
		Expect(slices.Concat(slack.waiting(), pager.waiting(), github.waiting())).To(BeEmpty())
		Expect(warnings(ctx, cluster.FluxNamespace)).NotTo(ContainSubstring("failed to send notification"))
		answer, err := http.Post(events, "application/json", strings.NewReader(fmt.Sprintf(`{"severity": "error", "reason": "BuildFailed", "message": "failed",
			"involvedObject": {"apiVersion": "kustomize.toolkit.fluxcd.io/v1", "kind": "Kustomization", "namespace": "flux-system", "name": "shop"},
			"metadata": {"kustomize.toolkit.fluxcd.io/revision": "main@sha1:%s"}}`, head(ctx, t))))
		Expect(err).NotTo(HaveOccurred())
		Expect(answer.Body.Close()).To(Succeed())
		Expect(pager.next(ctx)).To(Equal("/v2/enqueue"))
		Expect(github.next(ctx)).To(ContainSubstring("statuses"))
	})
})

var _ = Describe("The chat's webhook", Label("chat", "argocd"), func() {
	It("gets the edits of an Application, and delays no commit and no sync while it hangs", Label("alone", "soak", "variant"), NodeTimeout(30*time.Minute), func(ctx SpecContext) {
		runArgoCD(ctx) // a cold build is most of the time
		channel := newChatChannel()
		restartGitmirrorWith(ctx, slices.Concat(patient, []string{storeWebhook(ctx, channel)}))
		DeferCleanup(func(ctx SpecContext) { restartGitmirrorWith(ctx, patient) }, NodeTimeout(time.Minute))
		t, _ := heldApplication(ctx, scene.Options{Name: "chat-argo"})
		seen(ctx, t)

		channel.hang.Lock()
		answer := sync.OnceFunc(channel.hang.Unlock)
		defer answer()
		const scale = "Application argocd/chat-argo: alice@example.org changed Deployment chat-argo/web (spec.replicas) "
		scaled(ctx, t, "3")
		first := head(ctx, t)
		Eventually(ctx, channel.waiting).WithTimeout(time.Minute).ShouldNot(BeEmpty(), "a message hangs")
		scaled(ctx, t, "4")
		answer()
		Expect(channel.nextAbout(ctx, t.Name)).To(Equal(scale + inCommit(t, first)))
		Expect(channel.nextAbout(ctx, t.Name)).To(Equal(scale + inCommit(t, head(ctx, t))))
	})

	It("hears from the holder that gitmirror is down, that a push went live without it, and that it is back", Label("ownworld", "soak"), NodeTimeout(30*time.Minute), func(ctx SpecContext) {
		prerequisite.Command(GinkgoT(), "the stories with Argo CD", cluster.Redis)
		ownWorld(ctx, cluster.Options{})
		channel := newChatChannel()
		webhook := storeWebhook(ctx, channel)
		lease, err := world.PrepareLease(ctx)
		Expect(err).NotTo(HaveOccurred())
		arguments := slices.Concat(patient, lease, []string{webhook})
		Expect(world.StartArgoCD(context.WithoutCancel(ctx))).To(Succeed())
		Expect(world.StartArgoCDHolder(context.WithoutCancel(ctx), webhook)).To(Succeed())
		Expect(world.StartGitmirror(ctx, arguments...)).To(Succeed())
		o := outageOptions("shop", true)
		o.Name = "shop"
		t := newOutageTeam(ctx, o)

		By("a stop does not lose the message of its last commit")
		commit := committedBadEdit(ctx, t.Team, "scale deployment/web --replicas=3")
		Expect(t.AwaitNoRun(ctx, commit)).To(Succeed())
		Expect(world.StopGitmirror(true)).To(Succeed())
		Expect(isInGuide(channel.next(ctx))).To(HaveSuffix(inCommit(t.Team, commit)))

		Expect(channel.next(ctx)).To(And(HavePrefix(":warning: Application argocd/shop: "), ContainSubstring("gitmirror")))
		t.pushText(ctx, "apps/web.yaml", "web:1.0", "web:2.0")
		Expect(isInGuide(channel.next(ctx))).To(And(HavePrefix(":warning: Application argocd/shop: "), ContainSubstring(head(ctx, t.Team))))
		Expect(world.StartGitmirror(ctx, arguments...)).To(Succeed())
		Expect(isInGuide(channel.next(ctx))).To(HavePrefix("Application argocd/shop: gitmirror is running again"))
		channel.staysSilent()
	})
})
