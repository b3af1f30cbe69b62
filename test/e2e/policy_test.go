package e2e

import (
	"context"
	"fmt"
	"maps"
	"strings"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"

	"github.com/holdfast-gitops/holdfast/test/cluster"
	"github.com/holdfast-gitops/holdfast/test/scene"
)

const monthBound = SpecTimeout(8 * time.Minute)

// expectShortAdopt checks the share of holdfast adopt in the 60 lines of the quick start with four apps. holdfast install may print 20.
// The last 10 are for the causes of waits, whose number depends on the machine.
func expectShortAdopt(said spoken) {
	GinkgoHelper()
	out := said.out + said.errs
	Expect(strings.Count(out, "\n")-strings.Count(out, "  waiting: ")).To(BeNumerically("<=", 30), out)
}

// playMonth changes an estate with pushes alone, after the two commands of the quick start.
func playMonth(ctx context.Context, name string, argoCD bool) {
	e, web := newEstate(ctx, name, argoCD)
	selection := []string{"-n", e.home, "-l", e.selector(), "--follow"}

	By("the estate has four apps, and one with only a cluster-scoped object")
	classes := estateApp{name: name + "-classes", folder: "apps/classes", namespace: web.namespace}
	added, removed := e.declare(classes), map[string]string{classes.file(): ""}
	added[classes.folder+"/class.yaml"] = "{apiVersion: scheduling.k8s.io/v1, kind: PriorityClass, metadata: {name: " + classes.name + "}, value: 1}\n"
	var others []estateApp
	for _, word := range []string{"blog", "mail", "wiki"} {
		other := e.app(ctx, word)
		maps.Copy(added, e.filesOf(other, "info"))
		others, removed[other.file()] = append(others, other), ""
	}
	e.push(ctx, "Add apps", added)
	for _, other := range append(others, classes) {
		e.awaitApplied(ctx, other)
	}

	By("a policy watches, and then holds")
	said := holdfast(ctx, cluster.Admin, append([]string{"adopt", "--watch", "--timeout=90s"}, selection...)...)
	Expect(said.code).To(BeZero(), said.errs)
	Expect(said.out).To(ContainSubstring(web.name + " is watched"))
	expectShortAdopt(said)
	said = adopt(ctx, append(selection, "--yes")...)
	Expect(said.code).To(BeZero(), said.errs)
	Expect(said.out).To(ContainSubstring(web.name + " is held"))
	Expect(said.out).To(ContainSubstring("4 held, 1 skipped"))
	expectShortAdopt(said)
	policy := fieldOf(ctx, e.home, e.triggerKind()+"/"+web.name, `{.metadata.labels.holdfast\.dev/policy}`)
	DeferCleanup(func(ctx SpecContext) {
		kubectl(ctx, cluster.Admin, "-n", e.home, "delete", "holdpolicy", policy, "--ignore-not-found")
	}, NodeTimeout(time.Minute))
	e.works(ctx, web, "at-first")

	By("the app with only a cluster-scoped object is no problem")
	e.awaitSaid(ctx, classes, "^LeftOut NothingToMirror ")
	Expect(holdfast(ctx, cluster.Admin, "status", "-n", e.home).out).
		To(And(MatchRegexp(`(?m)/`+classes.name+` +False .* -$`), ContainSubstring("it needs no hold")))
	Expect(holdfast(ctx, cluster.Admin, "doctor").out).NotTo(ContainSubstring(classes.name))
	e.push(ctx, "Remove apps", removed)

	By("a push adds an app, whose editors may ask about their edits")
	db := e.app(ctx, "db")
	e.push(ctx, "Add db", e.filesOf(db, "info"))
	e.works(ctx, db, "when-new")
	kubectl(ctx, cluster.Deployer, "-n", e.home, "get", "gittarget", db.name)

	By("a push renames its applier")
	old := db
	db.name = e.Name + "-store"
	e.push(ctx, "Rename db", e.declare(db), map[string]string{old.file(): ""})
	e.works(ctx, db, "when-renamed")
	Eventually(e.kept, followBound).WithArguments(ctx, "."+old.name).Should(ConsistOf(HaveSuffix(db.name + "." + db.namespace)))
	Expect(e.kept(ctx, "/"+old.name)).To(BeEmpty())

	By("a push moves a folder, and the hold never ends")
	hold := fieldOf(ctx, e.home, e.triggerKind()+"/"+web.name, "{.metadata.uid}")
	old = web
	web.folder = "apps/shop/web"
	e.push(ctx, "Move web", e.filesOf(web, "moved"), map[string]string{old.settings(): ""})
	e.awaitLevel(ctx, web, "moved")
	e.works(ctx, web, "when-moved")

	By("a push moves the apps to another branch, and the old one gets no edit")
	e.branch = "trunk"
	e.copyBranch(ctx, e.branch)
	e.push(ctx, "Follow trunk", e.declare(web, db))
	abandoned := head(ctx, e.Team)
	if argoCD { // a team can change the branch of its Application, and only the administrator that of the GitRepository
		e.awaitSaid(ctx, web, "^LeftOut BranchNotAllowed .*branch trunk")
		said = holdfast(ctx, cluster.Admin, append([]string{"adopt", "--branch=trunk", "--yes", "--timeout=90s"}, selection...)...)
		Expect(said.code).To(BeZero(), said.out+said.errs)
	}
	e.works(ctx, web, "on-trunk")
	e.works(ctx, db, "on-trunk")
	Expect(head(ctx, e.Team)).To(Equal(abandoned))
	Expect(fieldOf(ctx, e.home, e.triggerKind()+"/"+web.name, "{.metadata.uid}")).To(Equal(hold))
	Expect(fieldOf(ctx, e.home, "events", `{.items[?(@.reason=="Released")].message}`)).NotTo(ContainSubstring(web.name))

	By("a push removes an app, and its objects go with it")
	e.push(ctx, "Remove the store", map[string]string{db.file(): ""})
	Eventually(e.kept, followBound).WithArguments(ctx, db.name).Should(BeEmpty())
	if !argoCD { // the Applications have no finalizer
		Expect(levelIn(ctx, db.namespace)).To(BeEmpty(), "Flux has pruned")
	}
	e.works(ctx, web, "at-last")
	Expect(e.condition(ctx, policy, "AppliersCovered")).To(Equal("True Succeeded 1 held"))

	By("deleting the policy hands back, after the last edit is in Git")
	editLevel(ctx, cluster.Alice, web.namespace, "farewell")
	kubectl(ctx, cluster.Admin, "-n", e.home, "delete", "holdpolicy", policy)
	e.awaitInGit(ctx, web, "farewell")
	Eventually(e.kept, followBound).WithArguments(ctx, e.Name).Should(BeEmpty())
	applier := "kustomization/"
	if argoCD {
		applier = "application/"
	}
	Expect(fieldOf(ctx, e.home, applier+web.name, `{.metadata.annotations.holdfast\.dev/held-by}{.spec.suspend}`)).To(BeElementOf("", "false"))
	Expect(levelIn(ctx, web.namespace)).To(Equal("farewell"))
}

var _ = Describe("A HoldPolicy", Label("daytwo", "policy"), func() {
	It("follows Flux through a month of pushes, and leaves nothing behind", monthBound, func(ctx SpecContext) {
		playMonth(ctx, "month-flux", false)
	})

	It("takes over an earlier adopt without a run, with its waiting edit and its choices", Label("soak", "variant"), monthBound, func(ctx SpecContext) {
		e, web := newEstate(ctx, "takeover", false)
		Expect(adopt(ctx, "-n", e.home, "--all", "--yes", "--editor=ci/robot", "--include=persistentvolumeclaims", "--gate").code).To(BeZero())
		dissolvePolicy(ctx, e.home)
		identities := func() string {
			return fieldOf(ctx, e.home, "fluxtriggers", "{..metadata.uid} {..status.operation}") +
				fieldOf(ctx, e.home, "gittargets", "{..metadata.uid} {..spec.editors}") + fieldOf(ctx, e.home, "watchrules", "{..spec}") +
				fieldOf(ctx, e.home, "gitproviders", "{..metadata.uid}") + fieldOf(ctx, e.home, "gitopssources", "{..metadata.uid}")
		}
		Expect(identities()).To(ContainSubstring("ci/robot"))
		patched(ctx, e.home, "gittarget", web.name, `{"spec":{"suspend":true}}`)
		editLevel(ctx, cluster.Alice, web.namespace, "waiting")
		Eventually(fieldOf, followBound).WithArguments(ctx, e.home, "gittarget/"+web.name, "{.status.waitingCount}").Should(Equal("1"))

		By("a policy leaves what it was not given")
		e.policy(ctx, "mine", "repositories: [{REPOSITORY}]")
		e.awaitSaid(ctx, web, "^Held NotOwned .* holdfast adopt gives it to the policy")
		kubectl(ctx, cluster.Admin, "-n", e.home, "delete", "holdpolicy", "mine")
		Eventually(e.kept, followBound).WithArguments(ctx, "").Should(BeEmpty())
		before := identities()

		said := holdfast(ctx, cluster.Admin, "adopt", "-n", e.home, "--all", "--follow", "--yes", "--timeout=90s")
		Expect(said.code).To(BeZero(), said.errs)
		Eventually(func() string {
			return kubectl(ctx, cluster.Admin, "-n", e.home, "get", adoptKinds, "-l", "app.kubernetes.io/managed-by=holdfast-adopt", "-o", "name")
		}, followBound).Should(MatchRegexp(`^secret/[^\n]*\n$`), "the policy has all but the Secret")
		Expect(identities()).To(Equal(before))
		patched(ctx, e.home, "gittarget", web.name, `{"spec":{"suspend":false}}`)
		Expect(e.awaitInGit(ctx, web, "waiting")).To(Equal(cluster.Alice))

		By("no change of the policy ends the gate")
		for _, change := range []string{`{"gate":false,"mode":"Watch"}`, `{"mode":"Hold","selector":{"matchLabels":{"estate":"none"}}}`} {
			patched(ctx, e.home, "holdpolicy", "all", `{"spec":`+change+`}`)
			Eventually(fieldOf, followBound).WithArguments(ctx, e.home, "holdpolicy/all", "{.status.observedGeneration}").
				Should(Equal(fieldOf(ctx, e.home, "holdpolicy/all", "{.metadata.generation}")))
			Expect(e.said(ctx, web)).To(HavePrefix("Held HoldKept"))
			Expect(fieldOf(ctx, e.home, "fluxtrigger/"+web.name, "{.status.gate.source}{.metadata.deletionTimestamp}")).To(Equal(web.name))
		}
	})

	It("names what it lacks and what it leaves out, and changes nothing that is held", Label("soak", "variant"), storyBound, func(ctx SpecContext) {
		e, web := newEstate(ctx, "lacking", false)
		elsewhere := &estate{Team: e.Team, home: web.namespace}
		elsewhere.policy(ctx, "tenant", "repositories: [{REPOSITORY}]")
		Eventually(elsewhere.condition, followBound).WithArguments(ctx, "tenant", "Ready").Should(MatchRegexp("^False Forbidden .*holdPolicy.namespaces"))
		kubectl(ctx, cluster.Admin, "-n", web.namespace, "delete", "holdpolicy", "tenant")

		e.policy(ctx, "apps", "repositories: [{REPOSITORY}]")
		e.awaitHeld(ctx, web)
		held := func() string {
			return fieldOf(ctx, e.home, "fluxtrigger/"+web.name, "{.metadata.uid} {.metadata.generation} {.metadata.deletionTimestamp}") +
				fieldOf(ctx, e.home, "gittarget/"+web.name, "{.metadata.uid} {.metadata.generation} {.spec.gitProviderRef}") +
				fieldOf(ctx, e.home, "gitprovider/"+fieldOf(ctx, e.home, "gittarget/"+web.name, "{.spec.gitProviderRef.name}"), "{.spec}")
		}
		before := held()
		url, other := world.Git.URL(e.Name), world.Git.URL("lacking-other")
		Expect(world.Git.AddRepo(ctx, "lacking-other", scene.Web("none"))).To(Succeed())
		for spec, want := range map[string]string{
			fmt.Sprintf("repositories: [{url: %q, secretRef: {name: typo}}]", url):                   `^False SecretNotFound .*"typo".*create it`,
			fmt.Sprintf("repositories: [{url: %q, secretRef: {name: lacking-push}}]", other):         "^False UnknownRepository .*add that repository to spec.repositories",
			"selector: {matchExpressions: [{key: a, operator: Near}]}, repositories: [{REPOSITORY}]": "^False NotConfigured spec.selector is not valid",
		} {
			e.policy(ctx, "apps", spec)
			Eventually(e.condition, followBound).WithArguments(ctx, "apps", "AppliersCovered").Should(MatchRegexp(want))
			Expect(held()).To(Equal(before))
		}
		e.policy(ctx, "apps", "repositories: [{REPOSITORY}]")
		e.policy(ctx, "rival", "mode: Watch, repositories: [{REPOSITORY}]")
		for _, policy := range []string{"apps", "rival"} {
			Eventually(e.condition, followBound).WithArguments(ctx, policy, "AppliersCovered").Should(MatchRegexp("^False PolicyConflict .*change spec.selector"))
		}
		kubectl(ctx, cluster.Admin, "-n", e.home, "delete", "holdpolicy", "rival")
		e.awaitSaid(ctx, web, `^Held  \n$`)
		Expect(held()).To(Equal(before))

		By("an app whose folder another cluster applies is left out until the policy accepts that, and one beside an object that Git lacks is held")
		shared, crowded := e.app(ctx, "shared"), e.app(ctx, "crowded")
		kubectl(ctx, cluster.Alice, "-n", crowded.namespace, "create", "configmap", "by-hand")
		staging := map[string]string{"staging/shared.yaml": strings.Replace(e.manifestOf(shared), shared.name, "staging", 1)}
		e.push(ctx, "Add two", e.filesOf(shared, "info"), e.filesOf(crowded, "info"), staging)
		e.awaitSaid(ctx, shared, "^LeftOut SharedFolder .*staging/shared.yaml.*spec.accept.sharedFolder")
		e.awaitSaid(ctx, crowded, `^Held  \n$`)
		Expect(e.kept(ctx, "lacking-")).NotTo(ContainElement(ContainSubstring("shared")))
		Expect(holdfast(ctx, cluster.Admin, "adopt", "-n", e.home, "--all", "--follow", "--yes", "--timeout=90s").code).To(BeZero())
		Expect(fieldOf(ctx, e.home, "holdpolicy/apps", "{.spec.accept}")).To(BeEmpty(), "--yes asks nobody, so it accepts no new folder")
		patched(ctx, e.home, "holdpolicy", "apps", `{"spec":{"accept":{"sharedFolder":["lacking-shared"]}}}`)
		e.awaitSaid(ctx, shared, "^Held ")

		By("an applier that is no longer selected is handed back")
		patched(ctx, e.home, "holdpolicy", "apps", `{"spec":{"selector":{"matchLabels":{"estate":"none"}}}}`)
		Eventually(e.kept, followBound).WithArguments(ctx, "").Should(ConsistOf(HavePrefix("gitprovider")))
		Expect(fieldOf(ctx, e.home, "kustomizations", "{.items[?(@.spec.suspend==true)].metadata.name}")).To(BeEmpty())
	})

	It("does not hold again during the hand-back of an uninstall", Label("alone", "soak"), storyBound, func(ctx SpecContext) {
		e, web := newEstate(ctx, "leaving", false)
		e.policy(ctx, "apps", "repositories: [{REPOSITORY}]")
		e.awaitHeld(ctx, web)
		said := holdfast(ctx, cluster.Admin, "release", "--all", "--yes", "--delete-policies")
		Expect(said.code).To(BeZero(), said.errs)
		Eventually(e.kept, followBound).WithArguments(ctx, "").Should(BeEmpty())
		Expect(fieldOf(ctx, e.home, "kustomizations", "{.items[?(@.spec.suspend==true)].metadata.name}")).To(BeEmpty())
	})

	It("takes an edit that waits to the branch that its applier has moved to", Label("soak", "variant"), storyBound, func(ctx SpecContext) {
		e, web := newEstate(ctx, "waiting-move", false)
		e.policy(ctx, "apps", "repositories: [{REPOSITORY}]")
		e.awaitHeld(ctx, web)
		Expect(world.Git.SetHook(e.Name, "#!/bin/sh\n! grep -q refs/heads/main\n")).To(Succeed())
		editLevel(ctx, cluster.Alice, web.namespace, "waiting")
		Eventually(fieldOf, followBound).WithArguments(ctx, e.home, "gittarget/"+web.name, "{.status.waitingCount}").Should(Equal("1"))
		e.branch = "trunk"
		e.copyBranch(ctx, e.branch)
		e.push(ctx, "Follow trunk", e.declare(web))
		Expect(e.awaitInGit(ctx, web, "waiting")).To(Equal(cluster.Alice))
		e.awaitHeld(ctx, web)
		Expect(levelIn(ctx, web.namespace)).To(Equal("waiting"))
	})
})

var _ = Describe("A HoldPolicy, with Argo CD,", Label("daytwo", "policy", "argocd"), func() {
	BeforeEach(runArgoCD, NodeTimeout(30*time.Minute)) // a cold build is most of it

	It("follows a month of pushes, and leaves nothing behind", monthBound, func(ctx SpecContext) {
		playMonth(ctx, "month-argo", true)
	})

	It("takes no Application of a team that names another team's folder", Label("soak", "variant"), storyBound, func(ctx SpecContext) {
		e, web := newEstate(ctx, "projects", true)
		guest := e.app(ctx, "guest")
		Expect(world.Apply(ctx, fmt.Sprintf(`---
{apiVersion: argoproj.io/v1alpha1, kind: AppProject, metadata: {name: guests, namespace: argocd},
  spec: {sourceRepos: ["*"], destinations: [{server: "*", namespace: %s}]}}`, guest.namespace))).To(Succeed())
		e.policy(ctx, e.Name, `selector: {matchLabels: {estate: projects}},
  repositories: [{REPOSITORY, projects: [{name: default, folders: [apps]}, {name: guests, folders: [guests]}]}]`)
		e.awaitHeld(ctx, web)
		e.push(ctx, "Add folders", map[string]string{
			"apps/next/settings.yaml": scene.Settings(guest.namespace, "info"), "guests/own/settings.yaml": scene.Settings(guest.namespace, "info"),
			"guests/peek/settings.yaml": scene.Settings(web.namespace, "info"),
		})
		for _, try := range []struct{ folder, want string }{
			{"apps/next", "^LeftOut ProjectNotAllowed .*does not let project guests write folder apps/next"},
			{"guests/peek", "^LeftOut ProjectNotAllowed it lists objects in projects-web"},
			{"guests/own", `^Held  \n$`},
		} {
			Expect(e.kept(ctx, guest.name)).To(BeEmpty())
			kubectl(ctx, cluster.Admin, "-n", e.home, "delete", "application", guest.name, "--ignore-not-found")
			guest.folder = try.folder
			Expect(world.Apply(ctx, strings.Replace(e.manifestOf(guest), "project: default", "project: guests", 1))).To(Succeed())
			application{guest.name}.refresh(ctx)
			e.awaitSaid(ctx, guest, try.want)
		}
	})
})
