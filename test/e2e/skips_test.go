package e2e

import (
	"context"
	"fmt"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/test/cluster"
	"github.com/holdfast-gitops/holdfast/test/scene"
)

// countWrites watches a kind in a namespace. The function that it returns counts the writes of each object since then.
func countWrites(ctx context.Context, namespace string, list client.ObjectList) func() map[string]int {
	GinkgoHelper()
	c, err := client.NewWithWatch(world.RESTConfig(cluster.Admin), client.Options{Scheme: admin().Scheme(), Mapper: admin().RESTMapper()})
	Expect(err).NotTo(HaveOccurred())
	Expect(c.List(ctx, list, client.InNamespace(namespace))).To(Succeed())
	events, err := c.Watch(ctx, list, &client.ListOptions{Namespace: namespace, Raw: &metav1.ListOptions{ResourceVersion: list.GetResourceVersion()}})
	Expect(err).NotTo(HaveOccurred())
	DeferCleanup(events.Stop)
	writes := map[string]int{}
	return func() map[string]int {
		for {
			select {
			case event := <-events.ResultChan():
				writes[event.Object.(client.Object).GetName()]++
			case <-time.After(100 * time.Millisecond):
				return writes
			}
		}
	}
}

// behindWithin is longer than a holder waits before it writes that an app is behind.
const behindWithin = 6 * time.Second

const secondApplication = `---
{apiVersion: argoproj.io/v1alpha1, kind: Application, metadata: {name: %[1]s-reports, namespace: %[2]s},
  spec: {project: default, source: {repoURL: %[3]q, targetRevision: main, path: reports},
    destination: {server: "https://kubernetes.default.svc", namespace: %[1]s}, syncPolicy: {automated: {selfHeal: true}}}}
---
{apiVersion: holdfast.dev/v1alpha1, kind: GitTarget, metadata: {name: reports, namespace: %[1]s},
  spec: {gitProviderRef: {name: repo}, branch: main, path: reports, applyTriggerRef: {kind: ArgoCDTrigger, name: reports}}}
---
{apiVersion: holdfast.dev/v1alpha1, kind: ArgoCDTrigger, metadata: {name: reports, namespace: %[1]s},
  spec: {applicationRef: {namespace: %[2]s, name: %[1]s-reports}, quietPeriod: 1s}}`

var _ = Describe("Under Argo CD, a push to one of two Applications", Label("argocd", "onpush"), func() {
	BeforeEach(runArgoCD, NodeTimeout(30*time.Minute)) // a cold build is most of it

	It("is skipped by the other one without a write of its trigger", Label("soak", "variant"), storyBound, func(ctx SpecContext) {
		t := team(ctx, scene.Options{Name: "argo-skips", ArgoCD: true})
		Expect(t.AwaitHeld(ctx)).To(Succeed())
		pushPlan := func(every string) string {
			return push(ctx, t, "Plan", map[string]string{"reports/plan.yaml": "{apiVersion: v1, kind: ConfigMap, metadata: {name: plan}, data: {every: " + every + "}}\n"})
		}
		first := pushPlan("week")
		Expect(world.Apply(ctx, fmt.Sprintf(secondApplication, t.Name, cluster.ArgoCDNamespace, world.Git.URL(t.Name)))).To(Succeed())
		DeferCleanup(func(ctx SpecContext) { kubectl(ctx, cluster.Admin, "-n", t.Name, "delete", "gittarget/reports") }, NodeTimeout(time.Minute))
		awaitExactly(ctx, t, "argocdtrigger/reports", "{.status.atRest.commit} {.status.request.commit}", first+" "+first)
		Expect(t.AwaitNoRun(ctx, first)).To(Succeed())
		writes := countWrites(ctx, t.Name, &v1alpha1.ArgoCDTriggerList{})

		second := pushPlan("day")
		patched(ctx, cluster.ArgoCDNamespace, "application", t.Name, `{"metadata":{"annotations":{"argocd.argoproj.io/refresh":"normal"}}}`)
		awaitExactly(ctx, t, "configmap/plan", "{.data.every}", "day")
		Expect(t.AwaitNoRun(ctx, second)).To(Succeed())
		Eventually(fieldOf, time.Minute).WithArguments(ctx, cluster.ArgoCDNamespace, "application/"+t.Name, "{.status.sync.revision}").Should(Equal(second))
		Consistently(writes, behindWithin, time.Second).ShouldNot(HaveKey("web"))

		By("the next push touches it")
		Expect(t.AwaitApplied(ctx, pushLevel(ctx, t, "debug"))).NotTo(BeNil())
		Expect(level(ctx, t)).To(Equal("debug"))
		Expect(warnings(ctx, t.Name)).To(BeEmpty())
	})
})
