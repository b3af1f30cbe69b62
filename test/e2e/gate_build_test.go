package e2e

import (
	"path/filepath"
	"strings"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/test/cluster"
	"github.com/holdfast-gitops/holdfast/test/scene"
)

var _ = Describe("The gate", Label("gate"), func() {
	It("plans what Flux builds, substitutes, ignores and decrypts", Label("soak"), storyBound, func(ctx SpecContext) {
		t := gatedTeam(ctx, "gate-build", false, nil)
		kubectl(ctx, cluster.Admin, "-n", cluster.FluxNamespace, "create", "secret", "generic", "gate-build-sops", "--from-file="+filepath.Join("testdata", "sops", "test.agekey"))
		kubectl(ctx, cluster.Admin, "-n", cluster.FluxNamespace, "patch", "kustomization", t.Name, "--type=merge", "-p",
			"spec: {decryption: {provider: sops, secretRef: {name: gate-build-sops}}, postBuild: {substitute: {A: b}}, ignore: [{paths: [/data/tuned]}]}")
		Expect(t.Gate(ctx, "")).To(Succeed())

		const base = "resources: [job.yaml, tuned.yaml]\nsecretGenerator: [{name: db, envs: [db.env]}]\n"
		const job = "{apiVersion: batch/v1, kind: Job, metadata: {name: migrate}, spec: {suspend: true, template: {spec: {restartPolicy: Never, " +
			"containers: [{name: a, image: a, envFrom: [{secretRef: {name: db}}]}]}}}}"
		tuned := func(value string) string { return coreObject("ConfigMap", "tuned", "data: {tuned: '"+value+"'}") }
		applies := func(files map[string]string) {
			GinkgoHelper()
			Expect(t.AwaitApplied(ctx, push(ctx, t.Team, "Change", files))).To(HaveField("Plan.Verdict", v1alpha1.PlanAllowed))
		}
		applies(map[string]string{"apps/kustomization.yaml": "resources: [settings.yaml, ../base]", "base/kustomization.yaml": base,
			"base/db.env": sopsFile("db.env"), "base/job.yaml": job, "base/tuned.yaml": tuned("a")})

		By("the Job exists, and names the hash of the decrypted values")
		applies(map[string]string{"apps/settings.yaml": scene.Settings(t.Name, "debug"), "base/tuned.yaml": tuned("b")})
		trigger, err := t.AnyTrigger(ctx)
		Expect(err).NotTo(HaveOccurred())
		Expect(trigger.Reported().Gate.Plan.Actions).NotTo(ContainElement(HaveField("Object.Name", "tuned")))
		Expect(fieldOf(ctx, t.Name, "configmap/tuned", "{.data.tuned}")).To(Equal("a"))

		t.blocks(ctx, "has a variable without a value", map[string]string{"base/tuned.yaml": tuned("${UNSET}")})
		t.blocks(ctx, `unknown field "patchs"`, map[string]string{"base/tuned.yaml": tuned("a"), "base/kustomization.yaml": base + "patchs: []"})
		t.blocks(ctx, "base/id has a private key", map[string]string{"base/kustomization.yaml": base + "configMapGenerator: [{name: id, files: [id]}]",
			"base/id": "-----BEGIN " + "PRIVATE KEY-----\n" + strings.Repeat("A", 64)})
	})
})
