package e2e

import (
	"strings"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/test/cluster"
	"github.com/holdfast-gitops/holdfast/test/scene"
)

// routeDefinition has defaults as the HTTPRoute of the Gateway API has.
const routeDefinition = `---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: routes.lifecycle.example}
spec:
  group: lifecycle.example
  scope: Namespaced
  names: {kind: Route, plural: routes}
  versions:
  - name: v1
    served: true
    storage: true
    schema:
      openAPIV3Schema:
        type: object
        properties:
          backends:
            type: array
            items:
              type: object
              properties:
                name: {type: string}
                group: {type: string, default: ""}
                kind: {type: string, default: Service}
                weight: {type: integer, default: 1}
`

var _ = Describe("A hot-fix does no harm:", Label("hotfix", "lifecycle"), func() {
	It("a user's Job gets no file, and Git loses an annotation that an operator removes", Label("soak"), storyBound, func(ctx SpecContext) {
		job := func(image string) string {
			return "apiVersion: batch/v1\nkind: Job\nmetadata: {name: migrate}\nspec:\n  template:\n    spec:\n      restartPolicy: Never\n" +
				"      containers:\n      - name: migrate\n        image: registry.example/" + image + "\n"
		}
		files := scene.Web("hotfix-once")
		files["apps/migrate.yaml"] = job("migrate:1")
		t := team(ctx, scene.Options{Name: "hotfix-once", Files: files, NoHold: true, Editors: &v1alpha1.Editors{}})
		mirrorToo(ctx, t, "batch", "jobs")

		By("the Job of a user is left out, and that of Git keeps its document when it is replaced")
		before := head(ctx, t)
		kubectl(ctx, cluster.Alice, "-n", t.Name, "create", "job", "by-hand", "--image=registry.example/fix:1")
		piped(ctx, cluster.Alice, job("migrate:2"), "-n", t.Name, "replace", "--force", "-f", "-")
		Eventually(world.Git.ReadFile, "1m", "200ms").WithArguments(ctx, t.Name, "main", "apps/migrate.yaml").Should(Equal(job("migrate:2")))
		Expect(history(ctx, t, before+"..main")).NotTo(ContainSubstring("by-hand"))

		By("an operator that is no editor takes a request")
		committedBy(ctx, t, cluster.Alice, "annotate", "configmap/settings", "example.org/run=now")
		kubectl(ctx, cluster.Deployer, "-n", t.Name, "annotate", "configmap/settings", "example.org/run-", "--field-manager=operator")
		Eventually(world.Git.ReadFile, "1m", "200ms").WithArguments(ctx, t.Name, "main", "apps/settings.yaml").Should(Equal(files["apps/settings.yaml"]))
	})

	It("a replace and a new creation are edits in place, and a rollback of a generated ConfigMap names its commit", Label("soak"), storyBound, func(ctx SpecContext) {
		const name = "hotfix-replaced"
		release := func(tag, level string) map[string]string {
			files := built(name, "namespace: "+name+"\nresources:\n- settings.yaml\n- web.yaml\nlabels: [{pairs: {team: shop}}]\n"+
				"configMapGenerator: [{name: app, literals: [level="+level+"]}]\n")
			files["apps/web.yaml"] = strings.Replace(files["apps/web.yaml"], "web:1.0", "web:"+tag, 1) + "          envFrom: [{configMapRef: {name: app}}]\n"
			return files
		}
		t := settledTeam(ctx, scene.Options{Name: name, Files: release("1", "info")})
		pushed := push(ctx, t, "Release", release("2", "debug"))
		Expect(t.AwaitApplied(ctx, pushed)).NotTo(BeNil())

		By("kubectl replace, without the labels of the kustomization")
		piped(ctx, cluster.Alice, scene.Settings(name, "warn"), "replace", "-f", "-")
		replaced, err := t.AwaitCommit(ctx, pushed, cluster.Alice)
		Expect(err).NotTo(HaveOccurred())
		Expect(t.EnsureApplied(ctx, replaced.Hash)).NotTo(BeNil())
		Expect(fieldOf(ctx, name, "configmap/settings", "{.data.level} {.metadata.labels.team}")).To(Equal("warn shop"))

		By("a creation after the deletion is applied")
		deletion := committedBy(ctx, t, cluster.Alice, "delete", "configmap/settings")
		Expect(t.EnsureApplied(ctx, deletion)).NotTo(BeNil())
		created := committedBy(ctx, t, cluster.Alice, "create", "configmap", "settings", "--from-literal=level=error")
		Expect(world.Git.ReadFile(ctx, name, created, "apps/settings.yaml")).To(Equal(scene.Settings(name, "error")))
		Expect(world.Git.ReadFile(ctx, name, created, "apps/kustomization.yaml")).To(Equal(release("2", "debug")["apps/kustomization.yaml"]))
		Expect(t.EnsureApplied(ctx, created)).NotTo(BeNil())
		Expect(warnings(ctx, name)).To(BeEmpty())

		By("kubectl rollout undo")
		kubectl(ctx, cluster.Alice, "-n", name, "rollout", "undo", "deployment/web")
		Expect(t.AwaitEvent(ctx, v1alpha1.ReasonEditRefused, "web")).To(MatchRegexp(`ConfigMap app-\w+.* revert commit ` + pushed[:12]))
		Expect(head(ctx, t)).To(Equal(created))
	})

	It("a new element of a custom resource is written without the defaults of its schema", Label("soak"), storyBound, func(ctx SpecContext) {
		const route = "apiVersion: lifecycle.example/v1\nkind: Route\nmetadata: {name: web}\nbackends:\n- name: web\n"
		Expect(world.Apply(ctx, routeDefinition)).To(Succeed())
		Eventually(world.Kubectl, "1m", "200ms").WithArguments(ctx, cluster.Admin, "get", "--raw", "/openapi/v3/apis/lifecycle.example/v1").
			Should(ContainSubstring("backends"))
		t := team(ctx, scene.Options{Name: "hotfix-defaults", NoHold: true, Files: map[string]string{"apps/route.yaml": route}})
		mirrorToo(ctx, t, "lifecycle.example", "routes")
		commit := committedBy(ctx, t, cluster.Alice, "patch", "routes.lifecycle.example/web", "--type=json", "-p",
			`[{"op":"add","path":"/backends/-","value":{"name":"api"}}]`)
		Expect(world.Git.ReadFile(ctx, t.Name, commit, "apps/route.yaml")).To(Equal(route + "- name: api\n"))
	})
})
