package e2e

import (
	"fmt"
	"os/exec"
	"path/filepath"
	"strings"

	. "github.com/onsi/gomega"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/test/cluster"
)

// argoAction is one thing that a team does to its Application, or waits for.
type argoAction = func(*argoApp)

// These actions write what Argo CD's page and command write.
var (
	pressDisable    = patching("spec: {syncPolicy: {automated: {enabled: false}}}")
	pressEnable     = patching("spec: {syncPolicy: {automated: {enabled: true}}}")
	removeAutomated = patching("spec: {syncPolicy: null}") // argocd app set --sync-policy none
	addAutomated    = patching("spec: {syncPolicy: " + selfHealingSync + "}")
	pinFirstCommit  = patching(`spec: {source: {targetRevision: "$FIRST"}}`)
	followMain      = patching("spec: {source: {targetRevision: main}}")
	pressRefresh    = refreshing("normal")
)

// pushReadme pushes a commit that changes no manifest.
var pushReadme = pushingFile("README.md", "Read me.\n")

func patching(patch string) argoAction { return func(a *argoApp) { a.patch(patch) } }

func awaiting(path, want string) argoAction { return func(a *argoApp) { a.awaitField(path, want) } }

// refreshing asks for a normal or a hard refresh, and waits until Argo CD has compared.
func refreshing(kind string) argoAction {
	return func(a *argoApp) {
		a.patch("metadata: {annotations: {argocd.argoproj.io/refresh: " + kind + "}}")
		a.awaitField(`{.metadata.annotations.argocd\.argoproj\.io/refresh}`, "")
	}
}

// operate starts an operation as argocd-server does, once no other runs, and waits for its end.
func (a *argoApp) operate(operation string) {
	a.awaitField("{.operation}", "")
	a.patch("{operation: " + operation + ", status: {operationState: null}}")
	a.awaitField("{.operation}", "")
}

func pressSync(a *argoApp) {
	a.operate(fmt.Sprintf("{initiatedBy: {username: bob}, sync: {revision: %q, syncStrategy: {hook: {}}}}", a.tip()))
}

// pressRollback rolls back to the first entry of the history. The page first turns automated sync off.
func pressRollback(a *argoApp) {
	if a.field("{.spec.syncPolicy.automated}") != "" {
		pressDisable(a)
	}
	a.operate(fmt.Sprintf("{initiatedBy: {username: bob}, sync: {revision: %q, source: %s, syncStrategy: {apply: {}}}}",
		a.field("{.status.history[0].revision}"), a.field("{.status.history[0].source}")))
}

// committing pushes a level, and does not tell Argo CD.
func committing(level string) argoAction {
	return func(a *argoApp) { a.commit(map[string]string{habitSettings: levelManifest("settings", level)}) }
}

// pushing pushes a level, and tells Argo CD as the webhook of a Git host does.
func pushing(level string) argoAction {
	return pushingFile(habitSettings, levelManifest("settings", level))
}

// pushingFile pushes one file, and tells Argo CD. An empty text removes the file.
func pushingFile(path, text string) argoAction { return pushingFiles(map[string]string{path: text}) }

func pushingFiles(files map[string]string) argoAction {
	return func(a *argoApp) {
		a.commit(files)
		pressRefresh(a)
	}
}

// runningGit runs git in the app's repository.
func runningGit(args ...string) argoAction {
	return func(a *argoApp) {
		cmd := exec.CommandContext(a.ctx, "git", args...)
		cmd.Dir = filepath.Join(world.Git.Dir(), a.name+".git")
		out, code := a.run(cmd)
		a.Expect(code).To(BeZero(), out)
	}
}

// editing sets the live level as Alice. If the app is held, it waits for her commit.
func editing(level string) argoAction {
	return func(a *argoApp) {
		a.setLevel(cluster.Alice, level)
		if a.held {
			a.awaitCommitted(level, cluster.Alice)
			a.Expect(a.level()).To(Equal(level))
		}
	}
}

// drifting sets the live level as a program whose writes are no edits.
func drifting(level string) argoAction {
	return func(a *argoApp) { a.setLevel(cluster.Deployer, level) }
}

// reaching waits until a level is live, and no sync runs.
func reaching(level string) argoAction {
	return func(a *argoApp) {
		a.Eventually(a.level).Should(Equal(level), "the level of %s", a.name)
		a.awaitField("{.operation}", "")
		a.note("%s: %s is live", a.name, level)
	}
}

// stayingAt checks that a level stays live.
func stayingAt(level string) argoAction {
	return func(a *argoApp) {
		a.Consistently(a.level).Should(Equal(level), "the level of %s", a.name)
	}
}

// showing waits until a field of a live object has a value. A missing object has "".
func showing(object, path, want string) argoAction {
	return func(a *argoApp) {
		a.Eventually(a.read).WithArguments(a.name, a.expand(object), path).Should(Equal(want), "%s of %s in %s", path, object, a.name)
	}
}

func havingConfigMap(name string) argoAction {
	return showing("configmap/"+name, "{.metadata.name}", name)
}
func lackingConfigMap(name string) argoAction {
	return showing("configmap/"+name, "{.metadata.name}", "")
}

// declaring changes the sync policy in the team's manifest, and waits until the Application has the same automated.enabled.
func declaring(syncPolicy string) argoAction {
	return func(a *argoApp) {
		a.syncPolicy = syncPolicy
		a.declare()
		enabled := ""
		if strings.Contains(syncPolicy, "enabled: false") {
			enabled = "false"
		}
		a.awaitField("{.spec.syncPolicy.automated.enabled}", enabled)
	}
}

// generatingSibling adds an Application with the ConfigMap more to the ApplicationSet.
func generatingSibling(revision string) argoAction {
	return func(a *argoApp) {
		a.siblings = fmt.Sprintf("{name: $NAME-more, folder: apps/more, revision: %q}", revision)
		a.declare()
	}
}

// siblingIs waits until the policy reports a state for the Application of generatingSibling.
func siblingIs(state v1alpha1.PolicyApplierState) argoAction {
	return func(a *argoApp) {
		a.Eventually(a.policyEntry).WithArguments(a.name + "-more").Should(HavePrefix(string(state)))
	}
}

// commanding runs a verb of holdfast for the app's trigger.
func commanding(verb string) argoAction {
	return func(a *argoApp) {
		out, code := a.holdfast(verb, a.home+"/"+a.name)
		a.Expect(code).To(BeZero(), out)
	}
}

// delayPushes makes each push wait for an hour, so that Argo CD has seen it long before the holder would sync it.
func delayPushes(a *argoApp) {
	trigger := &v1alpha1.ArgoCDTrigger{ObjectMeta: a.objectMeta()}
	a.mergePatch(cluster.Admin, trigger, "spec: {pushDelay: 1h, quietPeriod: 1h, maxWait: 1h}")
	a.Eventually(a.triggerField).WithArguments("{.status.observedGeneration}").Should(Equal(fmt.Sprint(trigger.Generation)))
}
