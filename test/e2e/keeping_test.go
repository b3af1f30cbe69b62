package e2e

import (
	"context"
	"fmt"
	"strconv"
	"strings"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/internal/keep"
	"github.com/holdfast-gitops/holdfast/test/cluster"
	"github.com/holdfast-gitops/holdfast/test/cluster/gitserver"
	"github.com/holdfast-gitops/holdfast/test/scene"
)

// keptSite is a team whose Deployment has two edits that the Git host rejects.
type keptSite struct{ *scene.Team }

const (
	keptLabelPath = `{.metadata.labels.holdfast\.dev/kept}`
	keptStatePath = "{.spec.replicas} {.spec.template.spec.containers[0].env[*].name} {.spec.template.spec.containers[0].image}"
	readinessPath = "{.spec.minReadySeconds}/{.spec.progressDeadlineSeconds}"

	// earlyFailure does not fit the edit of delayReadiness, because the API server wants a deadline above minReadySeconds.
	earlyFailure = "spec:\n  progressDeadlineSeconds: 50\n"
)

// newKeptSite lets Alice add an element and remove another, and Bob scale. syncOption is for Argo CD, and may be empty.
func newKeptSite(ctx context.Context, o scene.Options, syncOption string) keptSite {
	GinkgoHelper()
	o.Files = scene.Web(o.Name)
	if syncOption != "" {
		annotated := "metadata:\n  annotations: {argocd.argoproj.io/sync-options: " + syncOption + "}\n"
		o.Files["apps/web.yaml"] = strings.Replace(o.Files["apps/web.yaml"], "metadata:\n", annotated, 1)
	}
	if o.ArgoCD {
		o.Files["apps/hook.yaml"] = "apiVersion: v1\nkind: ServiceAccount\nmetadata: {name: hook, annotations: {argocd.argoproj.io/hook: PreSync}}\n"
	}
	s := keptSite{team(ctx, o)}
	s.awaitMirrored(ctx)
	Expect(world.Git.SetHook(o.Name, gitserver.RefusePushes("the branch is frozen"))).To(Succeed())
	DeferCleanup(world.Git.SetHook, o.Name, "")
	kubectl(ctx, cluster.Alice, "-n", o.Name, "set", "env", "deployment/web", "DEBUG=1", "GREETING-")
	kubectl(ctx, cluster.Bob, "-n", o.Name, "scale", "deployment/web", "--replicas=5")
	Expect(s.AwaitTargetPushFailed(ctx)).Error().NotTo(HaveOccurred())
	Expect(s.Await(ctx, "the scale is listed", func(ctx context.Context) (bool, string, error) {
		trigger, err := s.AnyTrigger(ctx)
		listed := fmt.Sprint(trigger.Reported().Keep)
		return strings.Contains(listed, "replicas"), listed, err
	})).To(Succeed())
	s.awaitLabel(ctx)
	return s
}

func (s keptSite) awaitMirrored(ctx context.Context) {
	GinkgoHelper()
	Expect(s.Await(ctx, "the first request is answered", func(ctx context.Context) (bool, string, error) {
		trigger, err := s.AnyTrigger(ctx)
		status := trigger.Reported()
		return status.LastHandledRequest != nil && !status.Operation.InFlight(), scene.Say(trigger), err
	})).To(Succeed())
	seen(ctx, s.Team)
}

func (s keptSite) awaitLabel(ctx context.Context) {
	GinkgoHelper()
	Expect(s.Await(ctx, "the Deployment is kept", func(ctx context.Context) (bool, string, error) {
		trigger, err := s.AnyTrigger(ctx)
		status := trigger.Reported()
		return keep.Settled(trigger) && s.field(ctx, keptLabelPath) != "", fmt.Sprintf("%+v, %+v", status.Keep, status.Kept), err
	})).To(Succeed())
}

func (s keptSite) field(ctx context.Context, path string) string {
	GinkgoHelper()
	return liveField(ctx, s.Name, "deployment/web", path)
}

// delayReadiness lets Alice set minReadySeconds to 100, and waits until that edit is listed.
func (s keptSite) delayReadiness(ctx context.Context) {
	GinkgoHelper()
	kubectl(ctx, cluster.Alice, "-n", s.Name, "patch", "deployment/web", "-p", `{"spec":{"minReadySeconds":100}}`)
	Expect(s.Await(ctx, "the edit is listed", func(ctx context.Context) (bool, string, error) {
		trigger, err := s.AnyTrigger(ctx)
		listed := fmt.Sprint(trigger.Reported().Keep)
		return strings.Contains(listed, "minReadySeconds"), listed, err
	})).To(Succeed())
}

// push changes a text in the Deployment's file, and waits until that is applied.
func (s keptSite) push(ctx context.Context, from, to string) {
	GinkgoHelper()
	text, err := world.Git.ReadFile(ctx, s.Name, "main", "apps/web.yaml")
	Expect(err).NotTo(HaveOccurred())
	commit := push(ctx, s.Team, "Change web", map[string]string{"apps/web.yaml": strings.Replace(text, from, to, 1)})
	Expect(s.AwaitApplied(ctx, commit)).Error().NotTo(HaveOccurred())
}

// outlivesPushes is the story of two pushes to the edited Deployment.
func (s keptSite) outlivesPushes(ctx context.Context) {
	GinkgoHelper()
	const revisionPath = `{.metadata.annotations.deployment\.kubernetes\.io/revision}`
	awaitRevision := func(n int) { awaitExactly(ctx, s.Team, "deployment/web", revisionPath, strconv.Itoa(n)) }
	awaitRevision(2)
	hook := fieldOf(ctx, s.Name, "serviceaccount/hook", "{.metadata.uid}")
	s.push(ctx, "web:1.0", "web:2.0")
	Expect(s.field(ctx, keptStatePath)).To(Equal("5 DEBUG registry.example/web:2.0"))
	awaitRevision(3)
	if s.ArgoCD {
		Expect(liveField(ctx, s.Name, "serviceaccount/hook", "{.metadata.uid}")).NotTo(Equal(hook), "the hook has run")
	}

	By("a later push to an edited field wins, and the other edit stays")
	s.push(ctx, "replicas: 1", "replicas: 3")
	Expect(s.field(ctx, keptStatePath)).To(Equal("3 DEBUG registry.example/web:2.0"))

	By("that edit reaches Git without the label, which then goes")
	before := head(ctx, s.Team)
	Expect(world.Git.SetHook(s.Name, "")).To(Succeed())
	Expect(s.AwaitCommit(ctx, before, cluster.Alice)).Error().NotTo(HaveOccurred())
	Expect(world.Git.ReadFile(ctx, s.Name, "main", "apps/web.yaml")).
		To(And(ContainSubstring("DEBUG"), ContainSubstring("replicas: 3"), Not(ContainSubstring(v1alpha1.KeptLabel))))
	awaitExactly(ctx, s.Team, "deployment/web", keptLabelPath, "")
	awaitRevision(3)
}

// dryRunAsFlux patches an object as kustomize-controller, and returns a field of the result.
func (s keptSite) dryRunAsFlux(ctx context.Context, object, patch, path string) (string, error) {
	return world.Kubectl(ctx, cluster.Admin, "-n", s.Name, "patch", object, "-p", patch, "--dry-run=server", "-o", "jsonpath="+path,
		"--as=system:serviceaccount:flux-system:kustomize-controller", "--field-manager=kustomize-controller")
}

var _ = Describe("Kept fields", Label("badday"), func() {
	It("outlive a push to their Deployment under Flux, with one rollout", Label("flux"), storyBound, func(ctx SpecContext) {
		newKeptSite(ctx, scene.Options{Name: "kept-flux"}, "").outlivesPushes(ctx)
	})

	Context("under Argo CD", Label("argocd"), func() {
		BeforeEach(runArgoCD, NodeTimeout(30*time.Minute)) // a cold build is most of it

		DescribeTable("outlive a push to their Deployment, with its hooks", func(ctx SpecContext, name, syncOption string) {
			newKeptSite(ctx, scene.Options{Name: name, ArgoCD: true}, syncOption).outlivesPushes(ctx)
		},
			Entry("client-side", storyBound, "kept-argo", ""),
			Entry("server-side", Label("soak"), storyBound, "kept-argo-server", "ServerSideApply=true"),
			Entry("with a replace", Label("soak"), storyBound, "kept-argo-replace", "Replace=true"),
		)
	})

	Context("of a Helm release", Label("helm", "soak", "variant"), func() {
		BeforeEach(runHelmController, NodeTimeout(30*time.Minute))

		It("outlive drift correction without an upgrade", releaseBound, func(ctx SpecContext) {
			files := releaseOfRepository("  driftDetection: {mode: enabled}\n" + scene.Values)
			s := keptSite{team(ctx, scene.Options{Name: "kept-helm", Files: files, Helm: true})}
			Expect(s.AwaitInstalled(ctx)).To(Succeed())
			s.awaitMirrored(ctx)
			committedBadEdit(ctx, s.Team, "scale deployment/web --replicas=5")
			s.awaitLabel(ctx)
			kubectl(ctx, cluster.Admin, "-n", s.Name, "annotate", "helmrelease/web", "reconcile.fluxcd.io/requestedAt=now")
			awaitExactly(ctx, s.Team, "helmreleases/web", "{.status.lastHandledReconcileAt} {.status.history[0].version}", "now 1")
			Consistently(s.field, 2*time.Second).WithArguments(ctx, "{.spec.replicas}").Should(Equal("5"))
		})
	})

	It("stay while the injector is down, which stops no person and no Secret", Label("flux", "soak"), storyBound, func(ctx SpecContext) {
		s := newKeptSite(ctx, scene.Options{Name: "kept-down"}, "")
		revive := stopInjector()

		By("after the probe, the applier's write fails")
		out, err := s.dryRunAsFlux(ctx, "deployment/web", `{"spec":{"replicas":1}}`, "{.spec.replicas}")
		Expect(fmt.Sprint(out, err)).To(ContainSubstring(keep.Webhook))
		kubectl(ctx, cluster.Alice, "-n", s.Name, "set", "env", "deployment/web", "A=b", "--field-manager=kustomize-controller", "--dry-run=server")
		kubectl(ctx, cluster.Deployer, "-n", s.Name, "set", "env", "deployment/web", "A=b", "--dry-run=server")
		kubectl(ctx, cluster.Alice, "-n", s.Name, "create", "secret", "generic", "db")
		kubectl(ctx, cluster.Alice, "-n", s.Name, "label", "secret/db", v1alpha1.KeptLabel+"=x")
		Expect(s.dryRunAsFlux(ctx, "secret/db", `{"immutable":true}`, "{.immutable}")).To(Equal("true"))

		By("before the probe, the run skips the object")
		Expect(s.AwaitApplied(ctx, pushLevel(ctx, s.Team, "debug"))).Error().NotTo(HaveOccurred())
		Expect(s.field(ctx, keptStatePath+keptLabelPath)).To(Equal("5 DEBUG registry.example/web:1.0"))
		Expect(s.AwaitEvent(ctx, v1alpha1.ReasonNotKept, "web")).To(ContainSubstring("holdfast-injector"))

		By("with the injector, a push to the object is applied again")
		revive(ctx)
		s.awaitLabel(ctx)
		s.push(ctx, "web:1.0", "web:2.0")
		Expect(s.field(ctx, keptStatePath)).To(Equal("5 DEBUG registry.example/web:2.0"))
	})

	It("yield to a push that does not fit them, and the other edits stay", Label("flux", "soak"), storyBound, func(ctx SpecContext) {
		s := newKeptSite(ctx, scene.Options{Name: "kept-invalid"}, "")
		s.delayReadiness(ctx)
		uid := s.field(ctx, "{.metadata.uid}")
		s.push(ctx, "spec:\n", earlyFailure)
		Expect(s.field(ctx, "{.metadata.uid} "+readinessPath)).To(Equal(uid + " /50"))
		Expect(s.field(ctx, keptStatePath)).To(Equal("5 DEBUG registry.example/web:1.0"))
	})

	It("get no object deleted under force, because a push waits", Label("flux", "soak"), storyBound, func(ctx SpecContext) {
		s := newKeptSite(ctx, scene.Options{Name: "kept-force"}, "")
		s.delayReadiness(ctx)
		const state = "{.metadata.uid} " + readinessPath
		edited := s.field(ctx, state)

		By("force takes the label away")
		patched(ctx, cluster.FluxNamespace, "kustomization", s.Name, `{"spec":{"force":true}}`)
		Expect(s.AwaitEvent(ctx, v1alpha1.ReasonNotKept, "web")).To(ContainSubstring("has force on"))
		Expect(s.field(ctx, state+keptLabelPath)).To(Equal(edited))

		By("a push that does not fit the edit waits")
		web := strings.Replace(scene.Web(s.Name)["apps/web.yaml"], "spec:\n", earlyFailure, 1)
		push(ctx, s.Team, "Fail sooner", map[string]string{"apps/web.yaml": web})
		Eventually(fieldOf, time.Minute).WithArguments(ctx, s.Name, "fluxtrigger/web", "{.status.obstacle.message}").Should(ContainSubstring("has force on"))
		Consistently(s.field, 5*time.Second).WithArguments(ctx, state+keptLabelPath).Should(Equal(edited))
	})

	It("follow no forged record, and end with a release without a holder", Label("flux", "soak"), storyBound, func(ctx SpecContext) {
		s := newKeptSite(ctx, scene.Options{Name: "kept-forged"}, "")
		Expect(world.StopHolder(false)).To(Succeed())
		DeferCleanup(func(ctx SpecContext) error { return world.StartHolder(ctx) }, NodeTimeout(time.Minute))
		Expect(s.dryRunAsFlux(ctx, "deployment/web", `{"spec":{"replicas":1}}`, "{.spec.replicas}")).To(Equal("5"))
		kubectl(ctx, cluster.Admin, "-n", s.Name, "patch", "fluxtrigger/web", "--subresource=status", "--type=json",
			"-p", `[{"op":"add","path":"/status/kept/objects/0/fields/-","value":{"path":[{"key":"spec"}]}}]`)
		Expect(s.dryRunAsFlux(ctx, "deployment/web", `{"spec":{"paused":true}}`, "{.spec.paused}")).To(Equal("true"))

		said := holdfast(ctx, cluster.Admin, "release", s.Name+"/web")
		Expect(said.code).To(BeZero(), said.out+said.errs)
		Expect(s.field(ctx, keptLabelPath)).To(BeEmpty())
	})

	It("end with a release by the holder", Label("flux", "soak"), storyBound, func(ctx SpecContext) {
		s := newKeptSite(ctx, scene.Options{Name: "kept-release"}, "")
		said := holdfast(ctx, cluster.Admin, "release", s.Name+"/web")
		Expect(said.out).To(ContainSubstring("done by the holder"), said.errs)
		awaitExactly(ctx, s.Team, "deployment/web", keptStatePath+keptLabelPath, "1 GREETING registry.example/web:1.0")
	})
})

// hideFromInjector lets the writes in a namespace pass the injector by, as if that were down, until the story calls the result.
func hideFromInjector(ctx context.Context, namespace string) (reveal func()) {
	GinkgoHelper()
	kubectl(ctx, cluster.Admin, "label", "namespace", namespace, cluster.UnkeptLabel+"=true")
	return func() { kubectl(ctx, cluster.Admin, "label", "namespace", namespace, cluster.UnkeptLabel+"-") }
}
