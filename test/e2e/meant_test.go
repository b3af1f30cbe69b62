package e2e

import (
	"context"
	"strings"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/test/cluster"
	"github.com/holdfast-gitops/holdfast/test/scene"
)

// committedBy runs kubectl as a user in the team's namespace, and returns the commit that follows.
func committedBy(ctx context.Context, t *scene.Team, user string, args ...string) string {
	GinkgoHelper()
	before := head(ctx, t)
	kubectl(ctx, user, append([]string{"-n", t.Name}, args...)...)
	c, err := t.AwaitCommit(ctx, before, user)
	Expect(err).NotTo(HaveOccurred())
	return c.Hash
}

// targetHas waits until a condition of the team's GitTarget has the reason.
func targetHas(ctx context.Context, t *scene.Team, c v1alpha1.ConditionType, r v1alpha1.Reason) {
	GinkgoHelper()
	_, err := t.AwaitReason(ctx, part[*v1alpha1.GitTarget](t.Holdfast()), c, r)
	Expect(err).NotTo(HaveOccurred())
}

// teamWithSpec is settledTeam, with a patch of the Kustomization before the hold.
func teamWithSpec(ctx context.Context, o scene.Options, patch string) *scene.Team {
	GinkgoHelper()
	o.NoHold = true
	t := team(ctx, o)
	// The patch is a part of the Kustomization's manifest, so it has a field manager that is no person's tool.
	kubectl(ctx, cluster.Bob, "-n", cluster.FluxNamespace, "patch", "kustomization", t.Name, "--field-manager=pipeline", "--type=merge", "-p", patch)
	Expect(t.Furnish(ctx)).To(Succeed())
	Expect(t.EnsureApplied(ctx, head(ctx, t))).NotTo(BeNil())
	return t
}

// followAdvice runs the command at the end of a message.
func followAdvice(ctx context.Context, message string) {
	GinkgoHelper()
	_, command, found := strings.Cut(message, "run: ")
	Expect(found).To(BeTrue(), message)
	shell(ctx, command)
}

var _ = Describe("Git gets what a user meant:", Label("meant"), func() {
	const pinned = `{"spec":{"images":[{"name":"registry.example/web","newTag":"1.0"}]}}`

	It("a request is refused whole, fails a save, and stays refused over a restart until an apply", Label("soak"), storyBound, func(ctx SpecContext) {
		t := teamWithSpec(ctx, scene.Options{Name: "meant-whole"}, pinned)
		before := head(ctx, t)
		kubectl(ctx, cluster.Alice, "-n", t.Name, "patch", "deployment/web", "-p",
			`{"spec":{"template":{"spec":{"containers":[{"name":"web","image":"registry.example/web:2","args":["--new"]}]}}}}`)
		targetHas(ctx, t, v1alpha1.ConditionReady, v1alpha1.ReasonEditRefused)

		stopGitmirror(true)
		startGitmirror(ctx, t)
		said := holdfast(ctx, cluster.Alice, "save", t.Name+"/web")
		Expect(said.code).To(Equal(1))
		Expect(said.errs).To(ContainSubstring("Deployment meant-whole/web"))
		Expect(head(ctx, t)).To(Equal(before))

		Expect(t.AwaitApplied(ctx, pushLevel(ctx, t, "debug"))).NotTo(BeNil())
		targetHas(ctx, t, v1alpha1.ConditionReady, v1alpha1.ReasonSucceeded)
		Expect(history(ctx, t, "main")).NotTo(ContainSubstring("--new"))
	})

	It("a refused edit that an apply undoes is never said to be in Git", Label("soak"), storyBound, func(ctx SpecContext) {
		t := teamWithSpec(ctx, scene.Options{Name: "meant-undone"},
			`{"spec":{"patches":[{"target":{"kind":"ConfigMap"},"patch":"- {op: add, path: /data/mode, value: prod}"}]}}`)
		patched(ctx, t.Name, "configmap", "settings", `{"data":{"mode":null}}`)
		targetHas(ctx, t, v1alpha1.ConditionReady, v1alpha1.ReasonEditRefused)
		for _, level := range []string{"debug", "warn"} {
			Expect(t.AwaitApplied(ctx, pushLevel(ctx, t, level))).NotTo(BeNil())
		}
		Expect(live(ctx, t, "settings").Data).To(HaveKeyWithValue("mode", "prod"))
		targetHas(ctx, t, v1alpha1.ConditionReady, v1alpha1.ReasonSucceeded)
		Expect(eventLines(ctx, t)).NotTo(MatchRegexp("EditOvertaken|EditOverridden"))
	})

	It("a refusal from before a restart ends when the applier agrees", Label("soak"), storyBound, func(ctx SpecContext) {
		t := teamWithSpec(ctx, scene.Options{Name: "meant-agreed"}, pinned)
		kubectl(ctx, cluster.Alice, "-n", t.Name, "set", "image", "deployment/web", "web=registry.example/web:2")
		targetHas(ctx, t, v1alpha1.ConditionReady, v1alpha1.ReasonEditRefused)
		stopGitmirror(true)
		startGitmirror(ctx, t)
		by(ctx, t, "kustomization", strings.Replace(pinned, "1.0", "2", 1))
		targetHas(ctx, t, v1alpha1.ConditionReady, v1alpha1.ReasonSucceeded)
	})

	It("a restart takes back no push that Flux leaves unapplied", Label("soak"), storyBound, func(ctx SpecContext) {
		files := scene.Web("meant-left")
		files["apps/settings.yaml"] = strings.Replace(files["apps/settings.yaml"], "metadata:\n",
			"metadata:\n  annotations: {kustomize.toolkit.fluxcd.io/ssa: IfNotPresent}\n", 1)
		t := teamWithSpec(ctx, scene.Options{Name: "meant-left", Files: files},
			`{"spec":{"ignore":[{"paths":["/spec/replicas"],"target":{"kind":"Deployment"}}]}}`)
		committedBy(ctx, t, cluster.Alice, "patch", "deployment/web", "--field-manager=console", "-p", `{"spec":{"replicas":3}}`)
		files["apps/settings.yaml"] += "  added: by-bob\n"
		Expect(t.AwaitApplied(ctx, push(ctx, t, "Add a key, and scale down", files))).NotTo(BeNil())
		Expect(live(ctx, t, "settings").Data).NotTo(HaveKey("added"))
		Expect(fieldOf(ctx, t.Name, "deployment/web", "{.spec.replicas}")).To(Equal("3"))

		stopGitmirror(true)
		tip := push(ctx, t, "Add an object", scene.ConfigMaps(t.Name, 1, "1"))
		runGitmirror(ctx)
		caughtUp(ctx, t) // an apply waits for the edits that a start finds
		Expect(head(ctx, t)).To(Equal(tip))
	})

	It("a field that a push removes goes, although a console has set it", Label("soak"), storyBound, func(ctx SpecContext) {
		t := settledTeam(ctx, scene.Options{Name: "meant-leftover", Hold: v1alpha1.HoldStored})
		labels := live(ctx, t, "settings").Labels
		commit := committedBy(ctx, t, cluster.Alice, "label", "configmap/settings", "example.org/sale=big", "--field-manager=console")
		Expect(t.EnsureApplied(ctx, commit)).NotTo(BeNil())
		Expect(t.AwaitApplied(ctx, pushLevel(ctx, t, "debug"))).Error().NotTo(HaveOccurred())
		Expect(live(ctx, t, "settings").Labels).To(Equal(labels))
	})

	It("the edits of a suspended GitTarget outlast a missing GitProvider", Label("soak"), storyBound, func(ctx SpecContext) {
		t := mirrored(ctx, scene.Options{Name: "meant-provider"})
		before := head(ctx, t)
		patched(ctx, t.Name, "gittarget", "web", `{"spec":{"suspend":true}}`)
		lives(ctx, t, "gittarget/web", "{.status.observedGeneration}", "2")
		editLevel(ctx, cluster.Alice, t.Name, "debug")
		kubectl(ctx, cluster.Admin, "-n", t.Name, "delete", "gitprovider", "repo")
		targetHas(ctx, t, v1alpha1.ConditionReady, v1alpha1.ReasonGitProviderNotFound)
		Expect(t.Furnish(ctx)).To(Succeed())
		patched(ctx, t.Name, "gittarget", "web", `{"spec":{"suspend":false}}`)
		Expect(t.AwaitCommit(ctx, before, cluster.Alice)).NotTo(BeZero())
	})
})
