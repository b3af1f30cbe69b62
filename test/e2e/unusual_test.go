package e2e

import (
	"fmt"
	"strings"
	"sync"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/fields"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/test/cluster"
	"github.com/holdfast-gitops/holdfast/test/scene"
)

var _ = Describe("Unusual requests:", Label("meant"), func() {
	// The audit event comes when the whole request ends. Beside other worlds, that can be later than gitmirror waits for it.
	It("a deleted collection has its author, and beyond ten documents it needs a confirmation that counts once", Label("soak"), Serial, storyBound, func(ctx SpecContext) {
		files := scene.ConfigMaps("unusual-many", 26, "1")
		files["README.md"] = "Many.\n"
		t := mirrored(ctx, scene.Options{Name: "unusual-many", Files: files})
		alice, err := world.Client(cluster.Alice)
		Expect(err).NotTo(HaveOccurred())
		Expect(alice.DeleteAllOf(ctx, &corev1.ConfigMap{}, client.InNamespace(t.Name),
			client.MatchingFieldsSelector{Selector: fields.ParseSelectorOrDie("metadata.name!=cm-000")})).To(Succeed())
		lives(ctx, t, "gittarget/web", "{.status.refusedCount}", "15")
		inGit := func() ([]string, error) { return world.Git.Files(ctx, t.Name, "main") }
		Eventually(inGit, "1m").Should(HaveLen(len(files) - 10)) // the status may have the refusals before the others are pushed

		followAdvice(ctx, fieldOf(ctx, t.Name, "gittarget/web", "{.status.refused[0].reason}"))
		targetHas(ctx, t, v1alpha1.ConditionReady, v1alpha1.ReasonSucceeded)
		Expect(messaged(ctx, t, "delete")).To(HaveEach(HaveField("AuthorEmail", cluster.Alice)))

		kubectl(ctx, cluster.Alice, "-n", t.Name, "delete", "configmap", "cm-000")
		lives(ctx, t, "gittarget/web", "{.status.refusedCount}", "1")
		Expect(world.Git.Files(ctx, t.Name, "main")).To(ConsistOf("README.md", "apps/cm-000.yaml"))
	})

	DescribeTable("no name of an object breaks a folder", Label("soak"), func(ctx SpecContext, name, kustomization string) {
		files := scene.Web(name)
		if kustomization != "" {
			files["apps/kustomization.yaml"] = kustomization
		}
		t := team(ctx, scene.Options{Name: name, Files: files, NoHold: true})
		mirrorToo(ctx, t, rbacv1.GroupName, "roles")
		role := &rbacv1.Role{ObjectMeta: metav1.ObjectMeta{Namespace: name, Name: "a\x00b\x1b[2J"}}
		Expect(t.Client.Create(ctx, role)).To(Succeed())
		Eventually(func() string { return history(ctx, t, "main") + eventLines(ctx, t) }, "1m", "200ms").Should(ContainSubstring("Role " + name))
		committedBy(ctx, t, cluster.Alice, "create", "configmap", "kustomization")
		Expect(t.EnsureApplied(ctx, committedBy(ctx, t, cluster.Bob, "create", "configmap", "cloudbuild"))).NotTo(BeNil())
		for _, object := range []string{"kustomization", "cloudbuild"} {
			Expect(live(ctx, t, object).Labels).To(HaveKey("kustomize.toolkit.fluxcd.io/name"), "Flux has applied it")
		}
		committedBy(ctx, t, cluster.Alice, "delete", "configmap", "kustomization")
		Expect(history(ctx, t, "main~1..main")).To(ContainSubstring("deleted file"))
		Expect(history(ctx, t, "main")).NotTo(ContainSubstring("\x1b"))
	},
		Entry("of plain files", storyBound, "unusual-plain", ""),
		Entry("with a list of resources", Label("soak"), storyBound, "unusual-listed", "resources:\n- web.yaml\n- settings.yaml\n"),
	)

	It("large dry runs in another namespace cost no edit its author", Label("soak"), storyBound, func(ctx SpecContext) {
		t := mirrored(ctx, scene.Options{Name: "unusual-large"})
		for round := range 3 {
			var running sync.WaitGroup
			for range 20 {
				running.Go(func() {
					defer GinkgoRecover()
					Expect(t.Client.Create(ctx, &corev1.ConfigMap{
						ObjectMeta: metav1.ObjectMeta{Namespace: "default", Name: "large"}, Data: map[string]string{"x": strings.Repeat("x", 700_000)},
					}, client.DryRunAll)).To(Succeed())
				})
			}
			committedBy(ctx, t, cluster.Alice, "scale", "deployment/web", fmt.Sprint("--replicas=", round+2))
			running.Wait()
		}
		Expect(gitmirrorMetric(ctx, `holdfast_gitmirror_audit_batches_total{code="413"}`)).To(BeZero())
	})
})
