package e2e

import (
	"fmt"
	"maps"
	"path/filepath"
	"strconv"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/test/cluster"
	"github.com/holdfast-gitops/holdfast/test/scene"
)

var _ = Describe("With the settings of holdfast adopt, a push", Label("flux", "onpush"), func() {
	It("runs only what it touches, and what a dependent needs", Label("soak", "variant"), storyBound, func(ctx SpecContext) {
		f := newFleet(ctx, "touched", 4, 3)
		holdQuickly(ctx, f, f.Children...)
		want, err := f.Revisions(ctx)
		Expect(err).NotTo(HaveOccurred())
		revision := "main@sha1:" + push(ctx, f.Team, "Log more", scene.Levels("debug", f.Children[1]))
		fleetRests(ctx, f)
		maps.Copy(want, map[string]string{f.Children[0]: revision, f.Children[1]: revision})
		Expect(f.Revisions(ctx)).To(Equal(want))
		Expect(levelIn(ctx, f.Children[1])).To(Equal("debug"))
		Expect(fieldOf(ctx, f.Name, "fluxtriggers", "{..behindSince}")).To(BeEmpty())

		By("a dependent that is not held gets a push that touches no held Kustomization")
		kubectl(ctx, cluster.Admin, "-n", f.Name, "delete", "fluxtrigger", f.Children[2])
		push(ctx, f.Team, "Log all", scene.Levels("trace", f.Children[2]))
		fleetRests(ctx, f)
		by(ctx, f.Team, "gitrepository", stamp) // in place of its interval
		Eventually(levelIn, healBound, 300*time.Millisecond).WithArguments(ctx, f.Children[2]).Should(Equal("trace"))
		Expect(f.Revisions(ctx)).To(HaveKeyWithValue(f.Children[3], want[f.Children[3]]))
		Expect(warnings(ctx, f.Name)).To(BeEmpty())
	})

	It("costs one write for all untouched apps, and a revert of two pushes ends as without Holdfast", Label("soak", "variant"), storyBound, func(ctx SpecContext) {
		held, twin := newFleet(ctx, "skips", 4, 0), newFleet(ctx, "skips-twin", 4, 0)
		holdQuickly(ctx, held, held.Children...)
		levels := func(f *scene.Fleet) (all []string) {
			for _, child := range f.Children {
				all = append(all, levelIn(ctx, child))
			}
			return all
		}
		bothGet := func(level string, children []int, want ...string) {
			GinkgoHelper()
			for _, f := range []*scene.Fleet{held, twin} {
				files := map[string]string{}
				for _, i := range children {
					maps.Copy(files, scene.Levels(level, f.Children[i]))
				}
				commit := push(ctx, f.Team, "Log "+level, files)
				by(ctx, f.Team, "gitrepository", `{"metadata":{"annotations":{"reconcile.fluxcd.io/requestedAt":"`+commit+`"}}}`) // in place of its interval
			}
			fleetRests(ctx, held)
			Expect(levels(held)).To(Equal(want))
			Eventually(levels, time.Minute, 300*time.Millisecond).WithArguments(twin).Should(Equal(want))
		}
		ofTriggers, ofProvider := countWrites(ctx, held.Name, &v1alpha1.FluxTriggerList{}), countWrites(ctx, held.Name, &v1alpha1.GitProviderList{})

		bothGet("debug", []int{0}, "debug", "info", "info", "info")
		Consistently(ofTriggers, behindWithin, time.Second).Should(And(HaveLen(1), HaveKey(held.Children[0])))
		Expect(ofProvider()).To(Equal(map[string]int{"repo": 1}))
		Expect(holdfast(ctx, cluster.Admin, "status", "-n", held.Name).out).NotTo(ContainSubstring("a newer commit"))

		bothGet("debug", []int{1}, "debug", "debug", "info", "info")
		bothGet("info", []int{0, 1}, "info", "info", "info", "info")
		Expect(ofTriggers()).To(HaveLen(2))

		By("the commit of an edit gets the same saving")
		before := head(ctx, held.Team)
		editLevel(ctx, cluster.Alice, held.Children[0], "trace")
		Expect(held.AwaitCommit(ctx, before, cluster.Alice)).Error().NotTo(HaveOccurred())
		by(ctx, held.Team, "gitrepository", stamp) // in place of a webhook
		fleetRests(ctx, held)
		Consistently(ofTriggers, behindWithin, time.Second).Should(HaveLen(2))

		By("the list is lost")
		kubectl(ctx, cluster.Admin, "-n", held.Name, "patch", "gitprovider/repo", "--subresource=status", "--type=merge", "-p", `{"status":{"skips":null}}`)
		fleetRests(ctx, held)
		awaitExactly(ctx, held.Team, "fluxtriggers", "{..behindSince}", "")
		Expect(warnings(ctx, held.Name)).To(BeEmpty())
	})

	It("runs an untouched app for which an Alert sets a commit status, unless its trigger says otherwise", Label("soak", "variant"), storyBound, func(ctx SpecContext) {
		Expect(world.InstallAlertKinds(ctx)).To(Succeed())
		f := newFleet(ctx, "checked", 3, 0)
		holdQuickly(ctx, f, f.Children...)
		checked, optedOut := f.Children[0], f.Children[1]
		patched(ctx, f.Name, "fluxtrigger", optedOut, `{"spec":{"onPush":"RunIfTouched"}}`)
		Expect(world.Apply(ctx, fmt.Sprintf(`---
{apiVersion: notification.toolkit.fluxcd.io/v1beta3, kind: Provider, metadata: {name: checks, namespace: %[1]s}, spec: {type: github}}
---
{apiVersion: notification.toolkit.fluxcd.io/v1beta3, kind: Alert, metadata: {name: checks, namespace: %[1]s},
  spec: {providerRef: {name: checks}, eventSources: [{kind: Kustomization, name: %[2]s}, {kind: Kustomization, name: %[3]s}]}}`, f.Name, checked, optedOut))).To(Succeed())
		alertOf := func() string {
			return fieldOf(ctx, f.Name, "fluxtrigger/"+checked, "{.status.source.commitStatusAlert}")
		}
		Eventually(alertOf, 90*time.Second, time.Second).Should(Equal(f.Name+"/checks"), "a holder looks for the kind once a minute")
		want, err := f.Revisions(ctx)
		Expect(err).NotTo(HaveOccurred())

		want[checked] = "main@sha1:" + push(ctx, f.Team, "Explain", map[string]string{"README.md": "One.\n"})
		fleetRests(ctx, f)
		Expect(f.Revisions(ctx)).To(Equal(want))

		By("the Alert is suspended")
		patched(ctx, f.Name, "alerts.notification.toolkit.fluxcd.io", "checks", `{"spec":{"suspend":true}}`)
		Eventually(alertOf, 30*time.Second, 300*time.Millisecond).Should(BeEmpty())
		push(ctx, f.Team, "Explain more", map[string]string{"README.md": "Two.\n"})
		fleetRests(ctx, f)
		Expect(f.Revisions(ctx)).To(Equal(want))
	})

	It("goes live while a bot pushes to the same folder faster than Flux fetches", Label("soak"), storyBound, func(ctx SpecContext) {
		t := settledTeam(ctx, scene.Options{Name: "outrun"})
		Expect(world.Git.SlowDown(t.Name, cluster.GitFlux)).To(Succeed())
		pushes, live := 0, map[string]bool{}
		Eventually(func() map[string]bool {
			pushes++
			pushLevel(ctx, t, "level-"+strconv.Itoa(pushes))
			live[level(ctx, t)] = true
			return live
		}, 90*time.Second, scene.PushDelay+200*time.Millisecond).Should(HaveLen(3), "the first level, and two that were pushed")

		Expect(t.AwaitApplied(ctx, pushLevel(ctx, t, "last"))).Error().NotTo(HaveOccurred())
		Expect(level(ctx, t)).To(Equal("last"))
		Expect(warnings(ctx, t.Name)).To(BeEmpty())
	})

	It("waits for the quiet period only after an edit, and takes back an edit that it reverts or drops", Label("soak"), storyBound, func(ctx SpecContext) {
		t := settledTeam(ctx, scene.Options{Name: "prompt"})
		patched(ctx, t.Name, "fluxtrigger", "web", `{"spec":{"quietPeriod":"1h"}}`)
		applied := pushLevel(ctx, t, "debug")
		Expect(t.AwaitApplied(ctx, applied)).NotTo(BeNil())

		editLevel(ctx, cluster.Alice, t.Name, "trace")
		Expect(t.AwaitCommit(ctx, applied, cluster.Alice)).Error().NotTo(HaveOccurred())
		revert := pushLevel(ctx, t, "debug")
		Consistently(level, 3*scene.PushDelay, 300*time.Millisecond).WithArguments(ctx, t).Should(Equal("trace"))
		by(ctx, t, "gitrepository", stamp) // in place of its interval
		status := func() string { return holdfast(ctx, cluster.Admin, "status", "-n", t.Name).out }
		Eventually(status, time.Minute, time.Second).Should(ContainSubstring("a newer commit"))
		patched(ctx, t.Name, "fluxtrigger", "web", `{"spec":{"quietPeriod":"1s"}}`)
		Expect(t.AwaitApplied(ctx, revert)).NotTo(BeNil())
		Expect(level(ctx, t)).To(Equal("debug"))
		Expect(status()).NotTo(ContainSubstring("a newer commit"))

		losesEditToForcePush := func(edited string) {
			GinkgoHelper()
			editLevel(ctx, cluster.Alice, t.Name, edited)
			Expect(t.AwaitCommit(ctx, revert, cluster.Alice)).Error().NotTo(HaveOccurred())
			answers(ctx, t, cluster.Alice, "why cm/settings", "Mirrored .* Update "+head(ctx, t)[:10])
			shellIn(ctx, filepath.Join(world.Git.Dir(), t.Name+".git"), "git update-ref refs/heads/main "+revert)
			Eventually(level, time.Minute, 300*time.Millisecond).WithArguments(ctx, t).Should(Equal("debug"))
			Expect(head(ctx, t)).To(Equal(revert))
		}

		By("a force push back to the applied commit, after an edit that has needed no run")
		losesEditToForcePush("error")
	})

	It("is fetched by Flux as soon as the host announces it", Label("soak"), storyBound, func(ctx SpecContext) {
		Expect(world.StopGitmirror(true)).To(Succeed())
		DeferCleanup(func(ctx SpecContext) {
			Expect(world.StopGitmirror(true)).To(Succeed())
			runGitmirror(ctx)
		}, NodeTimeout(time.Minute))
		receiver, err := world.StartGitmirrorWithNotices(ctx, quick...)
		Expect(err).NotTo(HaveOccurred())
		t := settledTeam(ctx, scene.Options{Name: "announced"})
		Expect(t.TakeNotices(ctx)).To(Succeed())
		lastFetch := func() string {
			return fieldOf(ctx, cluster.FluxNamespace, "gitrepository/"+t.Name, "{.status.lastHandledReconcileAt}")
		}
		before := lastFetch()

		By("the branch has not moved, so only the webhook can cause the fetch")
		Eventually(func(g Gomega) {
			g.Expect(t.Webhook(receiver).Send(ctx)).To(Succeed())
			g.Expect(lastFetch()).NotTo(Equal(before))
		}, time.Minute, time.Second).Should(Succeed())
		Expect(fieldOf(ctx, t.Name, "fluxtrigger/web", "{.status.noticedAt}")).NotTo(BeEmpty())
	})
})
