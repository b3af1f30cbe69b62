package e2e

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/internal/program/prerequisite"
	"github.com/holdfast-gitops/holdfast/test/cluster"
)

// argoHabit is a row of Argo CD's table.
type argoHabit struct {
	name   string // the beginning of the names of both apps
	what   string
	shape  argoShape
	before []argoAction // done to both apps before the hold
	steps  argoSteps
}

type argoSteps = []habitStep[*argoApp]

func (h argoHabit) play(p *play) {
	held := newArgoApp(p, h.name+"-held", h.shape)
	alone := newArgoApp(p, h.name+"-twin", h.shape)
	perform(held.deployed(), h.before...)
	perform(alone.deployed(), h.before...)
	playHabit(p, held, alone, h.steps)
}

// everydayArgoHabits are the rows that CI runs. They need no argocd-server.
var everydayArgoHabits = []argoHabit{
	{name: "rollback", what: "a rollback after a live fix lasts until Enable", shape: argoShape{syncPolicy: pushOnlySync}, steps: argoSteps{
		gives("bad", pushing("bad")),
		keeps("info", editing("tried"), pressRollback),
		keeps("info", pushReadme),
		gives("good", pushing("good"), pressEnable),
	}},
	{name: "set", what: "an ApplicationSet needs no change, and undoes Disable", shape: argoShape{owner: ownedBySet}, steps: argoSteps{
		gives("warn", ifHeld(editing("debug")), pushing("warn")),
		gives("error", pressDisable, awaiting("{.spec.syncPolicy.automated.enabled}", ""), pushing("error")),
		gives("error", generatingSibling("main"), havingConfigMap("more"), ifHeld(siblingIs(v1alpha1.PolicyApplierHeld))),
	}},
	{name: "parent", what: "a self-healing parent needs no change, and its manifest can pause", shape: argoShape{owner: ownedByParent}, steps: argoSteps{
		gives("warn", ifHeld(editing("debug")), pushing("warn")),
		keeps("warn", declaring(advisedSync), pushing("error")),
		gives("error", declaring(selfHealingSync)),
	}},
	{name: "pin", what: "a pinned commit goes live, and lasts until the branch is back", steps: argoSteps{
		gives("bad", pushing("bad")),
		gives("info", pinFirstCommit),
		keeps("info", pushing("good")),
		gives("good", followMain),
		gives("warn", ifHeld(heldAtRest, editing("debug")), pushing("warn")),
	}},
	{name: "disable", what: "Disable stops pushes and self-heal, and Enable syncs what waits", steps: argoSteps{
		gives("info", drifting("drift")),
		keeps("drift", pressDisable, pressRefresh, drifting("drift"), pushing("warn")),
		gives("warn", pressEnable),
	}},
}

// variantArgoHabits are further rows that need no argocd-server. The soak runs them.
var variantArgoHabits = []argoHabit{
	{name: "none", what: "a push waits while the field automated is removed", steps: argoSteps{
		keeps("info", removeAutomated, pushing("warn")),
		gives("warn", patching("spec: {syncPolicy: {automated: {}}}")), // argocd app set --sync-policy automated
		gives("error", pushing("error")),
	}},
	{
		name: "off", what: "an app that was rolled back before the hold stays so until Enable",
		before: []argoAction{(*argoApp).settle, pushing("bad"), reaching("bad"), (*argoApp).settle, pressRollback},
		steps:  argoSteps{keeps("info", pressRefresh), gives("bad", pressEnable)},
	},
	{name: "manual", what: "an app that only people sync gets no other sync", shape: argoShape{syncPolicy: manualSync}, steps: argoSteps{
		keeps("debug", editing("debug"), pushing("warn")),
		gives("warn", pressSync),
	}},
	{name: "left", what: "a generated app syncs if the policy leaves it out, or has handed it back", shape: argoShape{owner: ownedBySet}, steps: argoSteps{
		gives("info", generatingSibling("$FIRST"), havingConfigMap("more"), ifHeld(siblingIs(v1alpha1.PolicyApplierLeftOut))),
		gives("warn", ifHeld(commanding("release")), pushing("warn")),
	}},
	{name: "upsert", what: "a pipeline may write the whole spec again and again", steps: argoSteps{
		gives("info", rewriteAutomated),
		gives("warn", rewriteAutomated, ifHeld(editing("debug"), heldAtRest), pushing("warn")),
	}},
	{
		name: "back", what: "a hand-back with manifest-generate-paths loses no push", steps: handBackSteps,
		shape: argoShape{annotations: generatePaths, syncPolicy: pushOnlySync},
	},
	{
		name: "back-heal", what: "a hand-back with manifest-generate-paths and self-heal loses no PreSync hook", steps: handBackSteps,
		shape: argoShape{annotations: generatePaths},
	},
}

// rewriteAutomated writes what argocd app create --upsert writes: the team's own sync policy, without the field enabled.
var rewriteAutomated = patching("spec: {syncPolicy: {automated: {enabled: null, prune: true, selfHeal: true}}}")

var handBackSteps = argoSteps{
	gives("warn", ifHeld(delayPushes), pushing("warn"), ifHeld(pressRefresh, stayingAt("info"), commanding("release"))),
}

// heldAtRest waits until the app is held, and neither paused nor left to Argo CD.
func heldAtRest(a *argoApp) {
	a.Eventually(a.triggerField).WithArguments(`{.status.conditions[?(@.type=="Held")].reason}`).
		Should(BeElementOf(string(v1alpha1.ReasonHeldLocally), string(v1alpha1.ReasonAutomatedSyncOff)))
}

// reportsOverrides sets an image in three held Applications. An ApplicationSet removes it at once, a parent ignores a field that
// its manifest lacks, and the third has no writer.
func reportsOverrides(p *play) {
	files := map[string]string{habitFolder + "/kustomization.yaml": "resources: [settings.yaml]\n"}
	ofSet := newArgoApp(p, "override-set", argoShape{owner: ownedBySet, files: files, noHook: true})
	ofParent := newArgoApp(p, "override-child", argoShape{owner: ownedByParent, files: files, noHook: true})
	byHand := newArgoApp(p, "override-alone", argoShape{files: files, noHook: true})
	for _, a := range []*argoApp{ofSet, ofParent, byHand} {
		a.deployed().hold()
		perform(a, heldAtRest, patching("spec: {source: {kustomize: {images: ['registry.example/web:2']}}}"))
	}
	const event = "Application OverrideNotCommitted: "
	p.Eventually(ofSet.events).Should(ContainSubstring(event + "the live change of kustomize.images is undone already"))
	p.Eventually(ofParent.events).Should(ContainSubstring(event + "Git does not get the live change of kustomize.images"))
	p.Eventually(byHand.events).Should(ContainSubstring(event + "Git does not get the live change of kustomize.images"))
	p.Expect(strings.Count(ofSet.events(), event)).To(Equal(1), "the write of the ApplicationSet is no override")
}

// startArgoCDWorld starts a world with Argo CD, its holder and a credential for Git, and without gitmirror.
func startArgoCDWorld(ctx context.Context) {
	prerequisite.Command(GinkgoT(), "the stories with Argo CD", cluster.Redis)
	ownWorld(ctx, cluster.Options{WithoutFlux: true})
	startArgoCD(ctx, world)
	Expect(world.StartApplicationSets(ctx)).To(Succeed())
	// Without forceHttpBasicAuth, each fetch starts the large program of Argo CD twice, to ask it for the credential.
	Expect(world.Apply(ctx, fmt.Sprintf(`---
{apiVersion: v1, kind: Secret, metadata: {name: git, namespace: argocd, labels: {argocd.argoproj.io/secret-type: repo-creds}},
  stringData: {url: "http://%s", username: %q, password: %q, forceHttpBasicAuth: "true"}}`,
		world.Git.Addr(), cluster.GitFlux, world.Git.Password(cluster.GitFlux)))).To(Succeed())
}

// startArgoHabitsWorld starts Argo CD and Holdfast, with the chart's default grants.
func startArgoHabitsWorld(ctx context.Context) {
	startArgoCDWorld(ctx)
	Expect(world.AllowHoldPolicies(ctx, cluster.ArgoCDNamespace)).To(Succeed())
	Expect(world.InstallApprovals(ctx)).To(Succeed())
	Expect(world.Apply(ctx, `---
{apiVersion: holdfast.dev/v1alpha1, kind: KubeProvider, metadata: {name: default},
  spec: {inCluster: true, allowedGitTargets: [{namespace: argocd, sourceNamespaces: ["*"]}]}}`)).To(Succeed())
	Expect(world.StartGitmirror(ctx, slices.Concat(patient, []string{"--argocd-server-account=argocd/argocd-server"})...)).To(Succeed())
	Eventually(fieldOf, time.Minute).WithArguments(ctx, "", "kubeprovider/default", "{.status.localHold}").Should(Equal("true"))
	if anyChosenHas(argoCommandLabel) {
		sessions, err := world.StartArgoCDServer(ctx, "bob")
		Expect(err).NotTo(HaveOccurred())
		argoCommandSession = sessions["bob"]
	}
}

var _ = Describe("A team keeps its habits under Argo CD:", Ordered, ContinueOnFailure, Label("habits", "argocd", "ownworld"), func() {
	var plays playlist
	BeforeAll(func(ctx SpecContext) {
		startArgoHabitsWorld(ctx)
		plays.start()
	}, NodeTimeout(40*time.Minute)) // a cold build is most of it

	for _, habit := range everydayArgoHabits {
		plays.it(habit.what, nil, habit.play)
	}
	for _, habit := range variantArgoHabits {
		plays.it(habit.what, Label("soak", "variant"), habit.play)
	}
	plays.it("a live change of an Application's images is reported, whether or not it lasts", Label("soak"), reportsOverrides)
	localHoldStories(&plays)
	storedHoldStories(&plays)
	argoRunbookStories(&plays)
	argoVolumeStories(&plays)
	argoRollbackStories(&plays)
	for _, habit := range argoFieldHabits {
		plays.it(habit.what, Label("soak"), habit.play)
	}
	for _, habit := range argoCommandHabits {
		plays.it(habit.what, Label("soak", argoCommandLabel), habit.play)
	}
	localHoldOutages()
})
