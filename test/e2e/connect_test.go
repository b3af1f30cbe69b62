package e2e

import (
	"context"
	"encoding/base64"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"

	"github.com/holdfast-gitops/holdfast/test/cluster"
	"github.com/holdfast-gitops/holdfast/test/cluster/gitserver"
	"github.com/holdfast-gitops/holdfast/test/scene"
)

const productionOverlay = "apps/web/production/settings.yaml"

// queueKind is a custom resource that the role view lacks.
const queueKind = `---
{apiVersion: apiextensions.k8s.io/v1, kind: CustomResourceDefinition, metadata: {name: queues.example.org},
  spec: {group: example.org, scope: Namespaced, names: {kind: Queue, plural: queues},
    versions: [{name: v1, served: true, storage: true, schema: {openAPIV3Schema: {type: object}}}]}}`

// unconnectedLabel marks a story that must run before production is connected.
const unconnectedLabel = "unconnected"

var _ = Describe("Argo CD deploys to production:", Ordered, ContinueOnFailure, Label("connect", "argocd", "ownworld"), func() {
	var s hubAndSpoke
	BeforeAll(func(ctx SpecContext) {
		s = startArgoCDWithProduction(ctx)
		Expect(world.Apply(ctx, queueKind)).To(Succeed())
		Expect(s.spoke.Apply(ctx, queueKind)).To(Succeed())
		s.deployFleet(ctx)
	}, NodeTimeout(40*time.Minute)) // a cold build is most of it
	JustAfterEach(func(ctx SpecContext) { s.describeFleet(ctx) })
	syncs := func(ctx context.Context) string {
		return fieldOf(ctx, "argocd", "applications", "{range .items[*]}{.metadata.name} {.operation}{.status.operationState.startedAt}, {end}")
	}

	expectNoConnection := func(ctx context.Context) {
		GinkgoHelper()
		Expect(s.there(ctx, cluster.Admin, "get", "-A", "namespaces,crds,clusterroles,clusterrolebindings,rolebindings,validatingwebhookconfigurations", "-o", "name")).
			NotTo(MatchRegexp(`holdfast-hub|holdfast\.dev`))
		Expect(kubectl(ctx, cluster.Admin, "get", "-A", "kubeproviders,secrets,gittargets,watchrules,argocdtriggers", "-o", "name")).
			NotTo(MatchRegexp(`-production|dev/production`))
	}

	It("a connect that fails leaves nothing behind, and neither a proxy nor a policy for bindings stops the next", Label("soak", "variant", unconnectedLabel), storyBound, func(ctx SpecContext) {
		// The hub's own API server stands for a proxy such as Rancher's, because it refuses the tokens of production.
		proxy := world.RESTConfig(cluster.Admin)
		Expect(world.CreateNamespace(ctx, "rancher")).To(Succeed())
		Expect(world.Apply(ctx, fmt.Sprintf(argoCDBehindProxy, proxy.Host, base64.StdEncoding.EncodeToString(proxy.CAData)))).To(Succeed())
		Expect(s.spoke.Apply(ctx, noBindingsToAllUsers)).To(Succeed())
		defer s.there(ctx, cluster.Admin, "delete", "validatingadmissionpolicybinding", "no-bindings-to-all-users")
		const connect = "holdfast connect spoke --yes --apps-in rancher --known-as production"

		Expect(s.page(ctx, cluster.Admin, "! "+connect+" -n missing")).To(ContainSubstring(`namespaces "missing" not found`))
		expectNoConnection(ctx)
		Expect(s.page(ctx, cluster.Admin, "! "+connect+" --timeout=10s")).To(ContainSubstring("Rancher needs JWT Authentication"))
		expectNoConnection(ctx)

		Expect(s.page(ctx, cluster.Admin, connect+" --server "+s.spoke.RESTConfig(cluster.Admin).Host)).To(And(
			ContainSubstring("gitmirror reaches production"), ContainSubstring("--address-readers GROUP"), ContainSubstring("has no namespace later")))
		s.page(ctx, cluster.Admin, connect+` --address-readers on-call
can() { kubectl --context spoke auth can-i "$@"; }
can get namespace/holdfast-hub --as reader --as-group on-call
can delete configmaps -n shop --as system:serviceaccount:holdfast-hub:holder`)
		s.page(ctx, cluster.Admin, "! kubectl --context spoke auth can-i get secrets -n kube-system --as system:serviceaccount:holdfast-hub:holder")
		s.page(ctx, cluster.Admin, "holdfast disconnect spoke --yes --timeout=90s")
		expectNoConnection(ctx)
	})

	isHeld := false
	holdApps := func(ctx SpecContext) {
		isHeld = true
		Expect(s.page(ctx, cluster.Admin, adoptFleet)).To(ContainSubstring("holdfast connect CONTEXT"))
		Expect(s.page(ctx, cluster.Admin, "! holdfast connect spoke")).To(And(ContainSubstring(`knows it as "production"`), ContainSubstring("nothing was changed")))
		Expect(s.page(ctx, cluster.Admin, "holdfast connect spoke --yes")).To(ContainSubstring("production reaches gitmirror"))
		s.awaitEntry(ctx, "argocd", "web-production", "^LeftOut .*does not list")
		s.page(ctx, cluster.Admin, "holdfast adopt --all --follow --yes --timeout=90s")
		Expect(fieldOf(ctx, "argocd", "holdpolicy/all", "{.status.summary}")).To(Equal("4 held"))
		Expect(fieldOf(ctx, "argocd", "applicationsets", "{.items[*].metadata.generation}")).To(Equal("1 1"))
		Expect(s.page(ctx, cluster.Admin, "holdfast status -A")).To(MatchRegexp(`Application/web-production +production +True`))
		s.page(ctx, cluster.Admin, "! kubectl --context spoke -n shop auth can-i patch deployments --as system:serviceaccount:holdfast-hub:hub")

		By("short waits, so that a wrong sync comes while a story still looks")
		s.page(ctx, cluster.Admin, `kubectl -n argocd patch $(kubectl -n argocd get argocdtriggers -o name) --type=merge -p 'spec: {quietPeriod: 1s}'`)
	}
	It("two commands hold its apps, and change no ApplicationSet", NodeTimeout(storyBound), holdApps)

	// make soak runs only the stories with its label, and so not the one that holds the apps.
	BeforeEach(func(ctx SpecContext) {
		labels := CurrentSpecReport().Labels()
		if !isHeld && slices.Contains(labels, "soak") && !slices.Contains(labels, unconnectedLabel) {
			holdApps(ctx)
		}
	}, NodeTimeout(storyBound))

	for _, app := range []struct{ name, what, file string }{{"web", "overlay", productionOverlay}, {"api", "values file", "apps/api/values-production.yaml"}} {
		It("an edit changes one line of its "+app.what+" and starts no sync, and a revert removes what it added", storyBound, func(ctx SpecContext) {
			Eventually(fieldOf, time.Minute).WithArguments(ctx, "argocd", "applications", "{.items[*].operation}").Should(BeEmpty())
			before, text := syncs(ctx), fleetFile(ctx, app.file)
			commit := s.commitOf(ctx, patchIn("spoke", app.name, "level: debug"))
			Expect(commit.AuthorEmail).To(Equal(cluster.Alice))
			Expect(commit.Files).To(ConsistOf(app.file))
			Expect(commit.Message).To(ContainSubstring("Holdfast-Cluster: production"))
			Expect(fleetFile(ctx, app.file)).To(Equal(strings.Replace(text, "level: info", "level: debug", 1)))
			kubectl(ctx, cluster.Admin, "-n", "argocd", "annotate", "--overwrite", "applications", "--all", "argocd.argoproj.io/refresh=normal")
			Consistently(syncs, lastingFor).WithArguments(ctx).Should(Equal(before))
			Expect(fieldOf(ctx, "shop", "configmap/"+app.name, "{.data.level}")).To(Equal("info"), "its namesake in the hub")
			s.revertsAnAddedKey(ctx, app.name, app.file)
		})
	}

	It("why, save and undo work with its context", storyBound, func(ctx SpecContext) {
		text := fleetFile(ctx, productionOverlay)
		saved := s.commitOf(ctx, patchIn("spoke", "web", "level: trace")+"\nholdfast --context spoke -n shop save argocd/web-production -m 'Trace the sale'")
		Expect(saved.Message).To(HavePrefix("Trace the sale"))
		Expect(s.page(ctx, cluster.Alice, "holdfast --context spoke -n shop why configmap/web")).To(And(
			MatchRegexp("cluster: +production"), ContainSubstring(cluster.Alice), Not(ContainSubstring("in-cluster"))))
		Expect(s.page(ctx, cluster.Alice, "holdfast -n shop why configmap/web")).NotTo(ContainSubstring(cluster.Alice))
		s.page(ctx, cluster.Alice, "holdfast --context spoke -n shop undo configmap/web --yes")
		Expect(fleetFile(ctx, productionOverlay)).To(Equal(text))
		Expect(text).To(HaveSuffix("level: " + s.field(ctx, "shop", "configmap/web", "{.data.level}") + "\n"))
	})

	It("the undo that messages offer fails in the hub, and needs no access to it", storyBound, func(ctx SpecContext) {
		text := fleetFile(ctx, productionOverlay)
		s.commitOf(ctx, patchIn("spoke", "web", "level: warn"))
		const offered = "holdfast undo configmap/web -n shop --from shop --target argocd/web-production"
		Eventually(s.page, time.Minute).WithArguments(ctx, cluster.Alice, "holdfast --context spoke -n shop why configmap/web").
			Should(ContainSubstring("holdfast undo configmap/web -n shop --context spoke\n"))
		Expect(s.page(ctx, cluster.Admin, "holdfast -n shop why configmap/web --target argocd/web-production")).To(ContainSubstring(offered))
		undo := offered + " --yes"
		Expect(s.page(ctx, cluster.Admin, "! "+undo)).To(ContainSubstring("with --context"))
		onlySpoke := filepath.Join(GinkgoT().TempDir(), "kubeconfig")
		s.page(ctx, cluster.Alice, "kubectl config view --context spoke --minify --flatten >"+onlySpoke+"\n"+undo+" --kubeconfig "+onlySpoke)
		Expect(fleetFile(ctx, productionOverlay)).To(Equal(text))
	})

	It("why needs a Role in Argo CD's namespace, and does not guess without it", storyBound, func(ctx SpecContext) {
		asReader := filepath.Join(GinkgoT().TempDir(), "kubeconfig")
		s.page(ctx, cluster.Admin, `kubectl --context spoke -n shop create rolebinding reader --clusterrole=cluster-admin --user=reader
kubectl config view --flatten | sed 's/^  user:$/&\n    as: reader/' >`+asReader)
		why := "holdfast --context spoke -n shop why configmap/web --kubeconfig " + asReader
		Expect(s.page(ctx, cluster.Admin, "! "+why)).To(ContainSubstring("you may not list the GitTargets"))
		s.page(ctx, cluster.Admin, `kubectl -n argocd create role reader --verb=get,list --resource=gittargets,watchrules,argocdtriggers
kubectl -n argocd create rolebinding reader --role=reader --user=reader`)
		Eventually(s.page, time.Minute).WithArguments(ctx, cluster.Admin, why+" || true").Should(
			And(ContainSubstring("shop/web: Mirrored"), ContainSubstring("argocd/web-production"), ContainSubstring(cluster.Alice)))
	})

	It("a new app needs no command, unless its clusters share a folder", storyBound, func(ctx SpecContext) {
		files := overlaysOf("cart")
		files["apps/flat/settings.yaml"] = levelManifest("flat", "info")
		files["apps/tier/in-cluster/settings.yaml"] = levelManifest("tier", "info")
		files["apps/tier/in-cluster/kustomization.yaml"] = "resources:\n  - settings.yaml\n"
		files["apps/tier/production/kustomization.yaml"] = "resources:\n  - ../in-cluster\n"
		Expect(world.Git.Commit(ctx, fleetRepository, "main", bob, "Add three apps", files)).Error().NotTo(HaveOccurred())
		kubectl(ctx, cluster.Admin, "-n", "argocd", "annotate", "--overwrite", "application/web-in-cluster", "argocd.argoproj.io/refresh=normal")
		Eventually(fieldOf, time.Minute).WithArguments(ctx, "argocd", "application/web-in-cluster", "{.status.sync.revision}").Should(Equal(fleetTip(ctx).Hash))
		s.generate(ctx, "cart", `path: "apps/cart/{{name}}"`)
		s.generate(ctx, "flat", "path: apps/flat")
		s.generate(ctx, "tier", `path: "apps/tier/{{name}}"`)
		s.awaitEntry(ctx, "argocd", "tier-in-cluster", "^LeftOut SharedFolder .*tier-production")
		Expect(s.page(ctx, cluster.Admin, "holdfast status -A")).To(ContainSubstring("an overlay; kubectl -n argocd describe holdpolicy all shows how"))
		s.awaitEntry(ctx, "argocd", "cart-production", "^Held  $")
		s.awaitEntry(ctx, "argocd", "flat-production", "(?s)^LeftOut SharedFolder .*apps/flat-clusters/{{name}}")
		Eventually(s.field, time.Minute).WithArguments(ctx, "shop", "configmap/flat", "{.data.level}").Should(Equal("info"))
	})

	It("an app is held although gitmirror may not read its custom resource there, and a second connect grants that", Label("soak"), NodeTimeout(storyBound), func(ctx SpecContext) {
		files := map[string]string{}
		for _, name := range []string{"in-cluster", "production"} {
			files["apps/mail/"+name+"/settings.yaml"] = levelManifest("mail", "info")
			files["apps/mail/"+name+"/queue.yaml"] = "{apiVersion: example.org/v1, kind: Queue, metadata: {name: mail}}\n"
		}
		Expect(world.Git.Commit(ctx, fleetRepository, "main", bob, "Add a queue", files)).Error().NotTo(HaveOccurred())
		kubectl(ctx, cluster.Admin, "-n", "argocd", "annotate", "--overwrite", "application/web-in-cluster", "argocd.argoproj.io/refresh=normal")
		Eventually(fieldOf, time.Minute).WithArguments(ctx, "argocd", "application/web-in-cluster", "{.status.sync.revision}").Should(Equal(fleetTip(ctx).Hash))
		s.generate(ctx, "mail", `path: "apps/mail/{{name}}"`)
		s.awaitEntry(ctx, "argocd", "mail-production", `(?s)^Held .*queues\.example\.org.*: holdfast connect CONTEXT$`)
		Eventually(s.field, time.Minute).WithArguments(ctx, "shop", "configmap/mail", "{.data.level}").Should(Equal("info"))
		Expect(s.commitOf(ctx, patchIn("spoke", "mail", "level: debug")).Files).To(ConsistOf("apps/mail/production/settings.yaml"))

		Expect(s.page(ctx, cluster.Admin, "holdfast --context spoke -n shop why queue/mail || true")).To(ContainSubstring("holdfast connect CONTEXT"))
		Expect(s.page(ctx, cluster.Admin, "holdfast connect spoke --yes")).To(ContainSubstring("there: let that account read queues.example.org\n"))
		s.awaitEntry(ctx, "argocd", "mail-production", "^Held  $")
		s.there(ctx, cluster.Admin, "-n", "shop", "label", "queue/mail", "fix=hot")
		Eventually(fleetFile, time.Minute).WithArguments(ctx, "apps/mail/production/queue.yaml").Should(ContainSubstring(`"fix": "hot"`))
	})

	It("the advised values file need not exist", Label("soak"), NodeTimeout(storyBound), func(ctx SpecContext) {
		Expect(world.Git.Commit(ctx, fleetRepository, "main", bob, "Add a chart", map[string]string{
			"apps/db/Chart.yaml": "apiVersion: v2\nname: db\nversion: 1.0.0\n", "apps/db/values.yaml": "level: info\n",
			"apps/db/templates/settings.yaml": levelManifest("db", "{{ .Values.level }}"),
		})).Error().NotTo(HaveOccurred())
		kubectl(ctx, cluster.Admin, "-n", "argocd", "annotate", "--overwrite", "application/web-in-cluster", "argocd.argoproj.io/refresh=normal")
		Eventually(fieldOf, time.Minute).WithArguments(ctx, "argocd", "application/web-in-cluster", "{.status.sync.revision}").Should(Equal(fleetTip(ctx).Hash))
		const advice = "helm: {ignoreMissingValueFiles: true, valueFiles: ['values-db-{{name}}.yaml']}"
		s.generate(ctx, "db", "path: apps/db")
		s.awaitEntry(ctx, "argocd", "db-production", regexp.QuoteMeta(advice))
		s.generate(ctx, "db", "path: apps/db, "+advice)
		s.awaitEntry(ctx, "argocd", "db-production", "^Held  $")
		Expect(s.commitOf(ctx, patchIn("spoke", "db", "level: debug")).Files).To(ConsistOf("apps/db/values-db-production.yaml"))
	})

	It("an edit and a deletion in Argo CD's page are committed under their user", Label("soak"), SpecTimeout(30*time.Minute), func(ctx SpecContext) {
		sessions, err := world.StartArgoCDServer(context.WithoutCancel(ctx), "bob")
		Expect(err).NotTo(HaveOccurred())
		out, err := world.ArgoCDCommand(ctx, sessions["bob"], "app", "patch-resource", "web-production", "--kind=ConfigMap", "--resource-name=web",
			`--patch={"data":{"level":"page"}}`).CombinedOutput()
		Expect(err).NotTo(HaveOccurred(), string(out))
		Eventually(fleetFile, time.Minute).WithArguments(ctx, productionOverlay).Should(HaveSuffix("level: page\n"))
		const trailers = "\nKubernetes-User: system:serviceaccount:kube-system:argocd-manager\nHoldfast-Author: argocd:bob\n"
		Expect(fleetTip(ctx).Message).To(ContainSubstring(trailers))
		Expect(fleetTip(ctx).AuthorName).To(Equal("bob"))

		By("bob deletes an object that only production has, after temporary edits were turned off")
		const target = "gittarget/web-production"
		patched(ctx, "argocd", "holdpolicy", "all", `{"spec":{"temporaryEdits":false}}`)
		Eventually(fieldOf, time.Minute).WithArguments(ctx, "argocd", target, "{.spec.temporaryEdits}").Should(Equal("false"))
		generation := fieldOf(ctx, "argocd", target, "{.metadata.generation}")
		Eventually(fieldOf, time.Minute).WithArguments(ctx, "argocd", target, "{.status.observedGeneration}").Should(Equal(generation))
		const listing, motd = "apps/web/production/kustomization.yaml", "apps/web/production/motd.yaml"
		Expect(world.Git.Commit(ctx, fleetRepository, "main", bob, "Add a message", map[string]string{
			motd: levelManifest("motd", "info"), listing: strings.Replace(fleetFile(ctx, listing), "resources:\n", "resources:\n  - motd.yaml\n", 1),
		})).Error().NotTo(HaveOccurred())
		kubectl(ctx, cluster.Admin, "-n", "argocd", "annotate", "--overwrite", "application/web-production", "argocd.argoproj.io/refresh=normal")
		Eventually(fieldOf, healBound).WithArguments(ctx, "argocd", "application/web-production", `{.operation}{.status.resources[?(@.name=="motd")].status}`).
			Should(Equal("Synced"))
		out, err = world.ArgoCDCommand(ctx, sessions["bob"], "app", "delete-resource", "web-production", "--kind=ConfigMap", "--resource-name=motd", "--force").CombinedOutput()
		Expect(err).NotTo(HaveOccurred(), string(out))
		Eventually(fleetFile, time.Minute).WithArguments(ctx, listing).ShouldNot(ContainSubstring("motd"))
		Expect(fleetTip(ctx).Files).To(ConsistOf(listing, motd))
		Expect(fleetTip(ctx).Message).To(ContainSubstring(trailers))
	})

	It("a second run renews the token, and gives the holder its own if Argo CD signs in by a program", Label("soak"), storyBound, func(ctx SpecContext) {
		credential := filepath.Join(world.Dir, "credential.json")
		Expect(os.WriteFile(credential, fmt.Appendf(nil,
			`{"apiVersion":"client.authentication.k8s.io/v1beta1","kind":"ExecCredential","status":{"token":%q}}`, s.argoCDToken(ctx)), 0o600)).To(Succeed())
		s.addToArgoCD(ctx, fmt.Sprintf(`"execProviderConfig":{"apiVersion":"client.authentication.k8s.io/v1beta1","command":"/bin/cat","args":[%q]}`, credential))
		kubectl(ctx, cluster.Admin, "-n", "argocd", "patch", "secret/production", "-p", "stringData: {namespaces: shop}")
		old := s.field(ctx, "holdfast-hub", "secrets", "{.items[*].metadata.name}")
		Expect(s.page(ctx, cluster.Admin, "holdfast connect spoke --yes")).To(MatchRegexp("an account for the holder .* the objects in shop,"))
		Expect(strings.Fields(s.field(ctx, "holdfast-hub", "secrets", "{.items[*].metadata.name}"))).To(And(HaveLen(2), Not(ContainElement(old))))
		s.revertsAnAddedKey(ctx, "web", productionOverlay)
	})

	It("a push waits for an edit that is not in Git, and says why", Label("soak"), storyBound, func(ctx SpecContext) {
		Expect(world.Git.SetHook(fleetRepository, gitserver.RefusePushes("the branch is frozen"))).To(Succeed())
		thaw := func() { Expect(world.Git.SetHook(fleetRepository, "")).To(Succeed()) }
		defer thaw()
		s.page(ctx, cluster.Alice, patchIn("spoke", "web", "level: stuck"))
		Eventually(fieldOf, time.Minute).WithArguments(ctx, "argocd", "gittarget/web-production", "{.status.conditions}").Should(ContainSubstring("frozen"))
		pushed := map[string]string{"apps/web/base/settings.yaml": levelManifest("web", "base") + "  pushed: early\n"}
		Expect(world.Git.Commit(ctx, fleetRepository, "main", bob, "Add a key", pushed)).Error().NotTo(HaveOccurred())
		Eventually(fieldOf, time.Minute).WithArguments(ctx, "argocd", "argocdtrigger/web-production", "{.status.obstacle}").
			Should(ContainSubstring("managedFieldsManagers: [holdfast-kept]"))
		thaw()
		Eventually(s.field, healBound).WithArguments(ctx, "shop", "configmap/web", "{.data.level} {.data.pushed}").Should(Equal("stuck early"))
	})

	It("while gitmirror is down, a push waits at the deadline for an edit there", Label("soak"), storyBound, func(ctx SpecContext) {
		kubectl(ctx, cluster.Admin, "-n", "argocd", "patch", "argocdtrigger/web-production", "--type=merge", "-p", "spec: {deadline: 10s, maxWait: 5s}")
		Expect(world.Kill(cluster.Gitmirror)).To(Succeed())
		revive := sync.OnceFunc(func() { Expect(world.Revive(context.WithoutCancel(ctx), cluster.Gitmirror)).To(Succeed()) })
		defer revive()
		s.page(ctx, cluster.Alice, patchIn("spoke", "web", "level: unseen"))
		pushed := map[string]string{"apps/web/base/settings.yaml": levelManifest("web", "base") + "  pushed: late\n"}
		Expect(world.Git.Commit(ctx, fleetRepository, "main", bob, "Add a key", pushed)).Error().NotTo(HaveOccurred())
		kubectl(ctx, cluster.Admin, "-n", "argocd", "annotate", "--overwrite", "application/web-production", "argocd.argoproj.io/refresh=normal")
		Eventually(fieldOf, healBound).WithArguments(ctx, "argocd", "argocdtrigger/web-production", "{.status.deadline}").Should(ContainSubstring("ConfigMap"))
		revive()
		Eventually(s.field, healBound).WithArguments(ctx, "shop", "configmap/web", "{.data.level} {.data.pushed}").Should(Equal("unseen late"))
	})

	It("its outage delays no edit in the hub, and ends no hold", Label("soak"), storyBound, func(ctx SpecContext) {
		Expect(s.spoke.Kill(cluster.APIServer)).To(Succeed())
		revive := sync.OnceFunc(func() { Expect(s.spoke.Revive(context.WithoutCancel(ctx), cluster.APIServer)).To(Succeed()) })
		defer revive()
		s.awaitEntry(ctx, "argocd", "web-production", "^Held KubeProviderNotReady")
		Expect(s.commitOf(ctx, patchIn("hub", "web", "level: warn")).Files).To(ConsistOf("apps/web/in-cluster/settings.yaml"))
		revive()
		s.awaitEntry(ctx, "argocd", "web-production", "^Held  $")
	})

	It("disconnect hands its apps back, and leaves nothing behind", storyBound, func(ctx SpecContext) {
		s.page(ctx, cluster.Admin, "holdfast disconnect spoke --yes --timeout=90s")
		expectNoConnection(ctx)
		pushed := map[string]string{productionOverlay: fmt.Sprintf(fleetSettings, "web", "alone")}
		Expect(world.Git.Commit(ctx, fleetRepository, "main", bob, "Change the level", pushed)).Error().NotTo(HaveOccurred())
		kubectl(ctx, cluster.Admin, "-n", "argocd", "annotate", "--overwrite", "application/web-production", "argocd.argoproj.io/refresh=normal")
		Eventually(s.field, time.Minute).WithArguments(ctx, "shop", "configmap/web", "{.data.level}").Should(Equal("alone"))
		Expect(s.page(ctx, cluster.Admin, "holdfast disconnect spoke")).To(ContainSubstring("is not connected"))
	})
})

var _ = Describe("Flux deploys to production:", Ordered, Label("connect", "soak", "ownworld"), func() {
	var s hubAndSpoke
	BeforeAll(func(ctx SpecContext) {
		ownWorld(ctx, cluster.Options{})
		s = startProduction(ctx, cluster.FluxNamespace)
		Expect(world.Apply(ctx, scene.HolderAsController)).To(Succeed())
		Expect(world.StartHolder(ctx)).To(Succeed())
		s.createShop(ctx)
		app := scene.RemoteApp{Name: "production", Repository: fleetRepository, Folder: "apps/web/production", Namespace: "shop"}
		Expect(scene.DeployByFlux(ctx, world, s.spoke, app)).To(Succeed())
	}, NodeTimeout(40*time.Minute))
	JustAfterEach(func(ctx SpecContext) { s.describeFleet(ctx) })

	It("two commands hold a Kustomization with a kubeconfig, and disconnect hands it back", NodeTimeout(storyBound), func(ctx SpecContext) {
		s.page(ctx, cluster.Admin, "holdfast connect spoke --name production --yes\n"+adoptFleet)
		s.awaitEntry(ctx, cluster.FluxNamespace, "production", "^Held  $")
		s.revertsAnAddedKey(ctx, "web", productionOverlay)
		s.page(ctx, cluster.Admin, "holdfast disconnect spoke --yes --timeout=90s")
		Expect(fieldOf(ctx, cluster.FluxNamespace, "kustomization/production", "{.spec.suspend}")).To(BeEmpty())
	})

	It("the commands that status offers hold a Kustomization in a namespace for its cluster", NodeTimeout(storyBound), func(ctx SpecContext) {
		Expect(world.CreateNamespace(ctx, "production")).To(Succeed())
		s.page(ctx, cluster.Admin, `kubectl patch kubeprovider default --type=merge -p 'spec: {allowAppliersFor: [flux-system]}'
kubectl -n production create secret generic kubeconfig --from-file=value=`+s.spoke.Kubeconfig(cluster.Admin))
		Expect(world.Git.Commit(ctx, fleetRepository, "main", bob, "Add an app", overlaysOf("cart"))).Error().NotTo(HaveOccurred())
		kubectl(ctx, cluster.Admin, "-n", cluster.FluxNamespace, "annotate", "--overwrite", "gitrepository/fleet", "reconcile.fluxcd.io/requestedAt=cart")
		Expect(world.Apply(ctx, `---
{apiVersion: kustomize.toolkit.fluxcd.io/v1, kind: Kustomization, metadata: {name: cart, namespace: production},
  spec: {interval: 1h, retryInterval: 2s, prune: true, kubeConfig: {secretRef: {name: kubeconfig}}, path: apps/cart/production, targetNamespace: shop,
    sourceRef: {kind: GitRepository, name: fleet, namespace: flux-system}}}`)).To(Succeed())
		kubectl(ctx, cluster.Admin, "-n", "production", "wait", "kustomization/cart", "--for=condition=Ready", "--timeout=1m")

		const adopt = "holdfast adopt -A --all --add-namespaces"
		for _, command := range []string{"holdfast status -A", adopt + " --dry-run || true"} {
			Expect(s.page(ctx, cluster.Admin, command)).To(ContainSubstring("holdfast connect CONTEXT --apps-in production && " + adopt))
		}
		s.page(ctx, cluster.Admin, "holdfast connect spoke --apps-in production --yes\n"+adopt+" --yes --timeout=90s")
		commit := s.commitOf(ctx, patchIn("spoke", "cart", "level: debug"))
		Expect(commit.AuthorEmail).To(Equal(cluster.Alice))
		Expect(commit.Files).To(ConsistOf("apps/cart/production/settings.yaml"))
		Eventually(fieldOf, time.Minute).WithArguments(ctx, cluster.FluxNamespace, "gittargets", "{.items[*].status.committed[*].commit}").Should(ContainSubstring(commit.Hash))

		By("its commits stop while its kubeconfig leads elsewhere")
		leadTo := func(kubeconfig string) {
			s.page(ctx, cluster.Admin, "kubectl -n production create secret generic kubeconfig --from-file=value="+kubeconfig+" --dry-run=client -o yaml | kubectl replace -f -")
		}
		leadTo(world.Kubeconfig(cluster.Bob))
		Eventually(s.page, 40*time.Second).WithArguments(ctx, cluster.Admin, "holdfast status -A").Should(ContainSubstring("SourceMismatch"))
		leadTo(s.spoke.Kubeconfig(cluster.Admin))
		Eventually(s.page, 40*time.Second).WithArguments(ctx, cluster.Admin, "holdfast status -A").ShouldNot(ContainSubstring("SourceMismatch"))

		By("a renewal without --apps-in drops a kubeconfig that has moved")
		leadTo(world.Kubeconfig(cluster.Bob))
		s.page(ctx, cluster.Admin, "holdfast connect spoke --yes")
		Expect(fieldOf(ctx, "", "kubeprovider/spoke", "{.spec.fluxKubeConfigs[*].namespace}")).To(Equal(cluster.FluxNamespace))
		leadTo(s.spoke.Kubeconfig(cluster.Admin))
		s.page(ctx, cluster.Admin, "holdfast disconnect spoke --yes --timeout=90s")
	})

	It("connect says what is lost without a way back, and takes a failed run back", storyBound, func(ctx SpecContext) {
		Expect(world.StopGitmirror(true)).To(Succeed())
		Expect(s.page(ctx, cluster.Admin, "! holdfast connect spoke --yes --timeout=5s")).To(ContainSubstring("gitmirror has not answered"))
		Expect(s.there(ctx, cluster.Admin, "get", "namespaces,clusterroles", "-o", "name")).NotTo(ContainSubstring("holdfast-hub"))
		Expect(world.StartGitmirror(ctx)).To(Succeed())
		Expect(s.page(ctx, cluster.Admin, "holdfast connect spoke --yes")).To(And(ContainSubstring("clusters.admissionURL"), ContainSubstring("without an author")))
	})
})

var _ = Describe("A team keeps its habits in production:", Ordered, ContinueOnFailure, Label("connect", "habits", "argocd", "soak", "ownworld"), func() {
	var plays playlist
	var s hubAndSpoke
	BeforeAll(func(ctx SpecContext) {
		s = startArgoCDWithProduction(ctx)
		s.page(ctx, cluster.Admin, "holdfast connect spoke --yes")
		plays.start()
	}, NodeTimeout(40*time.Minute))

	for _, habit := range slices.Concat(everydayArgoHabits, variantArgoHabits) {
		plays.it(habit.what, nil, func(p *play) {
			p.production = s.spoke
			habit.play(p)
		})
	}
})
