package e2e

import (
	"maps"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/test/cluster"
	"github.com/holdfast-gitops/holdfast/test/scene"
)

// built returns the files of a team whose folder has a kustomization.yaml.
func built(team, kustomization string) map[string]string {
	files := maps.Clone(scene.Web(team))
	files["apps/kustomization.yaml"] = kustomization
	return files
}

var _ = Describe("A folder with a kustomization.yaml", Label("folders"), func() {
	It("is edited in place, and a new object is entered into its resources", Label("first"), storyBound, func(ctx SpecContext) {
		const list = "# What the team runs.\nresources:\n  - web.yaml\n  - settings.yaml # the last one\n\nlabels:\n  - pairs: {team: shop}\n"
		t := settledTeam(ctx, scene.Options{Name: "folder-list", Files: built("folder-list", list)})
		before := head(ctx, t)
		kubectl(ctx, cluster.Alice, "-n", t.Name, "scale", "deployment/web", "--replicas=3")
		c, err := t.AwaitCommit(ctx, before, cluster.Alice)
		Expect(err).NotTo(HaveOccurred())
		Expect(c.Files).To(Equal([]string{"apps/web.yaml"}))
		_, err = t.EnsureApplied(ctx, c.Hash)
		Expect(err).NotTo(HaveOccurred())
		Expect(fieldOf(ctx, t.Name, "deployment/web", "{.spec.replicas} {.metadata.labels.team}")).To(Equal("3 shop"))

		kubectl(ctx, cluster.Alice, "-n", t.Name, "create", "configmap", "motd", "--from-literal=text=hello")
		made, err := t.AwaitCommit(ctx, c.Hash, cluster.Alice)
		Expect(err).NotTo(HaveOccurred())
		Expect(made.Files).To(Equal([]string{"apps/kustomization.yaml", "apps/motd.yaml"}))
		Expect(world.Git.ReadFile(ctx, t.Name, made.Hash, "apps/kustomization.yaml")).To(ContainSubstring(
			"  - settings.yaml # the last one\n  - motd.yaml\n\nlabels:"))
		_, err = t.EnsureApplied(ctx, made.Hash)
		Expect(err).NotTo(HaveOccurred())
		Expect(fieldOf(ctx, t.Name, "configmap/motd", "{.data.text} {.metadata.labels.team}")).To(Equal("hello shop"))

		kubectl(ctx, cluster.Bob, "-n", t.Name, "delete", "configmap", "motd")
		gone, err := t.AwaitCommit(ctx, made.Hash, cluster.Bob)
		Expect(err).NotTo(HaveOccurred())
		Expect(gone.Files).To(Equal([]string{"apps/kustomization.yaml", "apps/motd.yaml"}))
		Expect(world.Git.ReadFile(ctx, t.Name, gone.Hash, "apps/kustomization.yaml")).To(Equal(list))
		_, err = t.EnsureApplied(ctx, gone.Hash)
		Expect(err).NotTo(HaveOccurred())
	})

	It("is guarded in all namespaces that it applies", Label("soak"), storyBound, func(ctx SpecContext) {
		Expect(world.CreateNamespace(ctx, "folder-other")).To(Succeed())
		t := team(ctx, scene.Options{Name: "folder-many", Files: built("folder-many", "resources: [web.yaml, settings.yaml]\n"), NoHold: true})
		kubectl(ctx, cluster.Admin, "-n", cluster.FluxNamespace, "patch", "kustomization", t.Name, "--type=merge", "-p", `{"spec":{"targetNamespace":null}}`)
		push(ctx, t, "Add another namespace", map[string]string{
			"apps/kustomization.yaml": "resources: [web.yaml, settings.yaml, other.yaml, namespace.yaml]\n", "apps/other.yaml": scene.Settings("folder-other", "info"),
			"apps/namespace.yaml": "apiVersion: v1\nkind: Namespace\nmetadata:\n  name: folder-other\n  labels: {team: a}\n",
		})
		create(ctx, t, func(objs []client.Object) {
			rule := part[*v1alpha1.WatchRule](objs)
			rule.Spec.SourceNamespace = "*"
			rule.Spec.Rules = append(rule.Spec.Rules, v1alpha1.ResourceRule{APIGroups: []string{""}, Resources: []string{"namespaces"}})
		})
		before := head(ctx, t)
		_, err := t.EnsureApplied(ctx, before)
		Expect(err).NotTo(HaveOccurred())
		kubectl(ctx, cluster.Alice, "-n", "folder-other", "patch", "configmap", "settings", "--type=merge", "-p", `{"data":{"level":"debug"}}`)
		c, err := t.AwaitCommit(ctx, before, cluster.Alice)
		Expect(err).NotTo(HaveOccurred())
		Expect(c.Files).To(Equal([]string{"apps/other.yaml"}))
		_, err = t.EnsureApplied(ctx, c.Hash)
		Expect(err).NotTo(HaveOccurred())
		Expect(fieldOf(ctx, "folder-other", "configmap/settings", "{.data.level}")).To(Equal("debug"))

		kubectl(ctx, cluster.Admin, "label", "namespace", "folder-other", "team=b", "--overwrite")
		c, err = t.AwaitCommit(ctx, c.Hash, "admin@users.holdfast.invalid")
		Expect(err).NotTo(HaveOccurred())
		Expect(c.Files).To(Equal([]string{"apps/namespace.yaml"}))
	})

	It("counts also if it is above the folder of the GitTarget", Label("soak"), storyBound, func(ctx SpecContext) {
		t := team(ctx, scene.Options{Name: "folder-part", NoHold: true, Files: map[string]string{
			"apps/kustomization.yaml":     "resources: [web]\nimages: [{name: registry.example/web, newTag: '1.1'}]\n",
			"apps/web/kustomization.yaml": "resources: [web.yaml]\n", "apps/web/web.yaml": scene.Web("folder-part")["apps/web.yaml"],
		}})
		create(ctx, t, func(objs []client.Object) { part[*v1alpha1.GitTarget](objs).Spec.Path = "apps/web" })
		before := head(ctx, t)
		_, err := t.EnsureApplied(ctx, before)
		Expect(err).NotTo(HaveOccurred())
		kubectl(ctx, cluster.Alice, "-n", t.Name, "scale", "deployment/web", "--replicas=3")
		c, err := t.AwaitCommit(ctx, before, cluster.Alice)
		Expect(err).NotTo(HaveOccurred())
		Expect(c.Files).To(Equal([]string{"apps/web/web.yaml"}))
		kubectl(ctx, cluster.Alice, "-n", t.Name, "set", "image", "deployment/web", "web=registry.example/web:1.2")
		Expect(t.AwaitEvent(ctx, v1alpha1.ReasonEditRefused, "web")).To(ContainSubstring("images in apps/kustomization.yaml sets"))
	})
})
