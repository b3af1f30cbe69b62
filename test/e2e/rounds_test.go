package e2e

import (
	"context"
	"fmt"
	"maps"
	"strconv"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/test/cluster"
	"github.com/holdfast-gitops/holdfast/test/scene"
)

func newFleet(ctx context.Context, name string, children, chain int) *scene.Fleet {
	GinkgoHelper()
	f, err := scene.NewFleet(ctx, world, name, children, chain)
	Expect(err).NotTo(HaveOccurred())
	DeferCleanup(func(ctx SpecContext) { Expect(f.Remove(ctx)).To(Succeed()) }, NodeTimeout(time.Minute))
	return f
}

// holdQuickly holds children with short timers, and waits until they have applied the tip.
func holdQuickly(ctx context.Context, f *scene.Fleet, children ...string) {
	GinkgoHelper()
	short := &metav1.Duration{Duration: 500 * time.Millisecond}
	Expect(f.Hold(ctx, v1alpha1.TriggerSpec{QuietPeriod: short}, v1alpha1.GitTargetCommit{IdleTimeout: short}, children...)).To(Succeed())
	fleetRests(ctx, f)
}

func fleetRests(ctx context.Context, f *scene.Fleet) {
	GinkgoHelper()
	Eventually(func() (string, error) { return f.Unsettled(ctx, head(ctx, f.Team)) }, 3*time.Minute, 300*time.Millisecond).Should(BeEmpty())
}

func levelIn(ctx context.Context, namespace string) string {
	return fieldOf(ctx, namespace, "configmap/settings", "{.data.level}")
}

func editLevel(ctx context.Context, user, namespace, level string) {
	GinkgoHelper()
	kubectl(ctx, user, "-n", namespace, "patch", "configmap/settings", "--type=merge", "-p", fmt.Sprintf(`{"data":{"level":%q}}`, level))
}

func warnings(ctx context.Context, namespace string) string {
	return fieldOf(ctx, namespace, "events", `{range .items[?(@.type=="Warning")]}{.reason}: {.message}{"\n"}{end}`)
}

// stalledRound has the first child of a chain of two wait for its health, so that the source stays frozen.
func stalledRound(ctx context.Context, name string) *scene.Fleet {
	GinkgoHelper()
	f := newFleet(ctx, name, 3, 2)
	f.Options.Hold = v1alpha1.HoldStored
	// With kubectl's own field manager, the parent's next apply would remove these fields.
	kubectl(ctx, cluster.Admin, "-n", f.Name, "patch", "kustomization", f.Children[0], "--field-manager=story", "--type=merge",
		"-p", `{"spec":{"wait":true,"timeout":"70s"}}`)
	holdQuickly(ctx, f, f.Children...)
	files := scene.Levels("debug", f.Children[1])
	files["apps/"+f.Children[0]+"/data.yaml"] = "{apiVersion: v1, kind: PersistentVolumeClaim, metadata: {name: data, namespace: " + f.Name +
		"}, spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}}\n"
	push(ctx, f.Team, "Add a volume", files)
	kubectl(ctx, cluster.Admin, "-n", f.Name, "wait", "pvc/data", "--for=create", "--timeout=60s")
	kubectl(ctx, cluster.Admin, "-n", cluster.FluxNamespace, "wait", "gitrepository/"+f.Name, "--for=jsonpath={.spec.suspend}=true")
	return f
}

var _ = Describe("Kustomizations that share a source", Label("flux", "rounds"), func() {
	// Serial: under steady pushes, the chain must fit into one round. Other worlds on the same cores can prevent that.
	It("get every push and keep every edit, in the shape of flux bootstrap", Label("soak"), Serial, SpecTimeout(10*time.Minute), func(ctx SpecContext) {
		runDefaultGitmirror(ctx)
		f := newFleet(ctx, "bootstrap", 24, 4)
		f.Options.Hold = v1alpha1.HoldStored
		by(ctx, f.Team, "gitrepository", `{"spec":{"interval":"1m","ref":{"branch":null,"name":"refs/heads/main"}}}`)
		Expect(f.Hold(ctx, v1alpha1.TriggerSpec{DriftCorrection: v1alpha1.DriftCorrectionEnabled}, v1alpha1.GitTargetCommit{}, f.Children...)).To(Succeed())
		for _, child := range f.Children {
			patched(ctx, f.Name, "fluxtrigger", child, `{"spec":{"onPush":"Run"}}`)
		}
		fleetRests(ctx, f)
		first, ofAlice, ofBob := head(ctx, f.Team), f.Children[22], f.Children[23]

		By("a push to 22 folders is applied, while a bot pushes and two users edit without a pause")
		push(ctx, f.Team, "Log more", scene.Levels("debug", f.Children[:22]...))
		edits := 0
		Eventually(func(g Gomega) {
			key := "edit" + strconv.Itoa(edits)
			edits++
			kubectl(ctx, cluster.Alice, "-n", ofAlice, "label", "configmap/settings", key+"=alice")
			kubectl(ctx, cluster.Bob, "-n", ofBob, "label", "configmap/settings", key+"=bob")
			push(ctx, f.Team, "Bump", map[string]string{"README.md": key})
			for _, child := range f.Children[:22] {
				g.Expect(levelIn(ctx, child)).To(Equal("debug"), child)
			}
		}, 3*time.Minute, 4*time.Second).Should(Succeed())

		By("each edit is in Git under its author")
		for user, name := range map[string]string{cluster.Alice: "alice", cluster.Bob: "bob"} {
			for i := range edits {
				Eventually(func() string { return history(ctx, f.Team, "--author="+user) }, time.Minute, time.Second).
					Should(MatchRegexp(`(?m)^\+ +edit%d: %s$`, i, name))
			}
		}
		last := push(ctx, f.Team, "Bump", map[string]string{"README.md": first})
		fleetRests(ctx, f)
		Expect(f.Revisions(ctx)).To(HaveEach("refs/heads/main@sha1:" + last))
		Expect(warnings(ctx, f.Name)).To(BeEmpty())
		Expect(letGo(ctx, f.Team)).To(BeFalse())
		Expect(fieldOf(ctx, f.Name, "fluxtrigger/"+ofAlice, "{.status.source.otherConsumers[*].name}")).To(Equal(f.Name))
	})

	It("run for a push only if it concerns them or a dependent", Label("first"), storyBound, func(ctx SpecContext) {
		f := newFleet(ctx, "concern", 4, 3)
		f.Options.Hold = v1alpha1.HoldStored
		holdQuickly(ctx, f, f.Children...)
		want, err := f.Revisions(ctx)
		Expect(err).NotTo(HaveOccurred())
		commit := push(ctx, f.Team, "Log more", scene.Levels("debug", f.Children[1]))
		fleetRests(ctx, f)
		maps.Copy(want, map[string]string{f.Children[0]: "main@sha1:" + commit, f.Children[1]: "main@sha1:" + commit})
		Expect(f.Revisions(ctx)).To(Equal(want))
		Expect(fieldOf(ctx, f.Name, "fluxtriggers", "{..behindSince}")).To(BeEmpty())

		By("a dependent that is not held gets its dependencies too")
		kubectl(ctx, cluster.Admin, "-n", f.Name, "delete", "fluxtrigger", f.Children[2])
		commit = push(ctx, f.Team, "Log more", scene.Levels("debug", f.Children[3]))
		Eventually(f.Revisions, healBound, 300*time.Millisecond).WithContext(ctx).Should(HaveEach("main@sha1:" + commit))
		Expect(warnings(ctx, f.Name)).To(BeEmpty())
	})

	It("wait for a slow one only up to the bound, also after a crash", Label("soak"), storyBound, func(ctx SpecContext) {
		f := stalledRound(ctx, "stalled")
		crashHolder()
		Expect(world.StartHolder(ctx)).To(Succeed())
		push(ctx, f.Team, "Log more", scene.Levels("trace", f.Children[2]))
		Eventually(levelIn, time.Minute, 500*time.Millisecond).WithArguments(ctx, f.Children[2]).Should(Equal("trace"))
		Expect(levelIn(ctx, f.Children[1])).To(Equal("info"))
		healthy(ctx, f.Team)
		fleetRests(ctx, f)
		Expect(levelIn(ctx, f.Children[1])).To(Equal("debug"))
		Expect(warnings(ctx, f.Name)).To(BeEmpty())
	})

	It("get their source back from holdfast release", Label("soak"), storyBound, func(ctx SpecContext) {
		f := stalledRound(ctx, "thawed")
		crashHolder()
		healthy(ctx, f.Team)
		Expect(holdfast(ctx, cluster.Admin, "release", f.Name+"/"+f.Children[2]).code).To(BeZero())
		Expect(letGo(ctx, f.Team)).To(BeFalse())
	})

	It("leave their source suspended if a user suspends it meanwhile", Label("soak"), storyBound, func(ctx SpecContext) {
		f := stalledRound(ctx, "braked")
		source := func(command string) (string, error) {
			return world.Flux(ctx, cluster.Admin, command, "source", "git", f.Name, "-n", cluster.FluxNamespace)
		}
		Expect(source("suspend")).To(ContainSubstring("source git suspended"))
		healthy(ctx, f.Team)
		owners := func(ctx SpecContext) string {
			return kubectl(ctx, cluster.Admin, "-n", cluster.FluxNamespace, "get", "gitrepository", f.Name, "--show-managed-fields",
				"-o", `jsonpath={.spec.suspend} {.metadata.managedFields[?(@.operation=="Apply")].manager}`)
		}
		Eventually(owners, time.Minute).WithArguments(ctx).Should(And(HavePrefix("true"), Not(ContainSubstring("holdfast"))))

		Expect(source("resume")).Error().NotTo(HaveOccurred())
		push(ctx, f.Team, "Log more", scene.Levels("trace", f.Children[2]))
		Eventually(levelIn, time.Minute).WithArguments(ctx, f.Children[2]).Should(Equal("trace"))
	})

	It("wait for a readyExpr without a failure", Label("soak"), storyBound, func(ctx SpecContext) {
		t, base := settledTeam(ctx, scene.Options{Name: "expr", Hold: v1alpha1.HoldStored}), team(ctx, scene.Options{Name: "expr-base", Hold: v1alpha1.HoldStored, NoHold: true})
		by(ctx, t, "kustomization", `{"spec":{"dependsOn":[{"name":"expr-base","readyExpr":"has(dep.metadata.labels)"}]}}`)
		commit := pushLevel(ctx, t, "debug")
		kubectl(ctx, cluster.Admin, "-n", t.Name, "wait", "fluxtrigger/web", "--for=jsonpath={.status.lastHandledRequest.outcome}=Deferred")
		Expect(level(ctx, t)).To(Equal("info"))
		by(ctx, base, "kustomization", `{"metadata":{"labels":{"ready":"yes"}}}`)
		Expect(t.AwaitApplied(ctx, commit)).NotTo(BeNil())
		Expect(warnings(ctx, t.Name)).To(BeEmpty())
	})

	It("have a push fetched during the quiet period, if all are held", Label("soak"), storyBound, func(ctx SpecContext) {
		t := settledTeam(ctx, scene.Options{Name: "prefetch", Hold: v1alpha1.HoldStored, Quiet: 10 * time.Minute})
		commit := pushLevel(ctx, t, "debug")
		kubectl(ctx, cluster.Admin, "-n", cluster.FluxNamespace, "wait", "gitrepository/"+t.Name, "--for=jsonpath={.status.artifact.revision}=main@sha1:"+commit)
		Expect(level(ctx, t)).To(Equal("info"))
	})
})
