package e2e

import (
	"context"
	"fmt"
	"path/filepath"
	"strings"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/test/cluster"
	"github.com/holdfast-gitops/holdfast/test/scene"
)

const (
	badDayBound = NodeTimeout(5 * time.Minute)

	loginSecret   = "{apiVersion: v1, kind: Secret, metadata: {name: login}, data: {password: b2xk}}\n"
	newPassword   = "bmV3"
	patchPassword = `patch secret/login -p {"data":{"password":"` + newPassword + `"}}`
	setCrashing   = "set image deployment/web web=registry.example/web:" + scene.CrashingTag

	// migrationJob takes the annotation that makes it a hook, and a tag.
	migrationJob = `apiVersion: batch/v1
kind: Job
metadata:
  name: migrate
  annotations: {%s}
spec:
  template:
    spec:
      restartPolicy: Never
      containers: [{name: migrate, image: "registry.example/migrate:%s"}]
`
)

// badDay is a held team and its unheld twin. Both get the same kubectl commands and pushes, and both wait for their pods.
type badDay struct {
	held, alone *scene.Team
	tallies     map[*scene.Team]*scene.Tally
}

// webWithLogin is scene.Web with a Secret, and with a label that the kustomization sets.
func webWithLogin(namespace string) map[string]string {
	files := scene.Web(namespace)
	files["apps/login.yaml"] = loginSecret
	files["apps/kustomization.yaml"] = "labels:\n  - pairs: {team: shop}\nresources:\n  - login.yaml\n  - settings.yaml\n  - web.yaml\n"
	return files
}

// webWithSyncHook is webWithLogin with a migration that Argo CD runs before each whole sync.
func webWithSyncHook(namespace string) map[string]string {
	files := webWithLogin(namespace)
	files["apps/migrate.yaml"] = fmt.Sprintf(migrationJob, "argocd.argoproj.io/hook: PreSync", "one")
	files["apps/kustomization.yaml"] += "  - migrate.yaml\n"
	return files
}

// newBadDay creates both teams, and begins to count. Then it holds the first, unless o says NoHold.
func newBadDay(ctx context.Context, o scene.Options, files func(namespace string) map[string]string) badDay {
	GinkgoHelper()
	d := badDay{tallies: map[*scene.Team]*scene.Tally{}}
	create := func(name string) *scene.Team {
		Expect(scene.PlayPods(ctx, world, name)).To(Succeed())
		t := team(ctx, scene.Options{
			Name: name, Files: files(name), ArgoCD: o.ArgoCD, Helm: o.Helm, Sources: o.Sources,
			NoHold: true, Wait: true,
			Editors: &v1alpha1.Editors{ServiceAccounts: []string{"argocd/argocd-server"}},
		})
		tally, err := t.Tally(ctx)
		Expect(err).NotTo(HaveOccurred())
		d.tallies[t] = tally
		return t
	}
	d.held = create(o.Name)
	if !o.NoHold {
		Expect(d.held.Furnish(ctx)).To(Succeed())
	}
	d.alone = create(o.Name + "-alone")
	if o.ArgoCD { // self-heal would undo each edit of the twin, and so excuse as many rollouts
		application{d.alone.Name}.patch(ctx, `{"spec":{"syncPolicy":{"automated":{"selfHeal":false}}}}`)
	}
	if !o.NoHold {
		Expect(d.held.AwaitPassed(ctx, head(ctx, d.held))).To(Succeed())
		seen(ctx, d.held)
		Expect(d.runs(ctx)).To(BeZero(), "a hold at the tip needs no run")
	}
	DeferCleanup(d.reportFailure, NodeTimeout(time.Minute))
	return d
}

func (d badDay) reportFailure(ctx SpecContext) {
	if CurrentSpecReport().Failed() {
		GinkgoWriter.Println(fieldOf(ctx, d.held.Name, "fluxtriggers,argocdtriggers,gittargets", `{range .items[*]}{.status}{"\n"}{end}`))
		GinkgoWriter.Println(warnings(ctx, d.held.Name))
	}
}

func (d badDay) both() []*scene.Team { return []*scene.Team{d.held, d.alone} }

// kubectl runs a command as Alice on both sides.
func (d badDay) kubectl(ctx context.Context, command string) {
	GinkgoHelper()
	for _, t := range d.both() {
		badEdit(ctx, t, command)
	}
}

// commit is kubectl, and returns the commit of the held side.
func (d badDay) commit(ctx context.Context, command string) string {
	GinkgoHelper()
	before := head(ctx, d.held)
	d.kubectl(ctx, command)
	Eventually(ctx, head).WithArguments(d.held).WithTimeout(time.Minute).ShouldNot(Equal(before), command)
	return head(ctx, d.held)
}

// edit is commit, and waits until the holder has agreed that the commit needs no run.
func (d badDay) edit(ctx context.Context, command string) string {
	GinkgoHelper()
	commit := d.commit(ctx, command)
	Expect(d.held.AwaitNoRun(ctx, commit)).To(Succeed(), command)
	return commit
}

// refuse is kubectl, and waits until the held side has refused the edit with a text.
func (d badDay) refuse(ctx context.Context, command, text string) {
	GinkgoHelper()
	badEdit(ctx, d.alone, command)
	refusedEdit(ctx, d.held, command, text)
}

// push replaces texts in a file of both repositories, and tells the appliers. It does not wait.
func (d badDay) push(ctx context.Context, file string, oldAndNew ...string) {
	GinkgoHelper()
	for _, t := range d.both() {
		text, err := world.Git.ReadFile(ctx, t.Name, "main", file)
		Expect(text, err).To(ContainSubstring(oldAndNew[0]))
		commit := push(ctx, t, "Release", map[string]string{file: strings.NewReplacer(oldAndNew...).Replace(text)})
		if t.ArgoCD {
			application{t.Name}.refresh(ctx)
		} else {
			by(ctx, t, "gitrepository", fmt.Sprintf(`{"metadata":{"annotations":{"reconcile.fluxcd.io/requestedAt":%q}}}`, commit))
		}
	}
}

// applied waits until a run has applied the tip on each side.
func (d badDay) applied(ctx context.Context) {
	GinkgoHelper()
	Expect(d.held.AwaitApplied(ctx, head(ctx, d.held))).Error().NotTo(HaveOccurred())
	revision := func() string {
		if d.alone.ArgoCD {
			return application{d.alone.Name}.field(ctx, "{.status.history[*].revision}")
		}
		return kustomization(ctx, d.alone).Status.LastAppliedRevision
	}
	Eventually(ctx, revision).WithTimeout(time.Minute).Should(HaveSuffix(head(ctx, d.alone)))
}

// git runs commands in a new clone of the held side's repository.
func (d badDay) git(ctx context.Context, commands string) {
	GinkgoHelper()
	shellIn(ctx, GinkgoT().TempDir(), fmt.Sprintf("git clone -q %q .\ngit config user.name Bob\ngit config user.email %s\n%s",
		filepath.Join(world.Git.Dir(), d.held.Name+".git"), cluster.Bob, commands))
}

// revert pushes the reverts of commits. The twin has no such commits, so its story takes the edits back with kubectl.
func (d badDay) revert(ctx context.Context, commits string) {
	GinkgoHelper()
	d.git(ctx, "git revert --no-edit "+commits+"\ngit push -q")
}

// runs returns the number of operations that the held side's trigger has on record.
func (d badDay) runs(ctx context.Context) int {
	GinkgoHelper()
	trigger, err := d.held.AnyTrigger(ctx)
	Expect(err).NotTo(HaveOccurred())
	status := trigger.Reported()
	tokens := sets.New[string]()
	for _, operation := range status.History {
		tokens.Insert(operation.Token)
	}
	if status.Operation != nil {
		tokens.Insert(status.Operation.Token)
	}
	return tokens.Len()
}

func (d badDay) field(ctx context.Context, object, path string) string {
	GinkgoHelper()
	return fieldOf(ctx, d.held.Name, object, path)
}

// bothHave expects a value on both sides.
func (d badDay) bothHave(ctx context.Context, object, path, value string) {
	GinkgoHelper()
	for _, t := range d.both() {
		Expect(fieldOf(ctx, t.Name, object, path)).To(Equal(value), "%s in %s", object, t.Name)
	}
}

// noWorse expects no more effects on the held side than the twin has, plus the allowed ones. It returns those of the held side.
func (d badDay) noWorse(ctx context.Context, allowed scene.Effects) scene.Effects {
	GinkgoHelper()
	alone, err := d.tallies[d.alone].Effects(ctx)
	Expect(err).NotTo(HaveOccurred())
	held, err := d.tallies[d.held].Effects(ctx)
	Expect(err).NotTo(HaveOccurred())
	Expect(held.Rollouts).To(BeNumerically("<=", alone.Rollouts+allowed.Rollouts), "rollouts")
	Expect(held.Hooks).To(BeNumerically("<=", alone.Hooks+allowed.Hooks), "hook runs")
	Expect(held.Secrets).To(BeNumerically("<=", alone.Secrets+allowed.Secrets), "changes of Secrets")
	return held
}
