package e2e

import (
	"context"
	"fmt"
	"strings"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"

	"github.com/holdfast-gitops/holdfast/internal/keep"
	"github.com/holdfast-gitops/holdfast/test/cluster"
	"github.com/holdfast-gitops/holdfast/test/cluster/gitserver"
	"github.com/holdfast-gitops/holdfast/test/scene"
)

// sharedValuesMap is a format for a ConfigMap with values that several releases read. helm-controller watches it.
const sharedValuesMap = `apiVersion: v1
kind: ConfigMap
metadata: {name: common, labels: {reconcile.fluxcd.io/watch: Enabled}}
data:
  values.yaml: |
    %s
`

// awaitKept waits until the holder has labelled the objects, and a JSONPath into the trigger's status.kept gives so many words.
func (s staySite) awaitKept(ctx context.Context, path string, count int) {
	GinkgoHelper()
	kind := "fluxtrigger"
	if s.ArgoCD {
		kind = "argocdtrigger"
	}
	Expect(s.Await(ctx, "the kept fields have "+path, func(ctx context.Context) (bool, string, error) {
		trigger, err := s.AnyTrigger(ctx)
		words := strings.Fields(fieldOf(ctx, s.Name, kind+"/web", "{.status.kept.objects[*]."+path+"}"))
		return len(words) == count && keep.Settled(trigger), fmt.Sprintf("%+v", trigger.Reported().Kept), err
	})).To(Succeed())
}

// yieldsWhileWaiting lets Alice request more memory and scale, while the Git host refuses pushes. Bob then pushes a limit below her
// request, by replacing a text in a file.
func (s staySite) yieldsWhileWaiting(ctx context.Context, file, from, withLimit string) {
	GinkgoHelper()
	const state = "{.spec.replicas} {..limits.memory}/{..requests.memory}"
	Expect(world.Git.SetHook(s.Name, gitserver.RefusePushes("the branch is frozen"))).To(Succeed())
	DeferCleanup(world.Git.SetHook, s.Name, "")
	badEdit(ctx, s.Team, "set resources deployment/web --requests=memory=512Mi")
	badEdit(ctx, s.Team, "scale deployment/web --replicas=3")
	s.awaitKept(ctx, "digests[*].key", 2)
	s.pushText(ctx, file, from, withLimit)
	awaitExactly(ctx, s.Team, "deployment/web", state, "3 256Mi/")

	By("Git gets only her scale")
	before := head(ctx, s.Team)
	Expect(world.Git.SetHook(s.Name, "")).To(Succeed())
	Eventually(ctx, history).WithArguments(s.Team, before+"..main").WithTimeout(healBound).Should(MatchRegexp(`replica\w+: 3`))
	Expect(history(ctx, s.Team, "main")).NotTo(ContainSubstring("512Mi"), eventLines(ctx, s.Team))
	awaitEventLine(ctx, s.Team, "EditOvertaken: .*resources.*Git does not get the edit")

	By("the next push is applied")
	s.pushText(ctx, file, "256Mi", "300Mi")
	awaitExactly(ctx, s.Team, "deployment/web", state, "3 300Mi/")
}

var _ = Describe("A kept field", Label("helm", "yielding", "soak"), func() {
	BeforeEach(runHelmController, NodeTimeout(30*time.Minute)) // a cold build is most of it

	underBothAppliers("that stays yields to a revert of its value, although no run has had that", "yield-revert", nil, func(ctx context.Context, o scene.Options) {
		s := newStaySite(ctx, o, false)
		chart := chartWithProbe("", 1) // no search finds the value that gives this timeout
		chart[chartDeployment] = strings.Replace(chart[chartDeployment], "timeoutSeconds: 1", "timeoutSeconds: {{ len .Values.image.tag }}", 1)
		s.newChart(ctx, "1.1.0", chart)
		s.awaitFix(ctx, "1.0", 3)
		s.stays(ctx, fmt.Sprintf(timeoutFix, 5), "timeoutSeconds")

		Expect(holdfast(ctx, cluster.Admin, "suspend", s.Name+"/web").code).To(BeZero())
		s.release(ctx, "1.0", "1.0.1")
		s.release(ctx, "1.0.1", "1.0")
		Expect(holdfast(ctx, cluster.Admin, "resume", s.Name+"/web").code).To(BeZero())
		awaitEventLine(ctx, s.Team, "StayEnded: .*a later commit has changed that again")
		s.awaitFix(ctx, "1.0", 3)
		awaitExactly(ctx, s.Team, "deployment/web", keptLabelPath, "")
	})

	It("that stays on top of a fix from before the hold outlasts a release", Label("flux"), stayBound, func(ctx SpecContext) {
		o := scene.Options{Name: "yield-older", NoHold: true}
		s := staySiteOf(ctx, &o, false)
		s.Team = team(ctx, o)
		Expect(s.AwaitInstalled(ctx)).To(Succeed())
		s.awaitFix(ctx, "1.0", 1)
		badEdit(ctx, s.Team, fmt.Sprintf(timeoutFix, 5))
		awaitNextSecond()
		Expect(s.Furnish(ctx)).To(Succeed())
		s.awaitReleased(ctx)
		s.awaitFix(ctx, "1.0", 5)

		s.stays(ctx, fmt.Sprintf(timeoutFix, 10), "timeoutSeconds")
		s.awaitKept(ctx, "staying[*].fields[*].inGit[*]", 1)
		s.release(ctx, "1.0", "2.0")
		s.awaitFix(ctx, "2.0", 10)
	})

	It("that stays outlasts the remediation of the upgrade during which it was made", Label("flux"), stayBound, func(ctx SpecContext) {
		o := scene.Options{Name: "yield-remedy"}
		s := staySiteOf(ctx, &o, false)
		const failing = "upgrade: {timeout: 25s, remediation: {remediateLastFailure: true}}\n  rollback: {disableWait: true}"
		o.Files[releaseFile] = strings.Replace(o.Files[releaseFile], "upgrade: {disableWait: true}", failing, 1)
		s.Team = team(ctx, o)
		s.awaitReleased(ctx)
		s.newChart(ctx, "1.1.0", chartWithProbe("", 3))
		awaitExactly(ctx, s.Team, "deployment/web", fixState, "registry.example/web:1.0 3")

		s.stays(ctx, fmt.Sprintf(timeoutFix, 5), "timeoutSeconds")
		const remediated = `{.status.conditions[?(@.type=="Remediated")].reason}`
		Expect(fieldOf(ctx, s.Name, "helmreleases/web", remediated)).To(BeEmpty())
		Eventually(ctx, fieldOf).WithArguments(s.Name, "helmreleases/web", remediated).WithTimeout(healBound).Should(Equal("RollbackSucceeded"))
		Expect(s.field(ctx, fixState)).To(Equal("registry.example/web:1.0 5"))
	})

	underBothAppliers("in review yields to a push that is valid only without it", "yield-invalid", Label("review"), func(ctx context.Context, o scene.Options) {
		s := staySiteOf(ctx, &o, false)
		o.RefusedEditsStay = 0
		t := newReviewTeam(ctx, o)
		s.Team = t.Team
		t.hold(ctx)
		s.awaitReleased(ctx)
		t.edit(ctx, cluster.Alice, "scale deployment/web --replicas=3")
		t.edit(ctx, cluster.Alice, "set env deployment/web POOL=5")
		s.awaitKept(ctx, "digests[*].key", 2)

		const fitsRelease = "object.spec.replicas < 3 || object.spec.template.spec.containers[0].image.endsWith(':1.0')"
		banEdit(ctx, Default, world, s.Name, "!('probe' in object.metadata.annotations) && ("+fitsRelease+")") // banEdit waits until its probe is denied
		s.release(ctx, "1.0", "2.0")
		awaitExactly(ctx, s.Team, "deployment/web", `{.spec.replicas} {..containers[0].image} {..env[?(@.name=="POOL")].value}`, "1 registry.example/web:2.0 5")
		awaitEventLine(ctx, s.Team, "EditOvertaken: .*replicas.*which is in review")
	})

	It("that waits is not committed after a push that is valid only without it", Label("flux"), stayBound, func(ctx SpecContext) {
		var s staySite
		s.Team = team(ctx, scene.Options{Name: "yield-waiting"})
		s.awaitMirrored(ctx)
		s.yieldsWhileWaiting(ctx, "apps/web.yaml", "          env:", "          resources: {limits: {memory: 256Mi}}\n          env:")
	})

	underBothAppliers("that waits is not committed after Helm values that are valid only without it", "yield-values", nil, func(ctx context.Context, o scene.Options) {
		file, indent := releaseFile, "    "
		if o.ArgoCD {
			file, indent = ownValues, ""
		}
		newStaySite(ctx, o, false).yieldsWhileWaiting(ctx, file, "image: {", "resources: {limits: {memory: 256Mi}}\n"+indent+"image: {")
	})

	underBothAppliers("in review yields to a third value from shared values", "yield-review", Label("review"), func(ctx context.Context, o scene.Options) {
		const common, state = "replicaCount: 1", "{.spec.replicas} {..containers[0].image}"
		s, file, own := staySiteOf(ctx, &o, false), "apps/common.yaml", releaseFile
		o.RefusedEditsStay = 0
		if o.ArgoCD {
			file, own = "common.yaml", ownValues
			o.Files[file], o.Sources = common+"\n", strings.Replace(o.Sources, "valueFiles: [", "valueFiles: [../../common.yaml, ", 1)
		} else {
			o.Files[file] = fmt.Sprintf(sharedValuesMap, common)
			o.Files[own] = strings.Replace(o.Files[own], "  values:\n", "  valuesFrom: [{kind: ConfigMap, name: common}]\n  values:\n", 1)
			o.Files["apps/other.yaml"] = strings.Replace(o.Files[own], "name: web", "name: other", 1)
		}
		t := newReviewTeam(ctx, o)
		s.Team = t.Team
		t.hold(ctx)
		s.awaitReleased(ctx)
		t.edit(ctx, cluster.Alice, "scale deployment/web --replicas=3")
		t.edit(ctx, cluster.Alice, "set image deployment/web web=registry.example/web:0.9")
		s.awaitKept(ctx, "digests[*].key", 2)

		By("a push to other values leaves both edits")
		s.pushText(ctx, file, common, "{logLevel: debug, "+common+"}")
		Eventually(ctx, fieldOf).WithArguments(s.Name, "configmap/web", "{.data}").WithTimeout(healBound).Should(ContainSubstring("debug"))
		awaitExactly(ctx, s.Team, "deployment/web", state, "3 registry.example/web:0.9")

		By("a third value wins in its own field, and so does its revert")
		s.pushText(ctx, file, common, "replicaCount: 5")
		awaitExactly(ctx, s.Team, "deployment/web", state, "5 registry.example/web:0.9")
		awaitEventLine(ctx, s.Team, "EditOvertaken: .*replicas.*which is in review")
		awaitEventLine(ctx, s.Team, "ChangeHidden: .*After its merge")
		s.awaitKept(ctx, "digests[*].key", 1)
		s.pushText(ctx, file, "replicaCount: 5", common)
		awaitExactly(ctx, s.Team, "deployment/web", state, "1 registry.example/web:0.9")

		By("a new repository does not wait for the tag in review")
		s.pushText(ctx, own, "image: {", "image: {repository: mirror.example/web, ")
		awaitExactly(ctx, s.Team, "deployment/web", state, "1 mirror.example/web:1.0")
	})
})
