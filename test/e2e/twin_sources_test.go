package e2e

import (
	"context"
	"fmt"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/test/cluster"
	"github.com/holdfast-gitops/holdfast/test/cluster/chartserver"
	"github.com/holdfast-gitops/holdfast/test/scene"
)

// stampedChart has a ServiceAccount, which no WatchRule names, with the chart's version and one value. more is further templates.
func stampedChart(version, more string) map[string]string {
	return map[string]string{
		"Chart.yaml":         "{apiVersion: v2, name: shop, version: " + version + "}\n",
		"templates/all.yaml": coreObject("ServiceAccount", `stamp, labels: {stamp: "{{ .Chart.Version }}-{{ .Values.color }}"}`, "") + more,
	}
}

// chartSources returns a patch that gives a team's Application a chart, its values in the folder values, and the folder apps.
func chartSources(team string, charts *chartserver.Server, version string) string {
	return fmt.Sprintf(`{"spec":{"source":null,"sources":[
{"repoURL":%q,"chart":"shop","targetRevision":%q,"helm":{"valueFiles":["$git/values/shop.yaml"]}},
{"repoURL":%[3]q,"targetRevision":"main","ref":"git"},
{"repoURL":%[3]q,"targetRevision":"main","path":"apps"}]}}`, charts.URL, version, world.Git.URL(team))
}

// awaitStamp waits until the team has that version and value of stampedChart, and nothing runs or is due.
func awaitStamp(ctx context.Context, t *scene.Team, stamp string) {
	GinkgoHelper()
	Eventually(func(g Gomega) {
		g.Expect(world.Field(ctx, t.Name, "serviceaccount/stamp", "{..labels.stamp}")).To(Equal(stamp))
		g.Expect(application{t.Name}.field(ctx, "{.status.sync.status}{.operation}")).To(Equal("Synced"))
		if trigger, err := t.AnyTrigger(ctx); err == nil {
			g.Expect(trigger.Reported().Operation.InFlight() || trigger.Reported().Due != "").To(BeFalse(), scene.Say(trigger))
		}
	}, time.Minute, 200*time.Millisecond).Should(Succeed(), t.Name)
}

var _ = Describe("An Application with several sources", Label("argocd", "helm"), func() {
	BeforeEach(runArgoCD, NodeTimeout(30*time.Minute)) // a cold build is most of it

	It("takes values and chart versions like its twin", Label("twin", "soak"), storyBound, func(ctx SpecContext) {
		charts := servedChart(stampedChart("1.0.0", ""))
		// A version comes from the Application's manifest, so it has a field manager that is no person's tool.
		setVersion := func(a application, version string) {
			kubectl(ctx, cluster.Admin, "-n", cluster.ArgoCDNamespace, "patch", "application", a.name, "--field-manager=pipeline",
				"--type=merge", "-p", chartSources(a.name, charts, version))
		}
		twin := func(name string) *scene.Team {
			files := map[string]string{"apps/settings.yaml": scene.Settings(name, "info"), "values/shop.yaml": "color: red\n"}
			t := team(ctx, scene.Options{Name: name, ArgoCD: true, NoHold: true, Files: files})
			setVersion(application{name}, "1.0.0")
			awaitStamp(ctx, t, "1.0.0-red")
			return t
		}
		w := twins{twin("twin-sources-held"), twin("twin-sources-alone")}
		holdTwin(ctx, w.held)
		patched(ctx, w.held.Name, "argocdtrigger", "web", `{"spec":{"driftCorrection":"Enabled"}}`)
		both := func(what, stamp string, do func(application)) {
			GinkgoHelper()
			By(what)
			held, alone := application{w.held.Name}, application{w.alone.Name}
			do(held)
			do(alone)
			awaitStamp(ctx, w.alone, stamp)
			awaitStamp(ctx, w.held, stamp)
			const fullSyncs = "{.status.history[1:].revisions[0]}"
			Expect(held.field(ctx, fullSyncs)).To(Equal(alone.field(ctx, fullSyncs)))
		}
		publish := func(version string) { Expect(charts.Publish(version, stampedChart(version, ""))).To(Succeed()) }

		w.push(ctx, withFile("values/shop.yaml", "color: blue\n"))
		both("a push to the values", "1.0.0-blue", func(application) {})
		both("drift", "1.0.0-blue", func(a application) {
			kubectl(ctx, cluster.Admin, "-n", a.name, "label", "--overwrite", "serviceaccount/stamp", "stamp=drift")
		})
		publish("1.1.0")
		both("a new pinned version", "1.1.0-blue", func(a application) { setVersion(a, "1.1.0") })
		both("a range with the same version", "1.1.0-blue", func(a application) {
			setVersion(a, "1.x")
			a.refresh(ctx)
		})
		publish("1.2.0")
		both("the range moves", "1.2.0-blue", func(a application) { a.refresh(ctx) })
		publish("1.3.0")
		both("it moves without selfHeal, together with an edit", "1.3.0-blue", func(a application) {
			a.patch(ctx, `{"spec":{"syncPolicy":{"automated":{"selfHeal":false}}}}`)
			kubectl(ctx, cluster.Alice, "-n", a.name, "patch", "configmap/settings", "-p", `{"data":{"level":"debug"}}`)
			a.refresh(ctx)
		})
		Expect(application{w.held.Name}.level(ctx)).To(Equal("debug"))
		Expect(warnings(ctx, w.held.Name)).To(BeEmpty())

		Expect(holdfast(ctx, cluster.Admin, "release", w.held.Name+"/web").code).To(BeZero())
		publish("1.4.0")
		both("it moves after the hand-back", "1.4.0-blue", func(a application) { a.refresh(ctx) })
	})

	It("gets a chart's version only with a plan and an approval for it", Label("gate", "soak"), storyBound, func(ctx SpecContext) {
		charts := servedChart(stampedChart("1.0.0", coreObject("ServiceAccount", "old", "")))
		t := gatedTeam(ctx, "gate-sources", true, map[string]string{"values/shop.yaml": "color: red\n"})
		Expect(t.Gate(ctx, "")).To(Succeed())
		a := application{t.Name}
		a.patch(ctx, "%s", chartSources(t.Name, charts, "1.x"))
		awaitStamp(ctx, t.Team, "1.0.0-red")
		before := t.versions(ctx)
		blocked := func(version string) string {
			GinkgoHelper()
			Expect(charts.Publish(version, stampedChart(version, ""))).To(Succeed())
			a.refresh(ctx)
			plan, err := t.AwaitBlocked(ctx, head(ctx, t.Team), "with chart shop "+version+", safety.prune blocks the Delete of ServiceAccount")
			Expect(err).NotTo(HaveOccurred())
			return plan.Digest
		}
		first, second := blocked("1.1.0"), blocked("1.2.0")
		Expect(holdfast(ctx, cluster.Admin, "approve", t.Name+"/web", "--digest", first).code).NotTo(BeZero())
		Expect(t.versions(ctx)).To(Equal(before))

		Expect(holdfast(ctx, cluster.Admin, "approve", t.Name+"/web", "--digest", second).code).To(BeZero())
		awaitStamp(ctx, t.Team, "1.2.0-red")
		Expect(t.versions(ctx)).NotTo(HaveKey("ServiceAccount/old"))
		Expect(t.AwaitApplied(ctx, head(ctx, t.Team))).To(HaveField("Charts", v1alpha1.ChartVersions{{Name: "shop", Version: "1.2.0"}}))
	})
})
