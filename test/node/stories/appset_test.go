package stories

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/test/cluster"
	"github.com/holdfast-gitops/holdfast/test/cluster/gitserver"
	"github.com/holdfast-gitops/holdfast/test/scene"
)

// argoCDFleet is a repository and an ApplicationSet with the same name. Each app has a folder and a namespace with the app's name.
type argoCDFleet struct{ name string }

// newArgoCDFleet removes Holdfast and all other apps, and creates a repository with a folder for each app. Argo CD may only read it.
func newArgoCDFleet(ctx context.Context, name string, apps ...string) argoCDFleet {
	GinkgoHelper()
	withoutHoldfast(ctx)
	withoutTeams(ctx)
	Expect(world.StartApplicationSets(ctx)).To(Succeed())
	for _, app := range apps {
		Expect(world.CreateNamespace(ctx, app)).To(Succeed())
	}
	Expect(world.Git.AddRepo(ctx, name, scene.Levels("info", apps...))).To(Succeed())
	Expect(world.Git.DenyPush(name, cluster.GitFlux)).To(Succeed())
	Expect(world.Apply(ctx, fmt.Sprintf(`
apiVersion: v1
kind: Secret
metadata: {name: %s, namespace: argocd, labels: {argocd.argoproj.io/secret-type: repository}}
stringData: {url: %q, username: %q, password: %q}
`, name, world.Git.URL(name), cluster.GitFlux, world.Git.Password(cluster.GitFlux)))).To(Succeed())
	return argoCDFleet{name: name}
}

// spec returns the spec of an Application that syncs on its own and heals itself, as YAML in one line.
func (f argoCDFleet) spec(app string) string {
	return fmt.Sprintf(`{project: default, source: {repoURL: %q, targetRevision: main, path: "apps/%[2]s"}, `+
		`destination: {server: "https://kubernetes.default.svc", namespace: %[2]q}, syncPolicy: {automated: {selfHeal: true, prune: true}}}`,
		world.Git.URL(f.name), app)
}

// generate creates the ApplicationSet, and waits until Argo CD has synced its apps.
func (f argoCDFleet) generate(ctx context.Context, apps ...string) {
	GinkgoHelper()
	Expect(world.Apply(ctx, fmt.Sprintf(`
apiVersion: argoproj.io/v1alpha1
kind: ApplicationSet
metadata: {name: %s, namespace: argocd}
spec:
  generators: [{list: {elements: [{app: %s}]}}]
  template:
    metadata: {name: "{{app}}"}
    spec: %s
`, f.name, strings.Join(apps, "}, {app: "), f.spec("{{app}}")))).To(Succeed())
	areSynced(ctx, "info", apps...)
}

// deploys pushes a level to the apps, and waits until it is synced. A refresh stands in for the webhook of a Git host.
func (f argoCDFleet) deploys(ctx context.Context, level string, apps ...string) {
	GinkgoHelper()
	author := gitserver.Author{Name: "Carol", Email: colleague}
	Expect(world.Git.Commit(ctx, f.name, gitserver.Branch, author, "Change it", scene.Levels(level, apps...))).Error().NotTo(HaveOccurred())
	refresh(ctx, apps...)
	areSynced(ctx, level, apps...)
}

// refresh has Argo CD compare the apps with the tip of their branch, and waits for that.
func refresh(ctx context.Context, apps ...string) {
	GinkgoHelper()
	shell(ctx, "kubectl -n argocd annotate --overwrite applications "+strings.Join(apps, " ")+" argocd.argoproj.io/refresh=normal")
	for _, app := range apps {
		eventuallyField(ctx, cluster.ArgoCDNamespace, "application/"+app, `{.metadata.annotations.argocd\.argoproj\.io/refresh}`).Should(BeEmpty())
	}
}

// areSynced waits until the apps have a level, and their syncs have ended.
func areSynced(ctx context.Context, level string, apps ...string) {
	GinkgoHelper()
	for _, app := range apps {
		eventuallyField(ctx, app, "configmap/settings", "{.data.level}").Should(Equal(level), app)
		eventuallyField(ctx, cluster.ArgoCDNamespace, "application/"+app, "{.status.sync.status} {.status.operationState.phase}{.operation}").
			Should(Equal("Synced Succeeded"), app)
	}
}

// haveHold waits until the triggers of the apps report a hold of that type. Automated sync must be on exactly under a local hold.
func haveHold(ctx context.Context, hold v1alpha1.HoldType, apps ...string) {
	GinkgoHelper()
	automated := `{"prune":true,"selfHeal":true}`
	if hold == v1alpha1.HoldStored {
		automated = `{"enabled":false,"prune":true,"selfHeal":true}`
	}
	for _, app := range apps {
		eventuallyField(ctx, cluster.ArgoCDNamespace, "argocdtrigger/"+app, conditionStatus("Held")+" {.status.hold.type}{.status.pause}").
			Should(Equal("True "+string(hold)), app)
		eventuallyField(ctx, cluster.ArgoCDNamespace, "application/"+app, "{.spec.syncPolicy.automated}").Should(MatchJSON(automated), app)
	}
}

// lastSyncs returns a text that changes when a sync of any Application is requested or begins.
func lastSyncs(ctx context.Context) string {
	GinkgoHelper()
	return liveField(ctx, cluster.ArgoCDNamespace, "applications",
		`{range .items[*]}{.metadata.name} {.status.operationState.startedAt} {.status.operationState.operation.initiatedBy} {.operation}; {end}`)
}

// withBotToken returns the start of a script that runs in a folder with the file token. The bot may push to the world's Git server with it.
func withBotToken() string {
	GinkgoHelper()
	const token = "made-up-token"
	world.Git.AddUser(bot, token)
	home := GinkgoT().TempDir()
	Expect(os.WriteFile(filepath.Join(home, "token"), []byte(token+"\n"), 0o600)).To(Succeed())
	return "cd " + home + "\n"
}

// editsSurvive lets alice change the level of the apps each second while step runs. Each edit makes Argo CD try to heal its app.
// The last edit must reach Git under her name, no edit may be undone even for a moment, and no Application may be synced.
func (f argoCDFleet) editsSurvive(ctx context.Context, apps []string, step func()) {
	GinkgoHelper()
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	syncs := lastSyncs(ctx)
	witnesses := map[string]*scene.Witness{}
	for _, app := range apps {
		team := scene.Team{Options: scene.Options{Name: app}, World: world}
		witness, err := team.Witness(ctx, corev1.SchemeGroupVersion.WithKind("ConfigMap"), "settings", "data", "level")
		Expect(err).NotTo(HaveOccurred())
		witnesses[app] = witness
	}

	levels := editLevelsDuring(ctx, apps, step)
	for _, app := range apps {
		f.isCommitted(ctx, app, levels[len(levels)-1])
	}
	refresh(ctx, apps...)
	for app, witness := range witnesses {
		values, err := witness.Values()
		Expect(err).NotTo(HaveOccurred())
		Expect(values[1:]).To(Equal(levels), "the levels that %s has had", app)
	}
	Expect(lastSyncs(ctx)).To(Equal(syncs), "the syncs before the edits: %s", syncs)
}

// editLevelsDuring gives the apps a new level each second as alice, from before step until after it. It returns the levels.
func editLevelsDuring(ctx context.Context, apps []string, step func()) (levels []string) {
	GinkgoHelper()
	alice, err := world.Client(cluster.Alice)
	Expect(err).NotTo(HaveOccurred())
	editAll := func() {
		level := "at-" + time.Now().UTC().Format("15-04-05.000") // the time helps to find a failure in the logs
		levels = append(levels, level)
		patch := client.RawPatch(types.MergePatchType, fmt.Appendf(nil, `{"data":{"level":%q}}`, level))
		for _, app := range apps {
			settings := &corev1.ConfigMap{ObjectMeta: metav1.ObjectMeta{Namespace: app, Name: "settings"}}
			Expect(alice.Patch(ctx, settings, patch, client.FieldOwner("kubectl-patch"))).To(Succeed())
		}
	}
	editAll()
	ended := make(chan bool, 1) // gets true only if step has passed
	go func() {
		defer close(ended)
		defer GinkgoRecover()
		step()
		ended <- true
	}()
	for range time.Tick(time.Second) {
		editAll()
		select {
		case passed := <-ended:
			Expect(passed).To(BeTrue())
			return levels
		default:
		}
	}
	return levels
}

// isCommitted waits until the branch has the level of an app, and checks that alice is the last author of that file.
func (f argoCDFleet) isCommitted(ctx context.Context, app, level string) {
	GinkgoHelper()
	file := "apps/" + app + "/settings.yaml"
	Eventually(ctx, world.Git.ReadFile).WithArguments(f.name, gitserver.Branch, file).WithTimeout(podBound).WithPolling(time.Second).
		Should(Equal(scene.Settings(app, level)))
	var commits []gitserver.Commit
	Expect(world.Git.Log(ctx, f.name, gitserver.Branch)).To(ContainElement(HaveField("Files", ConsistOf(file)), &commits))
	Expect(commits[0].AuthorEmail).To(Equal(cluster.Alice))
}
