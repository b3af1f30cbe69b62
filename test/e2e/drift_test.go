package e2e

import (
	"context"
	"fmt"
	"strconv"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	appsv1 "k8s.io/api/apps/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/test/cluster"
	"github.com/holdfast-gitops/holdfast/test/scene"
)

const (
	driftInterval = 2 * time.Second

	// driftSlack is what a busy machine may add to a bound. With two intervals, it ends before the run at the tenth could hide a fault.
	driftSlack = 10 * time.Second

	readyOfApp   = `{.status.conditions[?(@.type=="Ready")].status}`
	healthyOfApp = `{.status.conditions[?(@.type=="Healthy")].status}`
)

// driftFiles has a Deployment, a ConfigMap, a Secret, a Service, and an object that is cluster-scoped.
func driftFiles(name string) map[string]string {
	files := scene.Web(name)
	files["apps/more.yaml"] = fmt.Sprintf(`apiVersion: v1
kind: Secret
metadata: {name: login, namespace: %[1]s}
data: {user: c2hvcA==}
---
apiVersion: v1
kind: Service
metadata: {name: web, namespace: %[1]s, labels: {tier: front}}
spec: {clusterIP: None, selector: {app: web}}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: {name: %[1]s}
`, name)
	return files
}

func (w twins) each(do func(*scene.Team)) {
	do(w.alone)
	do(w.held)
}

func patchApp(ctx context.Context, t *scene.Team, patch string) {
	GinkgoHelper()
	patched(ctx, t.FluxName().Namespace, "kustomization", t.Name, patch)
}

// lastCorrection returns the team's newest operation if that has corrected drift, and no other is due. Otherwise it returns nil.
func lastCorrection(ctx context.Context, t *scene.Team) *v1alpha1.Operation {
	GinkgoHelper()
	st := trigger(ctx, t).Status
	if op := st.Operation; op != nil && op.Reason == v1alpha1.ApplyDrift && op.Phase == v1alpha1.OperationSucceeded && st.Due == "" {
		return op
	}
	return nil
}

// awaitNoRunFor waits until the held team has had no run for that long, and returns its last one. It calls meanwhile at each look.
func (w twins) awaitNoRunFor(ctx context.Context, quiet time.Duration, meanwhile func()) (last *v1alpha1.Operation) {
	GinkgoHelper()
	Eventually(func(g Gomega) {
		meanwhile()
		last = lastCorrection(ctx, w.held)
		g.Expect(last).NotTo(BeNil())
		g.Expect(time.Since(last.FinishedAt.Time)).To(BeNumerically(">", quiet))
	}, time.Minute, 250*time.Millisecond).Should(Succeed())
	return last
}

// awaitSkip waits until the holder has left a run out. Only a check can then notice the next change in time.
func (w twins) awaitSkip(ctx context.Context) {
	GinkgoHelper()
	w.awaitNoRunFor(ctx, 2*driftInterval, func() {})
}

// endAlike waits for a number of intervals until a field has one value in both teams.
func (w twins) endAlike(ctx context.Context, intervals int, object func(*scene.Team) (namespace, name string), path, want string) {
	GinkgoHelper()
	Eventually(func(g Gomega) {
		w.each(func(t *scene.Team) {
			namespace, name := object(t)
			g.Expect(fieldOf(ctx, namespace, name, path)).To(Equal(want), "%s of %s", name, t.Name)
		})
	}, time.Duration(intervals)*driftInterval+driftSlack, 200*time.Millisecond).Should(Succeed())
}

func objectOfTeam(name string) func(*scene.Team) (string, string) {
	return func(t *scene.Team) (string, string) { return t.Name, name }
}

func appOfTeam(t *scene.Team) (namespace, name string) {
	return t.FluxName().Namespace, "kustomization/" + t.Name
}

var _ = Describe("A held Kustomization that runs only if something has changed", Label("twin", "drift"), func() {
	// Serial: each bound ends before the tenth interval. Beside other stories, a single run can take longer than that.
	It("ends each kind of drift as its twin does", Serial, SpecTimeout(5*time.Minute), func(ctx SpecContext) {
		dependency := team(ctx, scene.Options{Name: "drift-base", NoHold: true})
		playing, stopPods := context.WithCancel(ctx)
		defer stopPods()
		create := func(name string) *scene.Team {
			Expect(scene.PlayPods(playing, world, name)).To(Succeed())
			t := team(ctx, scene.Options{Name: name, Files: driftFiles(name), NoHold: true, Wait: true, Editors: &v1alpha1.Editors{}})
			patchApp(ctx, t, fmt.Sprintf("spec: {interval: %s, dependsOn: [{name: %s}]}", driftInterval, dependency.Name))
			return t
		}
		w := twins{held: create("drift-held"), alone: create("drift-alone")}
		holdTwin(ctx, w.held)
		patched(ctx, w.held.Name, "gittarget", "web", "spec: {temporaryEdits: true}")
		change := func(user string, args ...string) {
			w.each(func(t *scene.Team) { kubectl(ctx, user, append([]string{"-n", t.Name}, args...)...) })
		}

		By("while the holder may not read one object, each interval has a run")
		runs := map[string]bool{}
		Eventually(func() map[string]bool {
			if op := trigger(ctx, w.held).Status.Operation; op != nil && op.Reason == v1alpha1.ApplyDrift {
				runs[op.Token] = true
			}
			return runs
		}, 4*driftInterval+driftSlack).Should(HaveLen(3))
		kubectl(ctx, cluster.Admin, "create", "clusterrole", "drift-reader", "--verb=get", "--resource=clusterroles", "--resource-name="+w.held.Name)
		kubectl(ctx, cluster.Admin, "create", "clusterrolebinding", "drift-reader", "--clusterrole=drift-reader", "--user="+cluster.HolderUser)

		By("a status that changes all the time starts no run, and the tenth interval does")
		writes := 0
		last := w.awaitNoRunFor(ctx, 8*driftInterval, func() {
			writes++
			web := &appsv1.Deployment{ObjectMeta: metav1.ObjectMeta{Namespace: w.held.Name, Name: "web"}}
			patch := client.RawPatch(client.Merge.Type(), []byte(`{"status":{"collisionCount":`+strconv.Itoa(writes)+`}}`))
			Expect(w.held.Client.Status().Patch(ctx, web, patch)).To(Succeed())
		})
		Eventually(lastCorrection, 2*driftInterval+driftSlack).WithArguments(ctx, w.held).
			Should(And(Not(BeNil()), HaveField("RequestedAt.Time", BeTemporally(">=", last.FinishedAt.Add(10*driftInterval)))))

		By("a patched Secret")
		w.awaitSkip(ctx)
		change(cluster.Deployer, "patch", "secret/login", "--type=merge", "-p", "stringData: {user: other}")
		w.endAlike(ctx, 2, objectOfTeam("secret/login"), "{.data.user}", "c2hvcA==")

		By("a removed label")
		w.awaitSkip(ctx)
		change(cluster.Deployer, "label", "service/web", "tier-")
		w.endAlike(ctx, 2, objectOfTeam("service/web"), "{.metadata.labels.tier}", "front")

		By("a deleted object that is cluster-scoped")
		w.awaitSkip(ctx)
		kubectl(ctx, cluster.Admin, "delete", "clusterrole", w.held.Name, w.alone.Name)
		w.endAlike(ctx, 2, func(t *scene.Team) (string, string) { return "", "clusterrole/" + t.Name }, "{.kind}", "ClusterRole")

		By("a scale to 0, which is a temporary edit")
		w.awaitSkip(ctx)
		change(cluster.Alice, "scale", "deployment/web", "--replicas=0")
		w.endAlike(ctx, 2, objectOfTeam("deployment/web"), "{.spec.replicas}", "1")

		By("a Deployment that turns unhealthy")
		w.awaitSkip(ctx)
		stopPods()
		change(cluster.Admin, "delete", "pods", "--all", "--force")
		w.endAlike(ctx, 2, appOfTeam, readyOfApp+" "+healthyOfApp, "Unknown Unknown")

		By("a change during the health check")
		w.each(func(t *scene.Team) {
			editLevel(ctx, cluster.Deployer, t.Name, "drifted")
			Expect(scene.PlayPods(ctx, world, t.Name)).To(Succeed())
		})
		const pollOfHealth = 3 // intervals, because Flux looks every five seconds
		w.endAlike(ctx, pollOfHealth+2, objectOfTeam("configmap/settings"), "{.data.level}", "info")
		w.endAlike(ctx, 2, appOfTeam, readyOfApp, "True")

		By("a failed dependency")
		w.awaitSkip(ctx)
		patchApp(ctx, dependency, "spec: {path: ./gone}")
		w.endAlike(ctx, 2, appOfTeam, `{.status.conditions[?(@.type=="Ready")].reason}`, "DependencyNotReady")
		patchApp(ctx, dependency, "spec: {path: ./apps}")
		Eventually(fieldOf, time.Minute).WithArguments(ctx, cluster.FluxNamespace, "kustomization/"+w.held.Name, readyOfApp).Should(Equal("True"))
	})

	It("meets a new mutating policy within eleven intervals, as a tenant", Label("soak", "variant"), storyBound, func(ctx SpecContext) {
		create := func(name string) *scene.Team {
			Expect(world.CreateNamespace(ctx, name)).To(Succeed())
			kubectl(ctx, cluster.Admin, "-n", name, "create", "serviceaccount", "applier")
			kubectl(ctx, cluster.Admin, "-n", name, "create", "rolebinding", "tenant", "--clusterrole=edit", "--serviceaccount="+name+":applier")
			t := team(ctx, scene.Options{Name: name, Tenant: "applier", NoHold: true})
			patchApp(ctx, t, fmt.Sprintf("spec: {interval: %s}", driftInterval))
			return t
		}
		w := twins{held: create("mutated-held"), alone: create("mutated-alone")}
		holdTwin(ctx, w.held)
		w.awaitNoRunFor(ctx, 3*driftInterval, func() {})

		w.each(func(t *scene.Team) {
			stop, err := world.StartPolicyEngine(ctx, t.Name, func(d *appsv1.Deployment) { metav1.SetMetaDataLabel(&d.ObjectMeta, "policy", "seen") })
			Expect(err).NotTo(HaveOccurred())
			DeferCleanup(stop, NodeTimeout(time.Minute))
		})
		w.endAlike(ctx, 11, objectOfTeam("deployment/web"), "{.metadata.labels.policy}", "seen")
	})
})
