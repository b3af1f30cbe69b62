package e2e

import (
	"context"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/test/cluster"
	"github.com/holdfast-gitops/holdfast/test/scene"
)

const healthyStatus = `{.status.conditions[?(@.type=="Healthy")].status}`

// checkCrashing pushes an image that crashes, and waits until Flux checks its health on both sides. That check takes five minutes.
func (d badDay) checkCrashing(ctx context.Context) {
	GinkgoHelper()
	d.push(ctx, "apps/web.yaml", "web:1.0", "web:"+scene.CrashingTag)
	for _, t := range d.both() {
		awaitExactly(ctx, t, "deployment/web", firstContainer+".image}", "registry.example/web:"+scene.CrashingTag)
		Expect(t.Await(ctx, "the health check runs", func(ctx context.Context) (bool, string, error) {
			status, err := world.Field(ctx, cluster.FluxNamespace, "kustomization/"+t.Name, healthyStatus)
			return status == "Unknown", status, err
		})).To(Succeed())
	}
}

// restartFluxWith restarts kustomize-controller and its holder with the same flags.
func restartFluxWith(ctx context.Context, flags ...string) {
	GinkgoHelper()
	Expect(world.StopHolder(true)).To(Succeed())
	Expect(world.RestartWith(ctx, cluster.KustomizeController, flags...)).To(Succeed())
	Expect(world.StartHolder(ctx, flags...)).To(Succeed())
}

var _ = Describe("A push during a health check", Label("badday", "flux", "alone", "soak"), func() {
	BeforeEach(func() {
		DeferCleanup(func(ctx SpecContext) { restartFluxWith(ctx) }, badDayBound) // this also ends the checks that still run
	})

	It("waits as it would alone, and the status names that check", badDayBound, func(ctx SpecContext) {
		d := newBadDay(ctx, scene.Options{Name: "check-waits"}, webWithLogin)
		d.checkCrashing(ctx)
		d.push(ctx, "apps/web.yaml", "web:"+scene.CrashingTag, "web:2.0")
		const named = "waits for the health checks of the running apply"
		answers(ctx, d.held, cluster.Alice, "status "+d.held.Name+"/web", named)
		Expect(d.field(ctx, "fluxtrigger/web", `{.status.conditions[?(@.type=="Held")].message}`)).To(ContainSubstring(named))
		d.bothHave(ctx, "deployment/web", firstContainer+".image}", "registry.example/web:"+scene.CrashingTag)
	})

	It("ends that check with CancelHealthCheckOnNewRevision, as it would alone", badDayBound, func(ctx SpecContext) {
		restartFluxWith(ctx, "--feature-gates="+cancelsGate)
		d := newBadDay(ctx, scene.Options{Name: "check-ends"}, webWithLogin)
		d.checkCrashing(ctx)
		d.push(ctx, "apps/web.yaml", "web:"+scene.CrashingTag, "web:2.0")
		for _, t := range d.both() {
			awaitExactly(ctx, t, "deployment/web", firstContainer+".image}", "registry.example/web:2.0")
		}
		d.applied(ctx)
		Expect(letGo(ctx, d.held)).To(BeFalse())
		Expect(d.runs(ctx)).To(Equal(2))
		Expect(d.noWorse(ctx, scene.Effects{})).To(Equal(scene.Effects{Rollouts: 2}))
	})

	It("reaches the other apps of the source with CancelHealthCheckOnNewRevision", badDayBound, func(ctx SpecContext) {
		restartFluxWith(ctx, "--feature-gates="+cancelsGate)
		f := newFleet(ctx, "check-others", 3, 0)
		f.Options.Hold = v1alpha1.HoldStored // only its rounds freeze the source
		unhealthy, held, unheld := f.Children[0], f.Children[1], f.Children[2]
		kubectl(ctx, cluster.Admin, "-n", f.Name, "patch", "kustomization", unhealthy, "--field-manager=story", "--type=merge", "-p", `{"spec":{"wait":true,"timeout":"10m"}}`)
		holdQuickly(ctx, f, unhealthy, held)
		push(ctx, f.Team, "Add a volume that is never bound", map[string]string{
			"apps/" + unhealthy + "/data.yaml": "{apiVersion: v1, kind: PersistentVolumeClaim, metadata: {name: data, namespace: " + f.Name +
				"}, spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}}\n",
		})
		awaitCheck := func() {
			GinkgoHelper()
			Eventually(fieldOf, time.Minute, 200*time.Millisecond).
				WithArguments(ctx, f.Name, "kustomization/"+unhealthy, `{.spec.suspend} {.status.conditions[?(@.type=="Reconciling")].message}`).
				Should(HavePrefix("false Running health checks"))
		}
		for _, other := range []string{held, unheld} {
			awaitCheck()
			push(ctx, f.Team, "Log more", scene.Levels("debug", other))
			Eventually(levelIn, time.Minute, 200*time.Millisecond).WithArguments(ctx, other).Should(Equal("debug"), other)
		}

		By("a changed spec of another app needs no new commit to end the check")
		awaitCheck()
		kubectl(ctx, cluster.Admin, "-n", f.Name, "patch", "kustomization", held, "--field-manager=story", "--type=merge", "-p", `{"spec":{"commonMetadata":{"labels":{"tier":"web"}}}}`)
		Eventually(fieldOf, time.Minute, 200*time.Millisecond).WithArguments(ctx, held, "configmap/settings", "{.metadata.labels.tier}").Should(Equal("web"))
	})
})
