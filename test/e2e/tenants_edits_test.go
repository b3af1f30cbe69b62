package e2e

import (
	"context"
	"fmt"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"

	"github.com/holdfast-gitops/holdfast/test/cluster"
	"github.com/holdfast-gitops/holdfast/test/scene"
)

// editSteps show that the applier's rights are not lent to an edit.
func editSteps() {
	It("an editor does not get a Secret of substituteFrom", storyBound, func(ctx SpecContext) {
		t := withSecretVariable(ctx, scene.Options{Name: "red-variables"})
		before := head(ctx, t)
		editAsRed(ctx, t, "configmap/settings", `{"metadata":{"annotations":{"`+substituteMark+`":"disabled"}},"data":{"level":"${PASSWORD}"}}`)
		c, err := t.AwaitCommit(ctx, before, red.Editor)
		Expect(err).NotTo(HaveOccurred())
		Expect(t.EnsureApplied(ctx, c.Hash)).Error().NotTo(HaveOccurred())

		By("by opting in to variables again")
		editAsRed(ctx, t, "configmap/settings", `{"metadata":{"annotations":{"`+substituteMark+`":null}}}`)
		expectRefusal(ctx, t, c.Hash, `data.level would get the value of \$\{PASSWORD\}`)
	})

	It("nor by a variable as a key", Label("soak"), storyBound, func(ctx SpecContext) {
		t := withSecretVariable(ctx, scene.Options{Name: "red-keys"})
		before := head(ctx, t)
		editAsRed(ctx, t, "deployment/web",
			`{"spec":{"template":{"spec":{"volumes":[{"name":"keys","csi":{"driver":"keys.example.org","volumeAttributes":{"${PASSWORD}":"a"}}}]}}}}`)
		expectRefusal(ctx, t, before, `volumeAttributes would get the value of \$\{PASSWORD\}`)
	})

	It("nor under a GitTarget without a trigger", Label("soak"), storyBound, func(ctx SpecContext) {
		t := withSecretVariable(ctx, scene.Options{Name: "red-unheld", NoApply: true})
		before := head(ctx, t)
		editAsRed(ctx, t, "configmap/settings", `{"data":{"level":"${PASSWORD}"}}`)
		expectRefusal(ctx, t, before, `data.level would get the value of \$\{PASSWORD\}`)

		By("a new object, which has no labels of Flux")
		kubectl(ctx, red.Editor, "-n", t.Name, "create", "configmap", "mine", "--from-literal=copy=${PASSWORD}")
		expectRefusal(ctx, t, before, `data.copy would get the value of \$\{PASSWORD\}`)
	})

	It("an editor gets no other object applied by items", Label("soak"), storyBound, func(ctx SpecContext) {
		const name, group = "red-items", "tenants.example.org"
		addThings(ctx, group)
		files := scene.Web(name)
		files["apps/thing.yaml"] = "apiVersion: " + group + "/v1\nkind: Thing\nmetadata: {name: mine}\nspec: {color: red}\n"
		t := red.applied(ctx, scene.Options{Name: name, Files: files})
		Expect(world.Apply(ctx, fmt.Sprintf(`---
{apiVersion: rbac.authorization.k8s.io/v1, kind: Role, metadata: {name: things, namespace: %[1]s},
  rules: [{apiGroups: [%[2]s], resources: [things], verbs: [get, list, watch, patch]}]}
---
{apiVersion: rbac.authorization.k8s.io/v1, kind: RoleBinding, metadata: {name: things, namespace: %[1]s},
  roleRef: {kind: Role, name: things}, subjects: [{kind: Group, name: "system:authenticated"}]}
---
{apiVersion: holdfast.dev/v1alpha1, kind: WatchRule, metadata: {name: things, namespace: %[1]s},
  spec: {gitTargetRef: {name: web}, rules: [{apiGroups: [%[2]s], resources: [things]}]}}`, name, group))).To(Succeed())
		DeferCleanup(func(ctx SpecContext) { kubectl(ctx, cluster.Admin, "-n", name, "delete", "watchrule/things") })
		holdFolder(ctx, t)

		before := head(ctx, t)
		binding := `{"apiVersion":"rbac.authorization.k8s.io/v1","kind":"RoleBinding","metadata":{"name":"mine","namespace":"` + name + `"},` +
			`"roleRef":{"kind":"ClusterRole","name":"cluster-admin"},"subjects":[{"kind":"User","name":"` + red.Editor + `"}]}`
		// The API server stores the patch, also if it then fails to answer.
		out, err := world.Kubectl(ctx, red.Editor, "-n", name, "patch", "things."+group+"/mine", "--type=merge", "-p", `{"items":[`+binding+`]}`)
		GinkgoWriter.Println(out, err)
		expectRefusal(ctx, t, before, "items makes Flux or Argo CD apply its elements")
	})

	It("the gate plans the items of a pushed document", Label("soak"), storyBound, func(ctx SpecContext) {
		const name = "red-gate"
		frozen := func(value string) string {
			return fmt.Sprintf(`{apiVersion: v1, kind: ConfigMap, immutable: true, data: {v: %s},
  metadata: {name: frozen, namespace: %s, annotations: {kustomize.toolkit.fluxcd.io/force: enabled}}}`, value, name)
		}
		Expect(world.Apply(ctx, scene.HolderAsController)).To(Succeed())
		DeferCleanup(func(ctx SpecContext) {
			kubectl(ctx, cluster.Admin, "-n", name, "delete", "--ignore-not-found", "gitopssource/web", "clusterrolebinding/holder-as-controller")
		})
		files := scene.Web(name)
		files["apps/frozen.yaml"] = "---\n" + frozen("a") + "\n"
		t := red.held(ctx, scene.Options{Name: name, Files: files})
		Expect(t.Gate(ctx, "")).To(Succeed())
		uid := fieldOf(ctx, name, "configmap/frozen", "{.metadata.uid}")

		outer := "frozen, annotations: {kustomize.toolkit.fluxcd.io/reconcile: disabled}"
		commit := push(ctx, t, "Wrap it", map[string]string{"apps/frozen.yaml": coreObject("ConfigMap", outer, "items: ["+frozen("b")+"]")})
		Expect(t.AwaitBlocked(ctx, commit, "Replace of ConfigMap "+name+"/frozen")).Error().NotTo(HaveOccurred())
		Expect(fieldOf(ctx, name, "configmap/frozen", "{.metadata.uid}")).To(Equal(uid))
	})
}

// withSecretVariable returns a mirrored folder of the team red, whose Kustomization has the variable PASSWORD from a
// Secret. No file uses it, and no mirrored object may ever get its value.
func withSecretVariable(ctx context.Context, o scene.Options) *scene.Team {
	GinkgoHelper()
	t := red.applied(ctx, o)
	kubectl(ctx, cluster.Admin, "-n", t.Name, "create", "secret", "generic", "values", "--from-literal=PASSWORD="+databasePassword)
	patched(ctx, t.Name, "kustomization", t.Name, `{"spec":{"postBuild":{"substituteFrom":[{"kind":"Secret","name":"values"}]}}}`)
	holdFolder(ctx, t)
	DeferCleanup(func(ctx SpecContext) {
		Expect(kubectl(ctx, red.Editor, "-n", t.Name, "get", "configmaps,deployments", "-o", "yaml")).NotTo(ContainSubstring(databasePassword))
	})
	return t
}

func editAsRed(ctx context.Context, t *scene.Team, object, patch string) {
	GinkgoHelper()
	kubectl(ctx, red.Editor, "-n", t.Name, "patch", object, "--type=merge", "-p", patch)
}

// expectRefusal waits for an Event that refuses an edit, and expects that the branch stays at tip.
func expectRefusal(ctx context.Context, t *scene.Team, tip, pattern string) {
	GinkgoHelper()
	Eventually(ctx, func() string {
		if now := head(ctx, t); now != tip {
			StopTrying("the edit is committed:\n" + history(ctx, t, tip+".."+now)).Now()
		}
		return eventLines(ctx, t)
	}).WithTimeout(time.Minute).WithPolling(200 * time.Millisecond).Should(MatchRegexp("EditRefused: .*" + pattern))
}
