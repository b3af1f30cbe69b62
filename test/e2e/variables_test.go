package e2e

import (
	"context"
	"fmt"
	"os/exec"
	"path/filepath"
	"strings"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"

	"github.com/holdfast-gitops/holdfast/test/cluster"
	"github.com/holdfast-gitops/holdfast/test/scene"
)

const databasePassword = "correct-horse-battery"

// history returns commits of the team, with their authors and changed lines.
func history(ctx context.Context, t *scene.Team, revisions string) string {
	GinkgoHelper()
	out, err := exec.CommandContext(ctx, "git", "-C", filepath.Join(world.Git.Dir(), t.Name+".git"), "log", "-U0", revisions).Output()
	Expect(err).NotTo(HaveOccurred())
	return string(out)
}

// eventLines returns the messages of the team's Events, one in each line.
func eventLines(ctx context.Context, t *scene.Team) string {
	GinkgoHelper()
	return fieldOf(ctx, t.Name, "events", `{range .items[*]}{.reason}: {.message}{"\n"}{end}`)
}

// awaitEventLine waits for an Event of the team that matches a regular expression.
func awaitEventLine(ctx context.Context, t *scene.Team, pattern string) {
	GinkgoHelper()
	Eventually(func() string { return eventLines(ctx, t) }, time.Minute, 200*time.Millisecond).Should(MatchRegexp(pattern))
}

// teamWithPassword creates a team whose Deployment gets GREETING from a Secret. No commit and no Event may ever show it.
func teamWithPassword(ctx context.Context, o scene.Options) *scene.Team {
	GinkgoHelper()
	o.Files, o.NoHold = scene.Web(o.Name), true
	o.Files["apps/web.yaml"] = strings.Replace(o.Files["apps/web.yaml"], `"hello"`, "${PASSWORD}", 1)
	t := team(ctx, o)
	kubectl(ctx, cluster.Admin, "-n", cluster.FluxNamespace, "create", "secret", "generic", t.Name+"-values", "--from-literal=PASSWORD="+databasePassword)
	by(ctx, t, "kustomization", fmt.Sprintf(`{"spec":{"postBuild":{"substituteFrom":[{"kind":"Secret","name":"%s-values"}]}}}`, t.Name))
	kubectl(ctx, cluster.Admin, "-n", t.Name, "wait", "deployment/web", "--for=jsonpath={.spec.template.spec.containers[0].env[0].value}="+databasePassword, "--timeout=60s")
	Expect(t.Furnish(ctx)).To(Succeed())
	kubectl(ctx, cluster.Admin, "-n", t.Name, "wait", "gittarget/web", "--for=condition=Ready", "--timeout=60s")
	if !o.NoApply {
		Expect(t.EnsureApplied(ctx, head(ctx, t))).NotTo(BeNil())
	}
	DeferCleanup(func(ctx SpecContext) {
		Expect(history(ctx, t, "main") + eventLines(ctx, t) + world.LogTail(cluster.Gitmirror)).NotTo(ContainSubstring(databasePassword))
	})
	return t
}

func renameGreeting(ctx context.Context, t *scene.Team) {
	GinkgoHelper()
	kubectl(ctx, cluster.Alice, "-n", t.Name, "patch", "deployment/web", "--type=json", "-p",
		`[{"op":"replace","path":"/spec/template/spec/containers/0/env/0/name","value":"DB_PASSWORD"}]`)
}

var _ = Describe("A password that Flux takes from a Secret stays out of Git", Label("variables", "alone"), func() {
	It("if its entry is renamed, or it is copied to another object", Label("first"), storyBound, func(ctx SpecContext) {
		runDefaultGitmirror(ctx)
		t := teamWithPassword(ctx, scene.Options{Name: "password-renamed"})
		before := head(ctx, t)
		renameGreeting(ctx, t)
		c, err := t.AwaitCommit(ctx, before, cluster.Alice)
		Expect(err).NotTo(HaveOccurred())
		Expect(t.EnsureApplied(ctx, c.Hash)).NotTo(BeNil())
		Expect(fieldOf(ctx, t.Name, "deployment/web", "{.spec.template.spec.containers[0].env}")).
			To(MatchJSON(`[{"name":"DB_PASSWORD","value":"` + databasePassword + `"}]`))

		patched(ctx, t.Name, "configmap", "settings", `{"data":{"url":"db://shop:`+databasePassword+`@db"}}`)
		awaitEventLine(ctx, t, `settings by admin .* data.url has the value of \$\{PASSWORD\}`)
		kubectl(ctx, cluster.Alice, "-n", t.Name, "create", "configmap", "copy", "--from-literal=p="+databasePassword)
		awaitEventLine(ctx, t, `copy by alice.* data.p has the value of \$\{PASSWORD\}`)

		By("a restart, which finds the update again if the status does not list it, and gives the copy no file")
		stopGitmirror(true)
		kubectl(ctx, cluster.Admin, "-n", t.Name, "patch", "gittarget/web", "--subresource=status", "--type=merge", "-p", `{"status":{"refused":null}}`)
		kubectl(ctx, cluster.Admin, "-n", t.Name, "delete", "events", "--all")
		runGitmirror(ctx)
		awaitEventLine(ctx, t, `data.url has the value of`)
		answers(ctx, t, cluster.Alice, "why configmap/copy", "NotMirrored .* it gets no file")
	})

	It("if its object is deleted and created again, which no apply then prunes", Label("soak"), storyBound, func(ctx SpecContext) {
		t := teamWithPassword(ctx, scene.Options{Name: "password-remade"})
		patched(ctx, t.Name, "fluxtrigger", "web", `{"spec":{"quietPeriod":"1h"}}`) // no apply comes between the two edits
		saved := kubectl(ctx, cluster.Alice, "-n", t.Name, "get", "deployment/web", "-o", "yaml")
		before := head(ctx, t)
		kubectl(ctx, cluster.Alice, "-n", t.Name, "delete", "deployment/web")
		deletion, err := t.AwaitCommit(ctx, before, cluster.Alice)
		Expect(err).NotTo(HaveOccurred())
		piped(ctx, cluster.Alice, strings.Replace(saved, "web:1.0", "web:2.0", 1), "-n", t.Name, "create", "-f", "-")
		uid := liveField(ctx, t.Name, "deployment/web", "{.metadata.uid}")
		c, err := t.AwaitCommit(ctx, deletion.Hash, cluster.Alice)
		Expect(err).NotTo(HaveOccurred())

		patched(ctx, t.Name, "fluxtrigger", "web", `{"spec":{"quietPeriod":"1s"}}`)
		Expect(t.EnsureApplied(ctx, c.Hash)).Error().NotTo(HaveOccurred())
		Expect(liveField(ctx, t.Name, "deployment/web", "{.metadata.uid} {..image} {..env[0].value}")).
			To(Equal(uid + " registry.example/web:2.0 " + databasePassword))
	})

	It("if its entry is renamed while gitmirror does not run", Label("soak"), storyBound, func(ctx SpecContext) {
		t := teamWithPassword(ctx, scene.Options{Name: "password-unseen"})
		stopGitmirror(true)
		renameGreeting(ctx, t)
		runGitmirror(ctx)
		awaitEventLine(ctx, t, `env\[GREETING\] is encrypted, or has a variable whose value is not known`)
	})

	It("if it is removed and added again, also without a trigger", Label("soak"), storyBound, func(ctx SpecContext) {
		t := teamWithPassword(ctx, scene.Options{Name: "password-unheld", NoApply: true})
		before := head(ctx, t)
		kubectl(ctx, cluster.Alice, "-n", t.Name, "set", "env", "deployment/web", "GREETING-")
		Expect(t.AwaitCommit(ctx, before, cluster.Alice)).NotTo(BeZero())
		kubectl(ctx, cluster.Alice, "-n", t.Name, "set", "env", "deployment/web", "DB_PASSWORD="+databasePassword)
		awaitEventLine(ctx, t, `env\[DB_PASSWORD\].value has the value of \$\{PASSWORD\}`)

		By("a copy that outlives the variable, and a restart")
		kubectl(ctx, cluster.Alice, "-n", t.Name, "create", "configmap", "copy", "--from-literal=p="+databasePassword)
		kubectl(ctx, cluster.Admin, "-n", t.Name, "wait", "gittarget/web", "--for=jsonpath={.status.withheld[0]}", "--timeout=60s")
		stopGitmirror(false)
		runGitmirror(ctx)
		awaitEventLine(ctx, t, `copy .* it had the value of a variable`)

		before = head(ctx, t)
		kubectl(ctx, cluster.Bob, "-n", t.Name, "delete", "configmap", "copy")
		kubectl(ctx, cluster.Bob, "-n", t.Name, "create", "configmap", "copy")
		Expect(t.AwaitCommit(ctx, before, cluster.Bob)).NotTo(BeZero())
	})
})
