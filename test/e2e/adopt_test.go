package e2e

import (
	"context"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/test/cluster"
	"github.com/holdfast-gitops/holdfast/test/scene"
)

// adoptKinds are the kinds of the objects that holdfast adopt and its HoldPolicy create.
const adoptKinds = "gittargets,watchrules,gitopssources,fluxtriggers,argocdtriggers,gitproviders,secrets"

// adopt runs holdfast adopt as the administrator, with a credential that may push.
func adopt(ctx context.Context, args ...string) spoken {
	GinkgoHelper()
	token := filepath.Join(GinkgoT().TempDir(), "token")
	Expect(os.WriteFile(token, []byte(world.Git.Password(cluster.GitHoldfast)+"\n"), 0o600)).To(Succeed())
	return holdfast(ctx, cluster.Admin, append([]string{"adopt", "--timeout=90s", "--username", cluster.GitHoldfast, "--password-file", token}, args...)...)
}

// adoptedIn returns the HoldPolicies of a namespace, their objects and the Secrets of holdfast adopt, with their generations.
func adoptedIn(ctx context.Context, namespace string) string {
	const lines = `jsonpath={range .items[*]}{.kind} {.metadata.name} {.metadata.uid} {.metadata.generation}{"\n"}{end}`
	return kubectl(ctx, cluster.Admin, "-n", namespace, "get", "holdpolicies", "-o", lines) +
		kubectl(ctx, cluster.Admin, "-n", namespace, "get", adoptKinds, "-l", "app.kubernetes.io/managed-by in (holdfast-adopt,holdfast-policy)", "-o", lines)
}

// adoptedFor returns those lines of adoptedIn that name a team, because other stories may have objects in the namespace too.
func adoptedFor(ctx context.Context, namespace, team string) []string {
	return slices.DeleteFunc(strings.Split(adoptedIn(ctx, namespace), "\n"), func(line string) bool { return !strings.Contains(line, team) })
}

// allowAdopt lets gitmirror serve the HoldPolicies of a namespace, as the chart does. At the end of the story, it deletes the policies
// that have an app of the team, and the team's Secrets of holdfast adopt.
func allowAdopt(ctx context.Context, namespace, team string) {
	GinkgoHelper()
	Expect(world.AllowHoldPolicies(ctx, namespace)).To(Succeed())
	// In a world with the chart, gitmirror has the chart's account.
	Expect(world.Apply(ctx, fmt.Sprintf(`---
{apiVersion: rbac.authorization.k8s.io/v1, kind: RoleBinding, metadata: {name: policies-for-the-chart, namespace: %s},
  roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: holdfast-gitmirror-policy},
  subjects: [{kind: ServiceAccount, namespace: %s, name: holdfast-gitmirror}]}`, namespace, cluster.HoldfastNamespace))).To(Succeed())
	DeferCleanup(func(ctx SpecContext) {
		policies := fieldOf(ctx, namespace, "holdpolicies", `{range .items[*]}holdpolicy/{.metadata.name} {.status.appliers[*].name}{"\n"}{end}`)
		secrets := kubectl(ctx, cluster.Admin, "-n", namespace, "get", "secrets", "-l", "app.kubernetes.io/managed-by=holdfast-adopt", "-o", "name")
		for line := range strings.Lines(policies + "\n" + secrets) {
			if strings.Contains(line, team) {
				kubectl(ctx, cluster.Admin, "-n", namespace, "delete", "--wait=false", "--ignore-not-found", strings.Fields(line)[0])
			}
		}
	}, NodeTimeout(time.Minute))
}

// dissolvePolicy deletes the only HoldPolicy of a namespace, and leaves its objects with the marks of a holdfast adopt that needed no policy.
func dissolvePolicy(ctx context.Context, namespace string) {
	GinkgoHelper()
	kubectl(ctx, cluster.Admin, "-n", namespace, "delete", "holdpolicies", "--all", "--cascade=orphan", "--timeout=60s")
	ofPolicy := []string{"-n", namespace, adoptKinds + ",roles,rolebindings", "-l", v1alpha1.PolicyLabel}
	kubectl(ctx, cluster.Admin, slices.Concat([]string{"annotate"}, ofPolicy, []string{v1alpha1.PlannedAnnotation + "-"})...)
	kubectl(ctx, cluster.Admin, slices.Concat([]string{"label", "--overwrite"}, ofPolicy, []string{v1alpha1.PolicyLabel + "-", "app.kubernetes.io/managed-by=holdfast-adopt"})...)
}

// remedyOf returns the lines of the first remedy that holdfast adopt prints.
func remedyOf(out string) string {
	var lines []string
	for _, match := range regexp.MustCompile(`(?m)^    (.*)$`).FindAllStringSubmatch(out, -1) {
		lines = append(lines, match[1])
	}
	return strings.Join(lines, "\n") + "\n"
}

// followRemedy runs the commands of a remedy as the administrator.
func followRemedy(ctx context.Context, out string) {
	GinkgoHelper()
	cmd := exec.CommandContext(ctx, "sh", "-eu", "-c", remedyOf(out))
	cmd.Env = []string{"PATH=" + filepath.Dir(world.KubectlPath()), "HOME=" + GinkgoT().TempDir(), "KUBECONFIG=" + world.Kubeconfig(cluster.Admin)}
	printed, err := cmd.CombinedOutput()
	Expect(err).NotTo(HaveOccurred(), string(printed))
}

var _ = Describe("holdfast adopt", Label("adopt"), func() {
	It("holds a Kustomization once it may push, gives no file to the objects of programs, and changes nothing the second time", Label("first"), storyBound, func(ctx SpecContext) {
		files := scene.Web("adopt-one")
		files["apps/role.yaml"] = "{apiVersion: rbac.authorization.k8s.io/v1, kind: Role, metadata: {name: 'shop:reader'}}\n"
		files["apps/class.yaml"] = "{apiVersion: scheduling.k8s.io/v1, kind: PriorityClass, metadata: {name: adopt-one}, value: 1}\n"
		t := team(ctx, scene.Options{Name: "adopt-one", Files: files, NoHold: true})
		allowAdopt(ctx, cluster.FluxNamespace, t.Name)
		Expect(world.Git.DenyPush(t.Name, cluster.GitFlux)).To(Succeed())
		kubectl(ctx, cluster.Deployer, "-n", t.Name, "create", "configmap", "by-pipeline", "--from-literal=a=b")
		kubectl(ctx, cluster.Deployer, "-n", t.Name, "create", "configmap", "by-operator", "--from-literal=a=b", "--field-manager=operator")
		name, tip := "kustomization/"+t.Name, head(ctx, t)

		By("without a credential, and with one that may only read, nothing is left")
		for want, said := range map[string]spoken{
			"give a credential that may push": holdfast(ctx, cluster.Admin, "adopt", name),
			"the credential may not push":     holdfast(ctx, cluster.Admin, "adopt", name, "--copy-credentials", "--yes"),
			"in the namespace flux-system":    holdfast(ctx, cluster.Admin, "adopt", name, "--secret", "elsewhere", "--yes"),
		} {
			Expect(said.out + said.errs).To(ContainSubstring(want))
			Expect(said.code).To(Equal(1))
		}
		Expect(adoptedFor(ctx, cluster.FluxNamespace, t.Name)).To(BeEmpty())
		Expect(kustomization(ctx, t).Spec.Suspend).To(BeFalse())
		Expect(head(ctx, t)).To(Equal(tip))

		said := adopt(ctx, name) // an object that Git lacks is no reason to ask
		Expect(said.code).To(BeZero(), said.errs)
		Expect(said.out).To(MatchRegexp(`, branch main, folder apps\n  temporary: .*\n  refused: .*\n  secret: +flux-system/adopt-one-[\w-]+ gets the credential\n`))
		Expect(said.out).To(ContainSubstring(`, User ` + cluster.Deployer + ` may save, and read the GitTarget and its trigger
  mirrors:   configmaps, serviceaccounts, services, daemonsets.apps, deployments.apps, statefulsets.apps, horizontalpodautoscalers.autoscaling, ` +
			`cronjobs.batch, ingresses.networking.k8s.io, networkpolicies.networking.k8s.io, poddisruptionbudgets.policy in adopt-one
  left out:  priorityclasses.scheduling.k8s.io (only with --cluster-scoped), roles.rbac.authorization.k8s.io (only with --rbac)
HoldPolicy flux-system/adopt-one
`))
		Expect(said.out).To(HaveSuffix("Kustomization flux-system/adopt-one is held by the trigger flux-system/adopt-one\n"))
		Expect(fieldOf(ctx, cluster.FluxNamespace, "holdpolicy/"+t.Name, "{.spec.apps[*]}: {.status.summary}")).To(Equal("adopt-one: 1 held"))
		Expect(fieldOf(ctx, cluster.FluxNamespace, "fluxtrigger/"+t.Name, "{.spec.driftCorrection} {.spec.pushDelay} {.spec.onPush}{.spec.historyLimit}")).
			To(Equal("Enabled 1s 5"))
		kubectl(ctx, cluster.Deployer, "-n", t.Name, "scale", "deployment/web", "--replicas=3")
		editLevel(ctx, cluster.Alice, t.Name, "debug")
		c, err := t.AwaitCommit(ctx, tip, cluster.Alice)
		Expect(err).NotTo(HaveOccurred())
		Expect(world.Git.Files(ctx, t.Name, c.Hash)).To(ConsistOf("README.md", "apps/class.yaml", "apps/role.yaml", "apps/settings.yaml", "apps/web.yaml"))
		Expect(world.Git.ReadFile(ctx, t.Name, c.Hash, "apps/web.yaml")).To(Equal(files["apps/web.yaml"]), "a service account is no editor")

		By("a second run needs no credential")
		before := adoptedFor(ctx, cluster.FluxNamespace, t.Name)
		Expect(holdfast(ctx, cluster.Admin, "adopt", name).code).To(BeZero())
		Expect(adoptedFor(ctx, cluster.FluxNamespace, t.Name)).To(Equal(before))

		By("a grant is printed, and not given")
		wider := []string{"adopt", name, "--rbac", "--cluster-scoped", "--gate"}
		said = holdfast(ctx, cluster.Admin, wider...)
		Expect(said.out).To(ContainSubstring("gitmirror may not read priorityclasses.scheduling.k8s.io"))
		Expect(adoptedFor(ctx, cluster.FluxNamespace, t.Name)).To(Equal(before))
		followRemedy(ctx, said.out)
		Eventually(func() int { return holdfast(ctx, cluster.Admin, wider...).code }, 20*time.Second, time.Second).Should(BeZero())
		Expect(fieldOf(ctx, cluster.FluxNamespace, "watchrule/adopt-one.adopt-one", "{..resources[*]}")).To(Equal(
			"configmaps serviceaccounts services daemonsets deployments statefulsets horizontalpodautoscalers cronjobs ingresses networkpolicies poddisruptionbudgets roles"))
		kubectl(ctx, cluster.Admin, "-n", cluster.FluxNamespace, "wait", "--for=condition=Ready", "gitopssource/"+t.Name, "--timeout=60s")

		By("the shell completes names")
		for typed, want := range map[string]string{"adopt kustomization/adopt-o": name, "release flux-system/adopt-o": "flux-system/adopt-one", "release -n flux-system adopt-o": t.Name} {
			path, err := command()
			Expect(err).NotTo(HaveOccurred())
			cmd := exec.CommandContext(ctx, path, strings.Fields("__complete "+typed)...)
			cmd.Env = []string{"KUBECONFIG=" + world.Kubeconfig(cluster.Admin)}
			Expect(cmd.Output()).To(BeEquivalentTo(want + "\n:4\n"))
		}
	})

	It("exports a policy that holds, without a credential in it, and the same again", Label("soak"), storyBound, func(ctx SpecContext) {
		t := team(ctx, scene.Options{Name: "adopt-export", NoHold: true})
		home := cluster.FluxNamespace
		allowAdopt(ctx, home, t.Name)
		args := []string{"adopt", "-n", home, "ks/" + t.Name, "--export", "--secret", "adopt-export-push"}
		said := holdfast(ctx, cluster.Admin, append(args, "--gate")...)
		Expect(said.code).To(BeZero(), said.errs)
		Expect(said.errs).To(ContainSubstring("Secret flux-system/adopt-export-push"))
		Expect(adoptedFor(ctx, home, t.Name)).To(BeEmpty())
		kubectl(ctx, cluster.Admin, "-n", home, "create", "secret", "generic", "adopt-export-push",
			"--from-literal=username="+cluster.GitHoldfast, "--from-literal=password="+world.Git.Password(cluster.GitHoldfast))
		Expect(world.Apply(ctx, said.out)).To(Succeed())
		awaitField(ctx, home, "holdpolicy/"+t.Name, "{.status.summary}", "1 held")
		kubectl(ctx, cluster.Admin, "-n", home, "wait", "--for=condition=Ready", "gittarget/"+t.Name, "gitopssource/"+t.Name, "--timeout=60s")
		Expect(holdfast(ctx, cluster.Admin, args...).out).To(Equal(said.out))
	})

	It("holds the 24 Kustomizations of a bootstrap, and release hands them back", Label("soak"), SpecTimeout(6*time.Minute), func(ctx SpecContext) {
		f := newFleet(ctx, "adopt-all", 24, 4)
		allowAdopt(ctx, f.Name, f.Name)
		by(ctx, f.Team, "gitrepository", `{"spec":{"interval":"1m","ref":{"branch":null,"name":"refs/heads/main"}}}`)
		kubectl(ctx, cluster.Admin, "-n", f.Name, "wait", "--for=condition=Ready", "kustomizations", "--all", "--timeout=3m")
		said := adopt(ctx, "kustomization/"+f.Name)
		Expect(said.out).To(ContainSubstring("a parent needs no hold"))
		Expect(said.code).To(Equal(1))

		said = adopt(ctx, "--all", "-n", f.Name, "--yes", "-o", "json")
		Expect(said.code).To(BeZero(), said.errs)
		var results []struct{ Outcome string }
		Expect(json.Unmarshal([]byte(said.out), &results)).To(Succeed())
		Expect(results).To(And(HaveLen(24), HaveEach(HaveField("Outcome", "Held"))))
		Expect(said.errs).To(ContainSubstring("24 apps: 24 held"))
		Expect(strings.Count(said.errs, "\n")).To(BeNumerically("<=", 40), said.errs)
		Expect(strings.Fields(fieldOf(ctx, f.Name, "kustomizations", `{..annotations.holdfast\.dev/held-by}`))).To(HaveLen(24))
		Expect(strings.Fields(fieldOf(ctx, f.Name, "gitproviders", "{..metadata.name}"))).To(HaveLen(1))
		before := head(ctx, f.Team)
		editLevel(ctx, cluster.Bob, f.Children[23], "debug")
		c, err := f.AwaitCommit(ctx, before, cluster.Bob)
		Expect(err).NotTo(HaveOccurred())
		Expect(c.Files).To(ConsistOf("apps/" + f.Children[23] + "/settings.yaml"))

		Expect(holdfast(ctx, cluster.Admin, append([]string{"release", "-n", f.Name}, f.Children...)...).code).To(BeZero())
		Expect(fieldOf(ctx, f.Name, "kustomizations", `{..annotations.holdfast\.dev/held-by}{.items[?(@.spec.suspend==true)].metadata.name}`)).To(BeEmpty())
		Expect(levelIn(ctx, f.Children[23])).To(Equal("debug"))
	})

	It("for a stored hold prints one patch for a parent that applies spec.suspend, which frees all its children", Label("soak"), storyBound, func(ctx SpecContext) {
		f := newFleet(ctx, "adopt-parent", 2, 0)
		allowAdopt(ctx, f.Name, f.Name)
		for _, child := range f.Children {
			file := "cluster/" + child + ".yaml"
			text, err := world.Git.ReadFile(ctx, f.Name, "main", file)
			Expect(err).NotTo(HaveOccurred())
			push(ctx, f.Team, "Spell it out", map[string]string{file: text + "  suspend: false\n"})
		}
		by(ctx, f.Team, "gitrepository", stamp)
		var said spoken
		Eventually(func() int {
			said = adopt(ctx, "--hold=stored", "--all", "-n", f.Name, "--dry-run")
			return strings.Count(said.out, "applies its spec.suspend")
		}, time.Minute, time.Second).Should(Equal(2))
		Expect(strings.Count(said.out, "remedy:")).To(Equal(1))
		by(ctx, f.Team, "kustomization", "spec:\n  "+strings.ReplaceAll(remedyOf(said.out), "\n", "\n  "))
		Eventually(func() int {
			return strings.Count(adopt(ctx, "--hold=stored", "--all", "-n", f.Name, "--yes").out, "is held by")
		}, time.Minute, time.Second).Should(Equal(2))
	})
})

var _ = Describe("holdfast adopt, with Argo CD,", Label("adopt", "argocd"), func() {
	BeforeEach(runArgoCD, NodeTimeout(30*time.Minute)) // a cold build is most of it

	It("holds an Application that follows HEAD, with a copy of its credential", storyBound, func(ctx SpecContext) {
		t := team(ctx, scene.Options{Name: "adopt-argo", ArgoCD: true, NoHold: true})
		allowAdopt(ctx, cluster.ArgoCDNamespace, t.Name)
		a := application{t.Name}
		a.patch(ctx, `{"spec":{"source":{"targetRevision":"HEAD"}}}`)
		a.refresh(ctx)
		said := holdfast(ctx, cluster.Admin, "adopt", "application/"+t.Name, "--copy-credentials", "--timeout=90s")
		Expect(said.code).To(BeZero(), said.errs)
		Expect(t.Application(ctx)).To(HaveField("Automates()", true))
		Expect(fieldOf(ctx, cluster.ArgoCDNamespace, "argocdtrigger/"+t.Name, `{.status.conditions[?(@.type=="Held")].reason}`)).To(BeEquivalentTo(v1alpha1.ReasonHeldLocally))
		Expect(fieldOf(ctx, cluster.ArgoCDNamespace, "gittarget/"+t.Name, "{.spec.branch} {.spec.editors.serviceAccounts[*]}")).To(Equal("main argocd/argocd-server"))
		before := head(ctx, t)
		editLevel(ctx, cluster.Alice, t.Name, "debug")
		_, err := t.AwaitCommit(ctx, before, cluster.Alice)
		Expect(err).NotTo(HaveOccurred())
	})

	It("for a stored hold prints one patch for a parent Application, which frees all its children", Label("soak"), storyBound, func(ctx SpecContext) {
		const name = "adopt-apps"
		files := scene.Levels("info", name+"-a", name+"-b")
		resources := "resources: [adopt-apps-a.yaml, adopt-apps-b.yaml]\n"
		files["root/kustomization.yaml"] = resources
		for _, child := range []string{name + "-a", name + "-b"} {
			Expect(world.CreateNamespace(ctx, child)).To(Succeed())
			files["root/"+child+".yaml"] = fmt.Sprintf(`apiVersion: argoproj.io/v1alpha1
kind: Application
metadata: {name: %[1]s, namespace: argocd, labels: {story: adopt}}
spec:
  project: default
  source: {repoURL: %[2]q, path: apps/%[1]s, targetRevision: main}
  destination: {server: "https://kubernetes.default.svc", namespace: %[1]s}
  syncPolicy: {automated: {selfHeal: true}}
`, child, world.Git.URL(name))
		}
		t := team(ctx, scene.Options{Name: name, Path: "root", Files: files, ArgoCD: true, NoHold: true})
		allowAdopt(ctx, cluster.ArgoCDNamespace, t.Name)
		var said spoken
		Eventually(func() int {
			said = adopt(ctx, "--hold=stored", "-l", "story=adopt", "--dry-run")
			return strings.Count(said.out, "Application argocd/adopt-apps applies it")
		}, time.Minute, time.Second).Should(Equal(2))
		Expect(strings.Count(said.out, "remedy:")).To(Equal(1))
		push(ctx, t, "Leave the syncs to Holdfast", map[string]string{"root/kustomization.yaml": resources + remedyOf(said.out)})
		application{name}.refresh(ctx)
		Eventually(func() int {
			return strings.Count(adopt(ctx, "--hold=stored", "-l", "story=adopt", "--yes").out, "is held by")
		}, time.Minute, time.Second).Should(Equal(2))
		Expect(application{name + "-a"}.field(ctx, "{.spec.syncPolicy.automated}")).To(MatchJSON(`{"enabled":false,"selfHeal":true}`))
	})

	It("for a stored hold prints one command for an ApplicationSet, and skips one that syncs by itself", Label("soak"), storyBound, func(ctx SpecContext) {
		t := team(ctx, scene.Options{Name: "adopt-set", ArgoCD: true, NoHold: true})
		allowAdopt(ctx, cluster.ArgoCDNamespace, t.Name)
		Expect(world.Apply(ctx, `apiVersion: argoproj.io/v1alpha1
kind: ApplicationSet
metadata: {name: teams, namespace: argocd}
spec:
  generators: []
  template: {metadata: {}, spec: {project: default, destination: {}, syncPolicy: {automated: {prune: true}}}}
`)).To(Succeed())
		// The world has no controller for ApplicationSets, so the story makes the Application one of the set.
		application{t.Name}.patch(ctx, `{"metadata":{"ownerReferences":[{"apiVersion":"argoproj.io/v1alpha1","kind":"ApplicationSet","name":"teams","controller":true,"uid":%q}]}}`,
			fieldOf(ctx, cluster.ArgoCDNamespace, "applicationset/teams", "{.metadata.uid}"))
		followRemedy(ctx, adopt(ctx, "--hold=stored", "applicationset/teams").out)
		Expect(fieldOf(ctx, cluster.ArgoCDNamespace, "applicationset/teams", "{.spec.template.spec.syncPolicy.automated}")).To(MatchJSON(`{"enabled":false,"prune":true}`))
		patched(ctx, cluster.ArgoCDNamespace, "applicationset", "teams", `{"spec":{"strategy":{"type":"RollingSync"}}}`)
		Expect(adopt(ctx, "--hold=stored", "applicationset/teams").out).To(ContainSubstring("is skipped: ApplicationSet argocd/teams syncs it by the strategy RollingSync"))
	})
})
