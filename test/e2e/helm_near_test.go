package e2e

import (
	"context"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/test/cluster"
	"github.com/holdfast-gitops/holdfast/test/scene"
)

// autoscaledChart is the chart of package scene with an autoscaler, whose minimum is replicaCount, and a worker with the same image.
func autoscaledChart(prefix string) map[string]string {
	files := scene.Chart(prefix)
	files[prefix+"templates/more.yaml"] = `apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
metadata: {name: web}
spec:
  scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: web}
  minReplicas: {{ .Values.replicaCount }}
  maxReplicas: 9
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: worker}
spec:
  selector: {matchLabels: {app: worker}}
  template:
    metadata: {labels: {app: worker}}
    spec:
      containers: [{name: web, image: "{{ .Values.image.repository }}:{{ .Values.image.tag }}"}]
`
	return files
}

// carol has only the rights of the groups that a request gives her.
const carol = "carol@example.org"

// scalerRights let the group scalers scale and ask for an undo, and the group tuners patch autoscalers.
const scalerRights = `---
{apiVersion: rbac.authorization.k8s.io/v1, kind: Role, metadata: {name: scalers, namespace: NS}, rules: [
  {apiGroups: [apps], resources: [deployments], verbs: [get]}, {apiGroups: [apps], resources: [deployments/scale], verbs: [get, patch, update]},
  {apiGroups: [holdfast.dev], resources: ["*"], verbs: [get, list, watch]}, {apiGroups: [holdfast.dev], resources: [commitrequests], verbs: [create, delete]}]}
---
{apiVersion: rbac.authorization.k8s.io/v1, kind: Role, metadata: {name: tuners, namespace: NS}, rules: [
  {apiGroups: [autoscaling], resources: [horizontalpodautoscalers], verbs: [patch]}]}
---
{apiVersion: rbac.authorization.k8s.io/v1, kind: RoleBinding, metadata: {name: scalers, namespace: NS},
  roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: scalers}, subjects: [{kind: Group, name: scalers}]}
---
{apiVersion: rbac.authorization.k8s.io/v1, kind: RoleBinding, metadata: {name: tuners, namespace: NS},
  roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: tuners}, subjects: [{kind: Group, name: tuners}]}
`

// scaleWithMinimum scales a Deployment whose autoscaler follows, pushes to a file with its values, and takes the scale back.
func scaleWithMinimum(ctx context.Context, t *scene.Team, valuesFile string) {
	GinkgoHelper()
	const (
		minimum = "{.spec.minReplicas}"
		scaler  = "horizontalpodautoscalers/web"
	)
	Expect(world.Apply(ctx, strings.ReplaceAll(scalerRights, "NS", t.Name))).To(Succeed())
	// This world's autoscaler looks every second, so it would often come between a run's writes of the Deployment and of its minimum.
	Expect(world.RestartWith(ctx, cluster.ControllerManager, "--horizontal-pod-autoscaler-sync-period=1m")).To(Succeed())
	DeferCleanup(func(ctx SpecContext) { Expect(world.RestartWith(ctx, cluster.ControllerManager)).To(Succeed()) }, NodeTimeout(time.Minute))
	asScaler := []string{"-n", t.Name, "--as=" + carol, "--as-group=scalers"}
	before := head(ctx, t)

	By("a user who has the rights by two groups")
	kubectl(ctx, cluster.Admin, append(asScaler, "--as-group=tuners", "scale", "deployment/web", "--replicas=3")...)
	commit, err := t.AwaitCommit(ctx, before, carol)
	Expect(err).NotTo(HaveOccurred())
	Expect(changedLines(ctx, t, commit.Hash)[1:]).To(HaveExactElements("-replicaCount: 1 # enough for the night", "+replicaCount: 3 # enough for the night"))
	Expect(commit.Message).To(ContainSubstring("the values also change spec.minReplicas of HorizontalPodAutoscaler web"))
	awaitExactly(ctx, t, scaler, minimum, "3")

	By("a later push")
	text := filesAtTip(ctx, t)[valuesFile]
	indent := text[strings.LastIndex(text[:strings.Index(text, "replicaCount")], "\n")+1 : strings.Index(text, "replicaCount")]
	push(ctx, t, "Log more", map[string]string{valuesFile: text + "\n" + indent + "logLevel: debug\n"})
	awaitExactly(ctx, t, "configmap/web", `{.data.shop\.ini}`, "[log]\nlevel = debug\n")
	Expect(fieldOf(ctx, t.Name, "deployment/web", "{.spec.replicas}")).To(Equal("3"))
	Expect(fieldOf(ctx, t.Name, scaler, minimum)).To(Equal("3"))

	By("an undo needs the same rights")
	denied := holdfast(ctx, cluster.Admin, append([]string{"undo", "--yes", "deployment/web"}, asScaler...)...)
	Expect(denied.errs).To(ContainSubstring("may not patch autoscaling/HorizontalPodAutoscaler"))
	Expect(holdfast(ctx, cluster.Alice, "undo", "--dry-run", "-n", t.Name, "deployment/web").out).To(ContainSubstring("update autoscaling/HorizontalPodAutoscaler"))
	takenBack(ctx, t, cluster.Alice, "deployment/web")
	awaitExactly(ctx, t, scaler, minimum, "1")
	awaitExactly(ctx, t, "deployment/web", "{.spec.replicas}", "1")
	Expect(filesAtTip(ctx, t)[valuesFile]).To(And(ContainSubstring("replicaCount: 1 #"), ContainSubstring("logLevel: debug")))

	By("a user who may only scale")
	before = head(ctx, t)
	kubectl(ctx, cluster.Admin, append(asScaler, "scale", "deployment/web", "--replicas=5")...)
	Eventually(ctx, fieldOf).WithArguments(t.Name, "gittarget/web", "{.status.refused[*].reason}").WithTimeout(time.Minute).
		Should(ContainSubstring("%s may not patch autoscaling/HorizontalPodAutoscaler %s/web", carol, t.Name))
	Expect(head(ctx, t)).To(Equal(before))
	Expect(fieldOf(ctx, t.Name, scaler, minimum)).To(Equal("1"))
}

var _ = Describe("A value with side effects", Label("helm", "near", "alone"), func() {
	autoscaledRelease := func(ctx context.Context, name string) *scene.Team {
		files := map[string]string{"apps/charts.yaml": scene.HelmRepository(servedChart(autoscaledChart("")).URL), releaseFile: scene.Release(scene.FromHelmRepository + scene.Values)}
		t := heldWithoutRun(ctx, scene.Options{Name: name, Files: files, Helm: true})
		Expect(t.AwaitInstalled(ctx)).To(Succeed())
		seen(ctx, t)
		return t
	}

	Context("in a HelmRelease", func() {
		BeforeEach(runHelmController, NodeTimeout(30*time.Minute)) // a cold build is most of it

		It("is written if the autoscaler's minimum follows, and the author may change that", releaseBound, func(ctx SpecContext) {
			scaleWithMinimum(ctx, autoscaledRelease(ctx, "near-flux"), releaseFile)
		})

		It("is written if one command has changed both Deployments, and its undo takes back both", Label("soak"), releaseBound, func(ctx SpecContext) {
			t := autoscaledRelease(ctx, "near-both")
			files := filesAtTip(ctx, t)
			commit := committedBadEdit(ctx, t, "set image deployment/web deployment/worker web=registry.example/web:2.0")
			Expect(changedLines(ctx, t, commit)[1:]).To(HaveExactElements("+image:", `+tag: "2.0"`))
			Expect(fieldOf(ctx, t.Name, "gittarget/web", "{.status.refused}")).To(BeEmpty())

			takenBack(ctx, t, cluster.Alice, "deployment/web")
			for _, name := range []string{"deployment/web", "deployment/worker"} {
				awaitExactly(ctx, t, name, firstContainer+".image}", "registry.example/web:1.0")
			}
			Expect(filesAtTip(ctx, t)).To(Equal(files))
		})
	})

	Context("in an Application", Label("argocd", "soak"), func() {
		BeforeEach(func(ctx SpecContext) { runArgoCD(ctx) }, NodeTimeout(30*time.Minute))

		It("is written if the autoscaler's minimum follows, and the author may change that", releaseBound, func(ctx SpecContext) {
			files := autoscaledChart("charts/shop/")
			files[ownValues] = nightValues + "podAnnotations: {}\n"
			t, _ := chartedTeam(ctx, scene.Options{Name: "near-argocd", Files: files, Sources: fmt.Sprintf(chartBesideApps, "")})
			scaleWithMinimum(ctx, t, ownValues)
		})

		It("is reviewed with the author's groups after a kill, if the edit had to wait for its chart", releaseBound, func(ctx SpecContext) {
			restartGitmirrorWith(ctx, pullingFlags)
			DeferCleanup(func(ctx SpecContext) { restartGitmirrorWith(ctx, quick) }, NodeTimeout(time.Minute))
			var down atomic.Bool
			charts := servedChart(autoscaledChart(""))
			repository := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
				if down.Load() {
					w.WriteHeader(http.StatusServiceUnavailable)
					return
				}
				charts.Config.Handler.ServeHTTP(w, r)
			}))
			DeferCleanup(repository.Close)
			t, _ := chartedTeam(ctx, scene.Options{Name: "near-killed", Sources: "source: {GIT, path: apps, helm: {releaseName: web}}", Files: map[string]string{
				"apps/Chart.yaml": fmt.Sprintf("{apiVersion: v2, name: web, version: 0.0.0, dependencies: [{name: shop, version: 1.0.0, repository: %q}]}\n", repository.URL),
				ownValues:         "shop:\n  " + nightValues,
			}})
			Expect(world.Apply(ctx, strings.ReplaceAll(scalerRights, "NS", t.Name))).To(Succeed())
			before := head(ctx, t)
			down.Store(true)
			restartGitmirrorWith(ctx, pullingFlags) // it forgets the chart
			// StreamsRunning can still be from before the restart. Only the new gitmirror can miss the chart.
			awaitExactly(ctx, t, "gittarget/web", uneditableCauses, "ChartUnavailable")
			kubectl(ctx, cluster.Admin, "-n", t.Name, "--as="+carol, "--as-group=scalers", "--as-group=tuners", "scale", "deployment/web", "--replicas=3")
			Expect(t.AwaitEvent(ctx, v1alpha1.ReasonChartUnavailable, "web")).To(ContainSubstring("waits"))

			Expect(world.StopGitmirror(false)).To(Succeed())
			down.Store(false)
			Expect(world.StartGitmirror(ctx, pullingFlags...)).To(Succeed())
			Expect(t.AwaitCommit(ctx, before, carol)).Error().NotTo(HaveOccurred())
			awaitExactly(ctx, t, "horizontalpodautoscalers/web", "{.spec.minReplicas}", "3")
		})
	})
})
