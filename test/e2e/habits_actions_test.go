package e2e

import (
	"os/exec"
	"path/filepath"

	. "github.com/onsi/gomega"

	"github.com/holdfast-gitops/holdfast/test/cluster"
)

// appActions makes the actions that are the same under each applier.
type appActions[T habitTwin] struct{}

// app returns an action that needs nothing of the applier.
func (appActions[T]) app(action func(*habitApp)) func(T) {
	return func(twin T) { action(twin.app()) }
}

// committing pushes a level, and does not tell the applier.
func (on appActions[T]) committing(level string) func(T) {
	return on.app(func(a *habitApp) { a.commit(map[string]string{habitSettings: levelManifest("settings", level)}) })
}

// runningGit runs git in the app's repository.
func (on appActions[T]) runningGit(args ...string) func(T) {
	return on.app(func(a *habitApp) {
		cmd := exec.CommandContext(a.ctx, "git", args...)
		cmd.Dir = filepath.Join(world.Git.Dir(), a.name+".git")
		out, code := a.run(cmd)
		a.Expect(code).To(BeZero(), out)
	})
}

// editing sets the live level as Alice. If the app is held, it waits for her commit.
func (on appActions[T]) editing(level string) func(T) {
	return on.app(func(a *habitApp) {
		a.setLevel(cluster.Alice, level)
		if a.held {
			a.awaitCommitted(level, cluster.Alice)
			a.Expect(a.level()).To(Equal(level))
		}
	})
}

// drifting sets the live level as a program whose writes are no edits.
func (on appActions[T]) drifting(level string) func(T) {
	return on.app(func(a *habitApp) { a.setLevel(cluster.Deployer, level) })
}

// stayingAt checks that a level stays live.
func (on appActions[T]) stayingAt(level string) func(T) {
	return on.app(func(a *habitApp) {
		a.Consistently(a.level).Should(Equal(level), "the level of %s", a.name)
	})
}

// showing waits until a field of a live object has a value. A missing object has "".
func (on appActions[T]) showing(object, path, want string) func(T) {
	return on.app(func(a *habitApp) {
		a.Eventually(a.read).WithArguments(a.name, a.expand(object), path).Should(Equal(want), "%s of %s in %s", path, object, a.name)
	})
}

func (on appActions[T]) havingConfigMap(name string) func(T) {
	return on.showing("configmap/"+name, "{.metadata.name}", name)
}

func (on appActions[T]) lackingConfigMap(name string) func(T) {
	return on.showing("configmap/"+name, "{.metadata.name}", "")
}

// commanding runs a verb of holdfast for the app's trigger.
func (on appActions[T]) commanding(verb string) func(T) {
	return on.app(func(a *habitApp) {
		out, code := a.holdfast(verb, a.home+"/"+a.name)
		a.Expect(code).To(BeZero(), out)
	})
}

// creatingDeniedPolicy creates a NetworkPolicy as the administrator. If the app is held, an Event must give the denial as the cause why
// it gets no file.
func (on appActions[T]) creatingDeniedPolicy(denial string) func(T) {
	return on.app(func(a *habitApp) {
		const policy = "---\n{apiVersion: networking.k8s.io/v1, kind: NetworkPolicy, metadata: {name: deny, namespace: $NAME}, spec: {podSelector: {}}}"
		_, err := a.live().KubectlInput(a.ctx, cluster.Admin, a.expand(policy), "create", "-f", "-")
		a.Expect(err).NotTo(HaveOccurred())
		if a.held {
			a.Eventually(a.events).Should(MatchRegexp("EditRefused: an edit of networking.k8s.io/NetworkPolicy .* is not committed: .*" + denial + ".*without a file"))
		}
	})
}

func (on appActions[T]) fileHasLevel(level string) func(T) {
	return on.app(func(a *habitApp) {
		a.Eventually(world.Git.ReadFile).WithArguments(a.ctx, a.name, "main", habitSettings).Should(Equal(levelManifest("settings", level)))
	})
}
