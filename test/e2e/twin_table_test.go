package e2e

import (
	"context"
	"fmt"
	"strings"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/gitmirror/apply"
	"github.com/holdfast-gitops/holdfast/test/cluster"
	"github.com/holdfast-gitops/holdfast/test/scene"
)

// twinFiles has a hook, an object that is replaced instead of changed, and one that no WatchRule names.
func twinFiles(namespace string) map[string]string {
	files := scene.Web(namespace)
	files["apps/kustomization.yaml"] = "resources: [web.yaml, settings.yaml, hook.yaml, once.yaml, ../base]\n"
	files["apps/hook.yaml"] = "{apiVersion: v1, kind: ServiceAccount, metadata: {name: hook, annotations: {argocd.argoproj.io/hook: PreSync}}}\n"
	files["apps/once.yaml"] = replacedSecret("MQ==")
	files["base/kustomization.yaml"] = "resources: [policy.yaml]\n"
	files["base/policy.yaml"] = networkPolicy("Ingress")
	return files
}

func replacedSecret(value string) string {
	return `apiVersion: v1
kind: Secret
metadata:
  name: once
  annotations: {argocd.argoproj.io/sync-options: "Force=true,Replace=true", kustomize.toolkit.fluxcd.io/force: enabled}
immutable: true
data: {level: ` + value + "}\n"
}

func networkPolicy(direction string) string {
	return "{apiVersion: networking.k8s.io/v1, kind: NetworkPolicy, metadata: {name: closed}, spec: {policyTypes: [" + direction + "]}}\n"
}

// witnessed is a team whose hook and replaced object are watched.
type witnessed struct {
	*scene.Team
	hook, once *scene.Witness
}

func watchTwin(ctx context.Context, t *scene.Team) witnessed {
	GinkgoHelper()
	ctx, cancel := context.WithCancel(context.WithoutCancel(ctx))
	DeferCleanup(cancel)
	uids := func(kind, name string) *scene.Witness {
		w, err := t.Witness(ctx, corev1.SchemeGroupVersion.WithKind(kind), name, "metadata", "uid")
		Expect(err).NotTo(HaveOccurred())
		Eventually(w.Count, time.Minute).Should(Equal(1))
		return w
	}
	return witnessed{t, uids("ServiceAccount", "hook"), uids("Secret", "once")}
}

// state returns the live objects, the runs of the hook, and how often the Secret was made.
func (t witnessed) state(ctx context.Context) string {
	objects := liveField(ctx, t.Name, "deployment/web,configmap/settings,secret/once,networkpolicy/closed",
		"{.items[*].kind} {..data.level} {..spec.replicas} {..image} {..policyTypes}")
	return fmt.Sprintf("%s hooks=%d secrets=%d", objects, t.hook.Count(), t.once.Count())
}

// rests checks that the applier has dealt with the tip, and does not run.
func (t witnessed) rests(ctx context.Context, g Gomega) {
	tip := head(ctx, t.Team)
	if trigger, err := t.JoinedTrigger(ctx); err == nil {
		st := trigger.Reported()
		g.Expect(st.Request).To(HaveField("Commit", tip))
		g.Expect(apply.Unanswered(*st) || st.Operation.InFlight()).To(BeFalse(), "the apply has not ended: "+scene.Say(trigger))
		if t.ArgoCD && st.Operation != nil && st.Operation.Retry != nil {
			g.Expect(st.Operation.Retry.After).To(BeNil())
		}
	} else if t.ArgoCD {
		g.Expect(application{t.Name}.field(ctx, "{.status.sync.revision}{.operation}")).To(Equal(tip))
	} else {
		g.Expect(kustomization(ctx, t.Team).Status.LastAttemptedRevision).To(HaveSuffix(tip))
	}
}

// twinRow is one thing that happens to both twins. The rows build on each other.
type twinRow struct {
	what         string
	files        func(namespace string) map[string]string // a push
	flux, argoCD string                                   // a patch of the applier
	do           func(context.Context, *scene.Team)
	onlyFlux     bool
	until        string // a part of the state of the twin alone, when it has dealt with the row
}

func withFile(path, text string) func(string) map[string]string {
	return func(string) map[string]string { return map[string]string{path: text} }
}

func withReplicas(n string) func(string) map[string]string {
	return func(namespace string) map[string]string {
		return map[string]string{"apps/web.yaml": strings.Replace(scene.Web(namespace)["apps/web.yaml"], "replicas: 1", "replicas: "+n, 1)}
	}
}

func setVariable(value string) func(context.Context, *scene.Team) {
	return func(ctx context.Context, t *scene.Team) {
		Expect(world.Apply(ctx, fmt.Sprintf(`
apiVersion: v1
kind: ConfigMap
metadata: {name: twin-values, namespace: %s, labels: {reconcile.fluxcd.io/watch: Enabled}}
data: {LEVEL: %s}`, t.FluxName().Namespace, value))).To(Succeed())
	}
}

// includeBase has the folder base come from another repository.
func includeBase(ctx context.Context, t *scene.Team) {
	team(ctx, scene.Options{Name: t.Name + "-base", NoHold: true, Files: map[string]string{"apps/policy.yaml": networkPolicy("Ingress, Egress")}})
	by(ctx, t, "gitrepository", `{"spec":{"include":[{"repository":{"name":"`+t.Name+`-base"},"fromPath":"apps/policy.yaml","toPath":"base/included.yaml"}]}}`)
}

var twinRows = []twinRow{
	{what: "a push", files: withLevel("debug"), until: "debug"},
	{what: "a push to another folder", files: withFile("README.md", "Read me.\n")},
	{what: "a push of a comment", files: withLevel("debug # for now")},
	{what: "a push to a base", files: withFile("base/policy.yaml", networkPolicy("Egress")), until: "Egress"},
	{what: "a push that replaces an object", files: withFile("apps/once.yaml", replacedSecret("Mg==")), until: "Mg=="},
	{what: "a bad push, with one retry", files: withReplicas("-1")},
	{what: "its correction", files: withReplicas("2"), until: " 2 "},
	{what: "a new image in the spec", until: "web:2.0",
		flux:   `{"spec":{"images":[{"name":"registry.example/web","newTag":"2.0"}]}}`,
		argoCD: `{"spec":{"source":{"kustomize":{"images":["registry.example/web:2.0"]}}}}`},
	{what: "a variable", onlyFlux: true, do: setVariable("warn"), files: withLevel("${LEVEL}"), until: "warn",
		flux: `{"spec":{"postBuild":{"substituteFrom":[{"kind":"ConfigMap","name":"twin-values"}]}}}`},
	{what: "a new value of the variable", onlyFlux: true, do: setVariable("error"), until: "error"},
	{what: "a push that needs an include", onlyFlux: true, files: withFile("base/kustomization.yaml", "resources: [included.yaml]\n")},
	{what: "the include", onlyFlux: true, until: `"Ingress","Egress"`, do: func(ctx context.Context, t *scene.Team) {
		includeBase(ctx, t)
		kubectl(ctx, cluster.Admin, "-n", cluster.FluxNamespace, "wait", "gitrepository/"+t.Name, "--for=jsonpath={.status.includedArtifacts[0].digest}")
		if strings.HasSuffix(t.Name, "alone") { // in place of its interval
			by(ctx, t, "kustomization", stamp)
		}
	}},
	{what: "a spec that changes no object", flux: `{"spec":{"interval":"5s"}}`, argoCD: `{"spec":{"revisionHistoryLimit":20}}`},
	{what: "drift", until: "NetworkPolicy", do: func(ctx context.Context, t *scene.Team) {
		kubectl(ctx, cluster.Alice, "-n", t.Name, "delete", "networkpolicy/closed")
	}},
	{what: "a push that prunes", files: withFile("apps/kustomization.yaml", "resources: [web.yaml, settings.yaml, hook.yaml, once.yaml]\n"),
		flux: `{"spec":{"interval":"1h"}}`, until: "web:2.0  hooks"},
}

// twinTable runs the rows under both holds: on a pair of twins with a stored hold, and on a third team with a local one.
func twinTable(o scene.Options, patch string) {
	var w twins
	var held, prompt, alone witnessed
	BeforeAll(func(ctx SpecContext) {
		o.Hold = v1alpha1.HoldStored
		w = newTwinsOf(ctx, o, twinFiles, patch)
		third := newTwin(ctx, scene.Options{Name: o.Name, ArgoCD: o.ArgoCD, Quiet: 2 * scene.PushDelay}, "-prompt", twinFiles, patch)
		holdTwin(ctx, third)
		held, prompt, alone = watchTwin(ctx, w.held), watchTwin(ctx, third), watchTwin(ctx, w.alone)
	}, NodeTimeout(3*time.Minute))
	for _, row := range twinRows {
		if row.onlyFlux && o.ArgoCD {
			continue
		}
		It(row.what, storyBound, func(ctx SpecContext) {
			for _, t := range []*scene.Team{w.alone, w.held, prompt.Team} {
				if row.do != nil {
					row.do(ctx, t)
				}
				if o.ArgoCD && row.argoCD != "" {
					application{t.Name}.patch(ctx, "%s", row.argoCD)
				} else if !o.ArgoCD && row.flux != "" {
					by(ctx, t, "kustomization", row.flux)
				}
			}
			if row.files != nil {
				push(ctx, prompt.Team, "Change", row.files(prompt.Name))
				w.push(ctx, row.files)
			}
			Eventually(func(g Gomega) {
				alone.rests(ctx, g)
				held.rests(ctx, g)
				prompt.rests(ctx, g)
				want := alone.state(ctx)
				g.Expect(want).To(ContainSubstring(row.until))
				g.Expect(held.state(ctx)).To(Equal(want))
				g.Expect(prompt.state(ctx)).To(Equal(want), "with the settings of adopt")
			}, 2*time.Minute, 300*time.Millisecond).MustPassRepeatedly(3).Should(Succeed())
			GinkgoWriter.Println(alone.state(ctx))
		})
	}
}

var _ = Describe("A held Kustomization agrees with its twin after", Label("twin"), Ordered, func() {
	twinTable(scene.Options{Name: "table-flux"}, `{}`)
})

var _ = Describe("A held Application agrees with its twin after", Label("twin", "argocd"), Ordered, func() {
	BeforeAll(runArgoCD, NodeTimeout(30*time.Minute)) // a cold build is most of it
	retries := 1
	if cluster.HasOldestVersions() { // the own retry of Argo CD 3.1 can end without running the hook
		retries = 0
	}
	twinTable(scene.Options{Name: "table-argo", ArgoCD: true},
		fmt.Sprintf(`{"spec":{"syncPolicy":{"syncOptions":["ApplyOutOfSyncOnly=true"],"retry":{"limit":%d,"backoff":{"duration":"2"}}}}}`, retries))
})

var _ = Describe("The commit of a live edit", Label("argocd"), func() {
	BeforeEach(runArgoCD, NodeTimeout(30*time.Minute))

	It("runs no hook, leaves other objects and ignored fields alone, and can be reverted", Label("alone"), storyBound, func(ctx SpecContext) {
		runDefaultGitmirror(ctx)
		files := twinFiles("argo-partial")
		t := watchTwin(ctx, team(ctx, scene.Options{Name: "argo-partial", ArgoCD: true, NoHold: true, Files: files}))
		a := application{t.Name}
		a.patch(ctx, `{"spec":{"ignoreDifferences":[{"group":"apps","kind":"Deployment","jsonPointers":["/spec/replicas"]}]}}`)
		Expect(t.Furnish(ctx)).To(Succeed())
		Eventually(func(g Gomega) { t.rests(ctx, g) }, time.Minute, 200*time.Millisecond).Should(Succeed())
		kubectl(ctx, cluster.Alice, "-n", t.Name, "scale", "deployment/web", "--replicas=5")
		before, first := t.state(ctx), push(ctx, t.Team, "Explain", map[string]string{"README.md": "Read me.\n"})

		kubectl(ctx, cluster.Alice, "-n", t.Name, "label", "deployment/web", "tier=front")
		c, err := t.AwaitCommit(ctx, first, cluster.Alice)
		Expect(err).NotTo(HaveOccurred())
		Expect(t.AwaitNoRun(ctx, c.Hash)).To(Succeed())
		Expect(t.state(ctx)).To(Equal(before))

		Expect(t.AwaitApplied(ctx, push(ctx, t.Team, "Revert", map[string]string{"apps/web.yaml": files["apps/web.yaml"]}))).NotTo(BeNil())
		Expect(fieldOf(ctx, t.Name, "deployment/web", "{.metadata.labels.tier}")).To(BeEmpty())
	})
})
