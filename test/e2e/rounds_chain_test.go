package e2e

import (
	"context"
	"fmt"
	"strings"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/sidecar/round"
	"github.com/holdfast-gitops/holdfast/test/scene"
)

const (
	healthCheckTakes = 15 * time.Second
	botPushesEvery   = 20 * time.Second
)

// slowChain is a fleet whose first three children depend on each other, and whose runs wait for the health of a claim. A bot pushes
// to the fourth child.
type slowChain struct {
	*scene.Fleet
	checkingSince map[string]time.Time
	botPushedAt   time.Time
}

func newSlowChain(ctx context.Context, name string) *slowChain {
	GinkgoHelper()
	c := &slowChain{Fleet: newFleet(ctx, name, 4, 3), checkingSince: map[string]time.Time{}}
	manifests := map[string]string{}
	for _, child := range c.Children[:3] {
		claim := strings.Replace(scene.Claim, "name: data", "name: data\n  namespace: "+child, 1)
		Expect(world.Apply(ctx, claim)).To(Succeed())
		c.setClaim(ctx, child, corev1.ClaimBound)
		file := "cluster/" + child + ".yaml"
		manifest, err := world.Git.ReadFile(ctx, c.Name, "main", file)
		Expect(err).NotTo(HaveOccurred())
		manifests[file] = manifest + "  timeout: 2m\n  healthChecks: [{apiVersion: v1, kind: PersistentVolumeClaim, name: data, namespace: " + child + "}]\n"
	}
	push(ctx, c.Team, "Wait for the claims", manifests)
	by(ctx, c.Team, "gitrepository", `{"spec":{"interval":"10m"}}`)
	Eventually(fieldOf, time.Minute, time.Second).
		WithArguments(ctx, c.Name, "kustomizations", "{.items[*].spec.healthChecks[*].name}").Should(Equal("data data data"))
	return c
}

// setClaim sets the phase of the claim that a child waits for.
func (c *slowChain) setClaim(ctx context.Context, namespace string, phase corev1.PersistentVolumeClaimPhase) {
	GinkgoHelper()
	claim := &corev1.PersistentVolumeClaim{}
	claim.Namespace, claim.Name = namespace, "data"
	patch := client.RawPatch(types.MergePatchType, fmt.Appendf(nil, `{"status":{"phase":%q}}`, phase))
	Expect(c.Client.Status().Patch(ctx, claim, patch)).To(Succeed())
}

// tick ends the health checks that have lasted long enough, and lets the bot push when that is due.
func (c *slowChain) tick(ctx context.Context) {
	GinkgoHelper()
	for _, child := range c.Children[:3] {
		doing := fieldOf(ctx, c.Name, "kustomization/"+child, `{.status.conditions[?(@.type=="Reconciling")].message}`)
		if !strings.HasPrefix(doing, "Running health checks") {
			c.checkingSince[child] = time.Now()
		}
		phase := corev1.ClaimPending
		if time.Since(c.checkingSince[child]) >= healthCheckTakes {
			phase = corev1.ClaimBound
		}
		c.setClaim(ctx, child, phase)
	}
	if time.Since(c.botPushedAt) >= botPushesEvery {
		c.botPushedAt = time.Now()
		push(ctx, c.Team, "Bump", scene.Levels(fmt.Sprintf("build-%d", c.botPushedAt.Unix()), c.Children[3]))
	}
}

// deployLast pushes a change for the last child of the chain, and returns how long it takes to go live.
func (c *slowChain) deployLast(ctx context.Context) time.Duration {
	GinkgoHelper()
	c.tick(ctx)
	began := time.Now()
	push(ctx, c.Team, "Log more", scene.Levels("debug", c.Children[2]))
	by(ctx, c.Team, "gitrepository", stamp)
	Eventually(func() string {
		c.tick(ctx)
		return levelIn(ctx, c.Children[2])
	}, 4*time.Minute, 500*time.Millisecond).Should(Equal("debug"))
	took := time.Since(began).Round(time.Second)
	Expect(took).To(BeNumerically(">=", 2*healthCheckTakes), "both dependencies must have waited for their claims")
	return took
}

var _ = Describe("A chain of dependsOn that is slower than a round", Label("flux", "rounds", "soak"), func() {
	It("gets a push among a bot's commits, as its twin does without Holdfast", SpecTimeout(12*time.Minute), func(ctx SpecContext) {
		twin := newSlowChain(ctx, "slow-twin")
		Eventually(twin.Revisions, 2*time.Minute, time.Second).WithContext(ctx).Should(HaveEach(HaveSuffix(head(ctx, twin.Team))))
		alone := twin.deployLast(ctx)
		AddReportEntry("without Holdfast", alone)

		held := newSlowChain(ctx, "slow-held")
		held.Options.Hold = v1alpha1.HoldStored
		holdQuickly(ctx, held.Fleet, held.Children...)
		took := held.deployLast(ctx)
		AddReportEntry("held", took)
		Expect(took).To(BeNumerically("<", alone+2*round.Bound), "the chain may start over, but not again and again")
		Expect(warnings(ctx, held.Name)).To(BeEmpty())
	})
})
