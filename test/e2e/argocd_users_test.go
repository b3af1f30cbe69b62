package e2e

import (
	"context"
	"fmt"
	"net/http"
	"strings"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	"golang.org/x/sync/errgroup"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/internal/program/prerequisite"
	"github.com/holdfast-gitops/holdfast/test/cluster"
	"github.com/holdfast-gitops/holdfast/test/cluster/gitserver"
	"github.com/holdfast-gitops/holdfast/test/scene"
)

// pageStoryBound limits a story without its BeforeAll, which may have to build argocd-server. storyBound would count that too.
const pageStoryBound = NodeTimeout(3 * time.Minute)

// argoCDPage is the page of a team's Application, with the users who have signed in.
type argoCDPage struct {
	*scene.Team
	users map[string]cluster.ArgoCDSession
}

// openArgoCDPage creates a held team with the ConfigMaps settings and motd, and waits until the page shows its objects.
func openArgoCDPage(ctx context.Context, users map[string]cluster.ArgoCDSession, name, evidence string) argoCDPage {
	GinkgoHelper()
	files := scene.Web(name)
	files["apps/motd.yaml"] = coreObject("ConfigMap", "motd, namespace: "+name, "data: {text: hello}")
	editors := &v1alpha1.Editors{ServiceAccounts: []string{"argocd/argocd-server"}}
	t, _ := heldApplication(ctx, scene.Options{Name: name, Files: files, Editors: editors})
	seen(ctx, t)
	if evidence == "admission" {
		Expect(t.AwaitAdmission(ctx)).To(Succeed())
	}
	Eventually(func() (string, error) {
		tree, err := users["alice"].Call(ctx, http.MethodGet, "applications/"+name+"/resource-tree", nil)
		return string(tree), err
	}, 30*time.Second).Should(And(ContainSubstring(`"name":"web"`), ContainSubstring(`"name":"settings"`), ContainSubstring(`"name":"motd"`)))
	return argoCDPage{t, users}
}

func (p argoCDPage) pathOf(configMap string) string {
	return fmt.Sprintf("applications/%[1]s/resource?namespace=%[1]s&version=v1&kind=ConfigMap&resourceName=%[2]s", p.Name, configMap)
}

// set saves a key of a ConfigMap in the page's editor.
func (p argoCDPage) set(ctx context.Context, user, configMap, key, value string) error {
	patch := fmt.Sprintf(`{"data":{%q:%q}}`, key, value)
	_, err := p.users[user].Call(ctx, http.MethodPost, p.pathOf(configMap)+"&patchType=application/merge-patch%2Bjson", patch)
	return err
}

// scale runs the action of that name on the Deployment.
func (p argoCDPage) scale(ctx context.Context, user, replicas string) error {
	_, err := p.users[user].Call(ctx, http.MethodPost, "applications/"+p.Name+"/resource/actions/v2", map[string]any{
		"name": p.Name, "namespace": p.Name, "group": "apps", "version": "v1", "kind": "Deployment", "resourceName": "web",
		"action": "scale", "resourceActionParameters": []map[string]string{{"name": "replicas", "value": replicas}},
	})
	return err
}

// setAndReport sets a key of the ConfigMap settings with the account of argocd-server, but past the server. The Event that names
// alice then comes from reporter.
func (p argoCDPage) setAndReport(ctx context.Context, reporter, key string) {
	GinkgoHelper()
	writes, err := client.New(world.RESTConfig(cluster.ArgoCDServerUser), client.Options{})
	Expect(err).NotTo(HaveOccurred())
	reports, err := client.New(world.RESTConfig(reporter), client.Options{})
	Expect(err).NotTo(HaveOccurred())
	settings := &corev1.ConfigMap{ObjectMeta: metav1.ObjectMeta{Namespace: p.Name, Name: "settings"}}
	Expect(writes.Patch(ctx, settings, client.RawPatch(types.MergePatchType, fmt.Appendf(nil, `{"data":{%q:"x"}}`, key)))).To(Succeed())
	Expect(reports.Create(ctx, &corev1.Event{
		ObjectMeta:     metav1.ObjectMeta{Namespace: cluster.ArgoCDNamespace, Name: p.Name + "." + key, Annotations: map[string]string{"user": "alice"}},
		InvolvedObject: corev1.ObjectReference{APIVersion: "argoproj.io/v1alpha1", Kind: "Application", Namespace: cluster.ArgoCDNamespace, Name: p.Name},
		Source:         corev1.EventSource{Component: "argocd-server"},
		Type:           corev1.EventTypeNormal, Reason: "ResourceUpdated", Message: "alice patched resource /ConfigMap 'settings'",
	})).To(Succeed())
}

// commitOf waits for the commit that has added or removed a text in a file, and returns it.
func (p argoCDPage) commitOf(ctx context.Context, file, text string) gitserver.Commit {
	GinkgoHelper()
	var hash string
	Eventually(func() string {
		script := fmt.Sprintf("git log -1 --format=%%H -S'%s' main ^$(git rev-list --max-parents=0 main) -- apps/%s", text, file)
		hash = strings.TrimSpace(shellIn(ctx, world.Git.Dir()+"/"+p.Name+".git", script))
		return hash
	}, time.Minute, 500*time.Millisecond).ShouldNot(BeEmpty(), "a commit of %q in %s", text, file)
	log, err := world.Git.Log(ctx, p.Name, "main")
	Expect(err).NotTo(HaveOccurred())
	var found gitserver.Commit
	Expect(log).To(ContainElement(HaveField("Hash", hash), &found))
	return found
}

var _ = DescribeTableSubtree("An edit through the API of argocd-server", Ordered, ContinueOnFailure, Label("argocd", "ownworld", "soak"), func(evidence string) {
	var users map[string]cluster.ArgoCDSession

	BeforeAll(func(ctx SpecContext) {
		prerequisite.Command(GinkgoT(), "the stories with Argo CD", cluster.Redis)
		ownWorld(ctx, cluster.Options{WithoutAudit: evidence == "admission"})
		start := world.StartGitmirror
		if evidence == "admission" {
			start = world.StartGitmirrorWithAdmission
		}
		Expect(start(ctx, "--push-interval=0", "--argocd-server-account=argocd/argocd-server")).To(Succeed())
		startArgoCD(ctx, world)
		var err error
		users, err = world.StartArgoCDServer(context.WithoutCancel(ctx), "alice", "bob")
		Expect(err).NotTo(HaveOccurred())
	}, NodeTimeout(40*time.Minute)) // a cold build is most of it

	It("has its user as the author, unless the Event is forged or two users edit one object at once", pageStoryBound, func(ctx SpecContext) {
		page := openArgoCDPage(ctx, users, "page-authors", evidence)

		By("alice saves a ConfigMap while bob scales the Deployment")
		var together errgroup.Group
		together.Go(func() error { return page.set(ctx, "alice", "settings", "level", "debug") })
		together.Go(func() error { return page.scale(ctx, "bob", "3") })
		Expect(together.Wait()).To(Succeed())
		byAlice := page.commitOf(ctx, "settings.yaml", "debug")
		Expect(byAlice).To(And(HaveField("AuthorName", "alice"), HaveField("AuthorEmail", "alice@argocd.holdfast.invalid")))
		Expect(byAlice.Message).To(ContainSubstring("\nKubernetes-User: " + cluster.ArgoCDServerUser + "\nHoldfast-Author: argocd:alice\n"))
		Expect(byAlice.Message).To(HaveSuffix("\nHoldfast-Evidence: " + evidence))
		Expect(page.commitOf(ctx, "web.yaml", "replicas: 3").AuthorName).To(Equal("bob"))

		By("bob deletes a ConfigMap")
		Expect(users["bob"].Call(ctx, http.MethodDelete, page.pathOf("motd"), nil)).Error().NotTo(HaveOccurred())
		Expect(page.commitOf(ctx, "motd.yaml", "hello").AuthorName).To(Equal("bob"))

		By("the cluster's administrator forges an Event, which would count if argocd-server had created it")
		page.setAndReport(ctx, cluster.Admin, "forged")
		Expect(page.commitOf(ctx, "settings.yaml", "forged").AuthorName).To(Equal(cluster.ArgoCDServerUser))
		page.setAndReport(ctx, cluster.ArgoCDServerUser, "genuine")
		Expect(page.commitOf(ctx, "settings.yaml", "genuine").AuthorName).To(Equal("alice"))

		By("alice and bob save one ConfigMap at once")
		together.Go(func() error { return page.set(ctx, "alice", "settings", "first", "x") })
		together.Go(func() error { return page.set(ctx, "bob", "settings", "second", "x") })
		Expect(together.Wait()).To(Succeed())
		Expect(page.commitOf(ctx, "settings.yaml", "first").AuthorName).To(Equal(cluster.ArgoCDServerUser))
		Expect(page.commitOf(ctx, "settings.yaml", "second").AuthorName).To(Equal(cluster.ArgoCDServerUser))
	})

	It("gives its user nothing of a Kubernetes user with the same name", pageStoryBound, func(ctx SpecContext) {
		page := openArgoCDPage(ctx, users, "page-rights", evidence)
		configure := func(spec string) {
			GinkgoHelper()
			generation := kubectl(ctx, cluster.Admin, "-n", page.Name, "patch", "gittarget/web", "--type=merge", "-p", spec, "-o", "jsonpath={.metadata.generation}")
			Eventually(fieldOf, 30*time.Second).WithArguments(ctx, page.Name, "gittarget/web", "{.status.observedGeneration}").Should(Equal(generation))
		}

		By("a save by a namesake does not take alice's edit")
		configure("spec: {commit: {idleTimeout: 1h, maxDuration: 1h}}")
		tip := head(ctx, page.Team)
		Expect(page.set(ctx, "alice", "settings", "level", "debug")).To(Succeed())
		Eventually(fieldOf, 30*time.Second).WithArguments(ctx, page.Name, "gittarget/web", "{.status.waiting[*].author}").Should(Equal("argocd:alice"))
		for i, namesake := range []string{"alice", "argocd:alice"} {
			Expect(world.AddUser(namesake)).To(Succeed())
			kubectl(ctx, cluster.Admin, "-n", page.Name, "create", "rolebinding", fmt.Sprint("namesake-", i), "--clusterrole=cluster-admin", "--user="+namesake)
			said := holdfast(ctx, namesake, "save", page.Name+"/web", "-m", "Mine")
			Expect(said.out + said.errs).To(ContainSubstring("only another user was editing"))
		}
		Expect(head(ctx, page.Team)).To(Equal(tip))

		By("a list of editors without argocd-server leaves her out, although it admits each Kubernetes user")
		configure("spec: {editors: {serviceAccounts: []}}")
		Expect(page.set(ctx, "alice", "motd", "text", "unlisted")).To(Succeed())
		Expect(page.AwaitEvent(ctx, v1alpha1.ReasonNotAnEditor, "web")).To(ContainSubstring("argocd/argocd-server"))
		Expect(fieldOf(ctx, page.Name, "gittarget/web", "{.status.waiting[*].object.name}")).To(Equal("settings"))
	})
}, Entry("with the audit log", "audit"), Entry("with admission", "admission"))
