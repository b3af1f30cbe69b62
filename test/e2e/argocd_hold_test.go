package e2e

import (
	"context"
	"fmt"
	"strings"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/internal/program/prerequisite"
	"github.com/holdfast-gitops/holdfast/test/cluster"
	"github.com/holdfast-gitops/holdfast/test/scene"
)

// heldApplication creates a team whose Application synced and healed itself until a trigger held it.
func heldApplication(ctx context.Context, o scene.Options) (*scene.Team, application) {
	GinkgoHelper()
	o.ArgoCD = true
	t := team(ctx, o)
	Expect(t.AwaitHeld(ctx)).To(Succeed())
	return t, application{o.Name}
}

// scaled scales the team's Deployment as Alice, and waits until her commit is synced.
func scaled(ctx context.Context, t *scene.Team, replicas string) {
	GinkgoHelper()
	before := head(ctx, t)
	kubectl(ctx, cluster.Alice, "-n", t.Name, "scale", "deployment/web", "--replicas="+replicas)
	c, err := t.AwaitCommit(ctx, before, cluster.Alice)
	Expect(err).NotTo(HaveOccurred())
	Expect(c.Files).To(Equal([]string{"apps/web.yaml"}))
	op, err := t.EnsureApplied(ctx, c.Hash)
	Expect(err).NotTo(HaveOccurred())
	Expect(op.AppliedRevision).To(Equal(c.Hash))
	Expect(fieldOf(ctx, t.Name, "deployment/web", "{.spec.replicas}")).To(Equal(replicas))
}

// runArgoCD starts Argo CD and its holder, unless they run. A shared world has them from its start.
func runArgoCD(ctx SpecContext) {
	prerequisite.Command(GinkgoT(), "the stories with Argo CD", cluster.Redis)
	if sharing == unshared {
		startArgoCD(ctx, world)
	}
}

var _ = Describe("An Application of Argo CD", Label("argocd"), func() {
	BeforeEach(runArgoCD, NodeTimeout(30*time.Minute)) // a cold build is most of it

	It("syncs one known commit at a time: an edit becomes its user's commit, and a push is synced too", Label("alone"), storyBound, func(ctx SpecContext) {
		runDefaultGitmirror(ctx)
		t, a := heldApplication(ctx, scene.Options{Name: "argo-round", Hold: v1alpha1.HoldStored, Quiet: 5 * time.Second}) // the edit comes before the first request
		Expect(fieldOf(ctx, t.Name, "argocdtrigger/web", "{.status.operation}")).To(BeEmpty(), "a hold begins without a sync")

		scaled(ctx, t, "3")
		pushed := push(ctx, t, "Log more", map[string]string{"apps/settings.yaml": scene.Settings(t.Name, "debug")})
		_, err := t.AwaitApplied(ctx, pushed)
		Expect(err).NotTo(HaveOccurred())
		Expect(a.level(ctx)).To(Equal("debug"))
		Expect(head(ctx, t)).To(Equal(pushed), "what Argo CD wrote is no edit")
	})

	It("gets its automated sync back as it was", storyBound, func(ctx SpecContext) {
		t, a := heldApplication(ctx, scene.Options{Name: "argo-back", Hold: v1alpha1.HoldStored})
		scaled(ctx, t, "3")
		kubectl(ctx, cluster.Admin, "-n", t.Name, "delete", "argocdtrigger", "web", "--timeout=60s")
		Expect(a.field(ctx, "{.spec.syncPolicy.automated}")).To(MatchJSON(`{"prune":true,"selfHeal":true}`))
		Expect(a.field(ctx, "{.metadata.annotations}")).NotTo(ContainSubstring("holdfast"))
		a.refresh(ctx)
		Expect(fieldOf(ctx, t.Name, "deployment/web", "{.spec.replicas}")).To(Equal("3"))
	})

	It("keeps the edits that Argo CD had left alone before the hold", Label("soak"), storyBound, func(ctx SpecContext) {
		t, a := team(ctx, scene.Options{Name: "argo-drift", Hold: v1alpha1.HoldStored, ArgoCD: true, NoHold: true}), application{"argo-drift"}
		a.patch(ctx, `{"spec":{"syncPolicy":{"automated":{"selfHeal":false}}}}`) // the default of Argo CD
		a.refresh(ctx)
		Eventually(a.field, time.Minute).WithArguments(ctx, "{.operation}").Should(BeEmpty(), "a self-heal from before the patch would undo the edit")
		kubectl(ctx, cluster.Alice, "-n", t.Name, "scale", "deployment/web", "--replicas=5")
		Expect(t.Furnish(ctx)).To(Succeed())
		Expect(t.AwaitHeld(ctx)).To(Succeed())
		Eventually(func() string { text, _ := world.Git.ReadFile(ctx, t.Name, "main", "apps/web.yaml"); return text }, time.Minute, 100*time.Millisecond).
			Should(ContainSubstring("replicas: 5"))
		pushed := push(ctx, t, "Log more", map[string]string{"apps/settings.yaml": scene.Settings(t.Name, "debug")})
		_, err := t.AwaitApplied(ctx, pushed)
		Expect(err).NotTo(HaveOccurred())
		Expect(fieldOf(ctx, t.Name, "deployment/web", "{.spec.replicas}")).To(Equal("5"))
	})

	It("keeps an edit of the only key of a ConfigMap that is made while gitmirror is down", Label("soak"), storyBound, func(ctx SpecContext) {
		t, a := heldApplication(ctx, scene.Options{Name: "argo-down", Hold: v1alpha1.HoldStored})
		Eventually(fieldOf, time.Minute).WithArguments(ctx, t.Name, "argocdtrigger/web", "{.status.lastHandledRequest.outcome}").Should(Equal("Current"))
		Expect(world.StopGitmirror(false)).To(Succeed())
		kubectl(ctx, cluster.Alice, "-n", t.Name, "patch", "configmap/settings", "--type=merge", "-p", `{"data":{"level":"trace"}}`)
		runGitmirror(ctx)
		Eventually(func() string { text, _ := world.Git.ReadFile(ctx, t.Name, "main", "apps/settings.yaml"); return text }, time.Minute, 100*time.Millisecond).
			Should(ContainSubstring("trace"))
		_, err := t.AwaitApplied(ctx, push(ctx, t, "More", map[string]string{"apps/more.yaml": "{apiVersion: v1, kind: ConfigMap, metadata: {name: more}}\n"}))
		Expect(err).NotTo(HaveOccurred())
		Expect(a.level(ctx)).To(Equal("trace"))
	})

	It("is not synced again for a commit that does not change its folder, because each sync runs its hooks", Label("soak"), storyBound, func(ctx SpecContext) {
		t, a := heldApplication(ctx, scene.Options{Name: "argo-shared", Hold: v1alpha1.HoldStored})
		scaled(ctx, t, "3")
		synced := a.field(ctx, "{.status.history[*].id}")
		pushed := push(ctx, t, "Another team's file", map[string]string{"other/settings.yaml": "a: 1\n"})
		Expect(t.Await(ctx, "the request for the commit is answered", func(ctx context.Context) (bool, string, error) {
			trigger, err := t.AnyTrigger(ctx)
			if err != nil {
				return false, "", err
			}
			st := trigger.Reported()
			return st.Request.Commit == pushed && st.LastHandledRequest.ID == st.Request.ID, fmt.Sprint(st.LastHandledRequest), nil
		})).To(Succeed())
		Expect(a.field(ctx, "{.status.history[*].id}")).To(Equal(synced))
		scaled(ctx, t, "4")
	})

	It("goes on taking the syncs of its users, and an Event names them", storyBound, func(ctx SpecContext) {
		t, a := heldApplication(ctx, scene.Options{Name: "argo-button", Hold: v1alpha1.HoldStored})
		a.sync(ctx, "alice", head(ctx, t))
		message, err := t.AwaitEvent(ctx, v1alpha1.ReasonSyncedElsewhere, "web")
		Expect(err).NotTo(HaveOccurred())
		Expect(message).To(ContainSubstring("synced by alice"))
		scaled(ctx, t, "3")
	})

	It("gets an edit back that a user's sync has undone before it was in Git", Label("soak", "variant"), storyBound, func(ctx SpecContext) {
		t, a := heldApplication(ctx, scene.Options{Name: "argo-undone", Hold: v1alpha1.HoldStored, Idle: 5 * time.Second})
		tip := head(ctx, t)
		kubectl(ctx, cluster.Alice, "-n", t.Name, "patch", "configmap", "settings", "--type=merge", "-p", `{"data":{"level":"trace"}}`)
		a.ask(ctx, "bob", tip) // the holder's next sync can follow at once

		message, err := t.AwaitEvent(ctx, v1alpha1.ReasonEditOvertaken, "web")
		Expect(err).NotTo(HaveOccurred())
		Expect(message).To(ContainSubstring("ConfigMap argo-undone/settings"))
		Eventually(func() string { return a.level(ctx) }, time.Minute, 100*time.Millisecond).Should(Equal("trace"))
		Expect(world.Git.ReadFile(ctx, t.Name, head(ctx, t), "apps/settings.yaml")).To(ContainSubstring("level: trace"))
	})

	It("is synced when a sync window allows it again", Label("soak"), storyBound, func(ctx SpecContext) {
		windows := func(ctx context.Context, list string) {
			kubectl(ctx, cluster.Admin, "-n", cluster.ArgoCDNamespace, "patch", "appproject", "default", "--type=merge", "-p", `{"spec":{"syncWindows":`+list+`}}`)
		}
		t, _ := heldApplication(ctx, scene.Options{Name: "argo-window", Hold: v1alpha1.HoldStored})
		windows(ctx, `[{"kind":"deny","schedule":"* * * * *","duration":"1h","applications":["argo-window"]}]`)
		DeferCleanup(windows, "null")

		committedBy(ctx, t, cluster.Alice, "scale", "deployment/web", "--replicas=3")
		pushed := pushLevel(ctx, t, "debug") // the commit of an edit needs no sync
		Expect(t.AwaitEvent(ctx, v1alpha1.ReasonBlockedByWindow, "web")).To(ContainSubstring("a sync window of project default denies syncs"))
		Expect(fieldOf(ctx, t.Name, "deployment/web", "{.spec.replicas}")).To(Equal("3"), "a sync that was blocked undoes no edit")
		answers(ctx, t, cluster.Alice, "status", `True \(sync window\) .* a sync window of project default denies syncs`)

		windows(ctx, "null")
		Expect(t.AwaitApplied(ctx, pushed)).Error().NotTo(HaveOccurred())
	})

	DescribeTable("is synced after its application-controller was killed", Label("soak"), func(ctx SpecContext, prune bool, waitsIn v1alpha1.OperationPhase) {
		t, a := heldApplication(ctx, scene.Options{Name: fmt.Sprint("argo-kill-", prune), Hold: v1alpha1.HoldStored})
		a.patch(ctx, `{"spec":{"syncPolicy":{"automated":{"prune":%t}}}}`, prune)
		if waitsIn == v1alpha1.OperationRunning {
			scaled(ctx, t, "3")
			a.refresh(ctx)
		}
		Expect(world.Kill(cluster.ApplicationController)).To(Succeed())
		DeferCleanup(func(ctx SpecContext) {
			if !world.Running(cluster.ApplicationController) {
				Expect(world.Revive(ctx, cluster.ApplicationController)).To(Succeed())
			}
		})
		var commit, waiting string
		if waitsIn == v1alpha1.OperationRequested {
			commit = pushLevel(ctx, t, "debug")
			waiting = fmt.Sprintf("%s %s %s", v1alpha1.OriginRequest, commit, waitsIn)
		} else { // without pruning, a sync on request needs no comparison, and gets its commit only at its end
			commit = head(ctx, t)
			kubectl(ctx, cluster.Admin, "-n", t.Name, "annotate", "--overwrite", "argocdtrigger/web", v1alpha1.RequestedAtAnnotation+"=now")
			waiting = fmt.Sprintf("%s  %s", v1alpha1.OriginManual, waitsIn)
		}
		operation := func() string {
			return fieldOf(ctx, t.Name, "argocdtrigger/web", "{.status.operation.origin} {.status.operation.commit} {.status.operation.phase}")
		}
		Eventually(operation, time.Minute, 100*time.Millisecond).Should(Equal(waiting))
		Consistently(operation, 2*time.Second, 200*time.Millisecond).Should(Equal(waiting))
		Expect(world.Revive(ctx, cluster.ApplicationController)).To(Succeed())
		Expect(t.AwaitApplied(ctx, commit)).NotTo(BeNil())
	},
		Entry("before the sync", storyBound, false, v1alpha1.OperationRunning),
		Entry("before the comparison", storyBound, true, v1alpha1.OperationRequested),
	)

	It("that was deleted and created again gets its objects back", Label("soak"), storyBound, func(ctx SpecContext) {
		t, a := heldApplication(ctx, scene.Options{Name: "argo-again", Hold: v1alpha1.HoldStored})
		kubectl(ctx, cluster.Admin, "-n", t.Name, "patch", "gittarget", "web", "--type=merge", "-p", `{"spec":{"deletions":"Keep"}}`)
		scaled(ctx, t, "3")
		spec := a.field(ctx, "{.spec}")
		kubectl(ctx, cluster.Admin, "-n", cluster.ArgoCDNamespace, "delete", "application", a.name)
		kubectl(ctx, cluster.Admin, "-n", t.Name, "delete", "configmap", "settings")
		Expect(world.Apply(ctx, fmt.Sprintf("{apiVersion: argoproj.io/v1alpha1, kind: Application, metadata: {name: %s, namespace: %s}, spec: %s}",
			a.name, cluster.ArgoCDNamespace, spec))).To(Succeed())
		Eventually(func() string { return a.level(ctx) }, time.Minute, 100*time.Millisecond).Should(Equal("info"))
		Expect(t.AwaitHeld(ctx)).To(Succeed())
	})

	It("of a folder with a kustomization.yaml is edited where the value comes out", Label("folders", "soak"), storyBound, func(ctx SpecContext) {
		t, a := heldApplication(ctx, scene.Options{Name: "argo-built", Hold: v1alpha1.HoldStored, Files: built("argo-built", "resources: [web.yaml, settings.yaml]\ncommonAnnotations: {team: shop}\n")})
		a.patch(ctx, `{"spec":{"source":{"kustomize":{"images":["registry.example/web:1.1"]}}}}`)
		scaled(ctx, t, "3")
		kubectl(ctx, cluster.Alice, "-n", t.Name, "set", "image", "deployment/web", "web=registry.example/web:1.2")
		Expect(t.AwaitEvent(ctx, v1alpha1.ReasonEditRefused, "web")).To(ContainSubstring("images in Application argocd/argo-built sets spec.template.spec.containers[web].image"))
	})

	It("leaves fields out of Git that it ignores", storyBound, func(ctx SpecContext) {
		t, a := heldApplication(ctx, scene.Options{Name: "argo-ignore", Hold: v1alpha1.HoldStored})
		a.patch(ctx, `{"spec":{"ignoreDifferences":[{"group":"apps","kind":"Deployment","jsonPointers":["/metadata/annotations/note"]}]}}`)
		kubectl(ctx, cluster.Admin, "-n", t.Name, "wait", "argocdtrigger/web", "--for=jsonpath={.status.source.ignored[0].kind}=Deployment", "--timeout=60s")
		kubectl(ctx, cluster.Alice, "-n", t.Name, "annotate", "deployment/web", "note=mine")
		scaled(ctx, t, "3")
		Expect(world.Git.ReadFile(ctx, t.Name, head(ctx, t), "apps/web.yaml")).NotTo(ContainSubstring("mine"))
	})

	It("is held beside a Kustomization of Flux, and each applies its own repository", Label("soak"), storyBound, func(ctx SpecContext) {
		flux := settledTeam(ctx, scene.Options{Name: "flux-beside", Hold: v1alpha1.HoldStored})
		argo, _ := heldApplication(ctx, scene.Options{Name: "argo-beside", Hold: v1alpha1.HoldStored})
		scaled(ctx, argo, "3")
		before := head(ctx, flux)
		kubectl(ctx, cluster.Alice, "-n", flux.Name, "scale", "deployment/web", "--replicas=3")
		c, err := flux.AwaitCommit(ctx, before, cluster.Alice)
		Expect(err).NotTo(HaveOccurred())
		_, err = flux.EnsureApplied(ctx, c.Hash)
		Expect(err).NotTo(HaveOccurred())
	})

	It("is held and handed back by the commands of the guide", storyBound, func(ctx SpecContext) {
		const folder = "clusters/production/team-a"
		files := map[string]string{folder + "/settings.yaml": scene.Settings("argo-guide", "info")}
		t := team(ctx, scene.Options{Name: "argo-guide", Hold: v1alpha1.HoldStored, ArgoCD: true, NoHold: true, Path: folder, Files: files})
		allowAdopt(ctx, cluster.ArgoCDNamespace, t.Name)
		run := blocks("start/argocd.md")
		Expect(run).To(HaveLen(7), "the last two, for Helm, are run on a real node")
		before := head(ctx, t)
		for _, script := range run[:5] {
			out := shell(ctx, strings.ReplaceAll(script, "team-a", t.Name))
			switch {
			case strings.Contains(script, "patch configmap"):
				_, err := t.AwaitCommit(ctx, before, "admin@users.holdfast.invalid")
				Expect(err).NotTo(HaveOccurred())
			case strings.Contains(script, "holdfast apply"):
				Expect(fieldOf(ctx, cluster.ArgoCDNamespace, "argocdtrigger/"+t.Name, "{.status.operation.phase} {.status.operation.commit}")).To(Equal("Succeeded "+head(ctx, t)), out)
			}
		}
		a := application{t.Name}
		Expect(a.field(ctx, "{.spec.syncPolicy.automated}")).To(MatchJSON(`{"prune":true,"selfHeal":true}`))
		Expect(a.level(ctx)).To(Equal("debug"))
	})
})
