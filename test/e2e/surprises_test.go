package e2e

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/test/cluster"
	"github.com/holdfast-gitops/holdfast/test/scene"
)

// awaitWarningOf waits until a dry run of a user's kubectl command gets one warning, which has a text.
func awaitWarningOf(ctx context.Context, t *scene.Team, user, command, text string) {
	GinkgoHelper()
	Eventually(ctx, warningsOf).WithArguments(t, user, command+" --dry-run=server").WithTimeout(time.Minute).WithPolling(500 * time.Millisecond).
		Should(ContainElement(ContainSubstring(text)))
}

// warnsOfSurprisesInKubectl is a story for a world with the admission webhook and a holder.
func warnsOfSurprisesInKubectl(ctx SpecContext) {
	const webFile, overwritten = "apps/web.yaml", v1alpha1.ReasonChangeOverwritten
	t := settledTeam(ctx, scene.Options{Name: "surprises", Editors: &v1alpha1.Editors{}})
	Expect(t.AwaitAdmission(ctx)).To(Succeed())
	olderCopy := filepath.Join(GinkgoT().TempDir(), "web.yaml")
	Expect(os.WriteFile(olderCopy, []byte(strings.Replace(filesAtTip(ctx, t)[webFile], "replicas: 1", "replicas: 2", 1)), 0o600)).To(Succeed())

	By("alice applies a copy from before bob's release")
	pushReplacing(ctx, t, webFile, "web:1.0", "web:2.0")
	release := head(ctx, t)
	Expect(t.EnsureApplied(ctx, release)).NotTo(BeNil())
	const takesBack = "your edit takes back a recent change of this image"
	for _, command := range []string{"apply", "apply --field-manager=x", "apply --server-side --force-conflicts --field-manager=x", "replace --field-manager=x"} {
		awaitWarningOf(ctx, t, cluster.Alice, command+" -f "+olderCopy, takesBack)
	}
	Eventually(ctx, liveField).WithArguments(t.Name, "replicasets", "{..image}").WithTimeout(time.Minute).Should(ContainSubstring("web:2.0"))
	for _, command := range []string{"set image deployment/web web=registry.example/web:1.0", "rollout undo deployment/web", "scale deployment/web --replicas=2"} {
		Expect(warningsOf(ctx, t, cluster.Alice, command+" --dry-run=server")).To(BeEmpty(), command)
	}
	Expect(warningsOf(ctx, t, cluster.Alice, "apply -f "+olderCopy)).To(ContainElement(ContainSubstring(takesBack)))
	tookBack := fmt.Sprintf("takes back a change of commit %.7s by Bob (spec.template.spec.containers[web].image)", release)
	Expect(t.AwaitCommit(ctx, release, cluster.Alice)).To(HaveField("Message", ContainSubstring(tookBack)))
	Expect(t.AwaitEvent(ctx, overwritten, "web")).To(ContainSubstring(tookBack))

	By("alice edits a field whose pushed change waits")
	patched(ctx, t.Name, "fluxtrigger", "web", `{"spec":{"suspend":true}}`)
	waiting := pushed(ctx, t, "debug")
	const setLevel = `patch configmap/settings --field-manager=k9s -p {"data":{"level":"warn"}}`
	awaitWarningOf(ctx, t, cluster.Alice, setLevel, "your edit competes with a change of data.level that waits in Git")
	Expect(warningsOf(ctx, t, cluster.Alice, `patch configmap/settings --dry-run=server -p {"data":{"color":"red"}}`)).To(BeEmpty())
	badEdit(ctx, t, setLevel)
	replaced := fmt.Sprintf("replaces a change of commit %.7s by Bob that was not deployed yet (data.level)", waiting)
	Expect(t.AwaitCommit(ctx, waiting, cluster.Alice)).To(HaveField("Message", ContainSubstring(replaced)))
	Eventually(ctx, liveField).WithArguments(t.Name, "events", fmt.Sprintf("{.items[?(@.reason==%q)].message}", overwritten)).
		WithTimeout(time.Minute).Should(ContainSubstring(replaced))

	By("an agent runs kubectl with a service account that is no editor")
	const byAgent, addEditor = "set env deployment/web DEBUG=1", "--editor team-a/deployer"
	patched(ctx, t.Name, "gittarget", "web", `{"spec":{"refusedEditsStay":"72h"}}`)
	awaitWarningOf(ctx, t, cluster.Deployer, byAgent, addEditor)
	Expect(warningsOf(ctx, t, cluster.Deployer, byAgent+" --field-manager=some-operator --dry-run=server")).To(BeEmpty())
	tip := head(ctx, t)
	Expect(warningsOf(ctx, t, cluster.Deployer, byAgent)).To(ConsistOf(ContainSubstring("Git does not get your edit")))
	answers(ctx, t, cluster.Alice, "why deployment/web", "NotMirrored .* NotAnEditor: .*"+addEditor)
	answers(ctx, t, cluster.Admin, "status", "service account team-a/deployer is no editor, so Git did not get its edits of apps/Deployment surprises/web .*"+addEditor)
	Expect(head(ctx, t)).To(Equal(tip))
}

// warnsOfHelmRollback is a story for a world with the admission webhook, a holder and helm-controller.
func warnsOfHelmRollback(ctx SpecContext) {
	files := scene.Chart("charts/shop/")
	files[releaseFile] = scene.Release(`  chart:
    spec: {chart: ./charts/shop, sourceRef: {kind: GitRepository, name: rolled-back, namespace: flux-system}}
  values:
    image: {tag: "1.0"}
`)
	t := releasedTeam(ctx, scene.Options{Name: "rolled-back", Files: files})
	pushReplacing(ctx, t, releaseFile, `"1.0"`, `"2.0"`)
	release := head(ctx, t)
	Expect(t.EnsureApplied(ctx, release)).NotTo(BeNil())
	awaitExactly(ctx, t, "helmreleases/web", "{.status.history[0].version} {.status.history[0].status}", "2 deployed")
	Expect(t.AwaitAdmission(ctx)).To(Succeed())

	Expect(world.Flux(ctx, cluster.Admin, "-n", t.Name, "suspend", "helmrelease", "web")).Error().NotTo(HaveOccurred())
	said, err := rollBackRelease(ctx, t.Name, "1", "--no-hooks")
	Expect(err).NotTo(HaveOccurred())
	Expect(said).To(ContainSubstring("your rollback counts as an edit, so Holdfast tries to commit the old values of HelmRelease rolled-back/web"))
	Eventually(ctx, filesAtTip).WithArguments(t).WithTimeout(time.Minute).Should(HaveKeyWithValue(releaseFile, ContainSubstring(`"1.0"`)))
	Expect(changedLines(ctx, t, head(ctx, t))).To(HaveExactElements(
		HavePrefix("helm rollback of web: update Deployment rolled-back/web"), `-image: {tag: "2.0"}`, `+image: {tag: "1.0"}`))
	Expect(t.EnsureApplied(ctx, head(ctx, t))).NotTo(BeNil())
	tip := head(ctx, t)
	Expect(world.Flux(ctx, cluster.Admin, "-n", t.Name, "resume", "helmrelease", "web")).Error().NotTo(HaveOccurred())
	Expect(liveField(ctx, t.Name, "deployment/web", "{..image}")).To(Equal("registry.example/web:1.0"))
	Expect(t.AwaitCommit(ctx, tip, "admin@users.holdfast.invalid")).NotTo(BeZero())
	Expect(t.EnsureApplied(ctx, head(ctx, t))).NotTo(BeNil())

	By("an edit of a value whose pushed change waits gets an Event")
	patched(ctx, t.Name, "fluxtrigger", "web", `{"spec":{"suspend":true}}`)
	pushReplacing(ctx, t, releaseFile, `"1.0"`, `"3.0"`)
	Eventually(ctx, liveField).WithArguments(t.Name, "gittarget/web", "{.status.changes[*].commit}").WithTimeout(time.Minute).Should(ContainSubstring(head(ctx, t)))
	badEdit(ctx, t, "set image deployment/web web=registry.example/web:1.1")
	Expect(t.AwaitEvent(ctx, v1alpha1.ReasonChangeOverwritten, "web")).To(ContainSubstring("not deployed yet (spec.values.image.tag)"))
}
