package e2e

import (
	"context"
	"encoding/base64"
	"fmt"
	"net/http"
	"strings"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/internal/program/prerequisite"
	"github.com/holdfast-gitops/holdfast/test/cluster"
	"github.com/holdfast-gitops/holdfast/test/scene"
)

// hosted is a team whose repository is on Gitea. Flux reads it over SSH, with a deploy key that cannot push.
type hosted struct {
	*scene.Team
	gitea *cluster.Gitea
}

func hostedTeam(ctx context.Context, gitea *cluster.Gitea, name string) hosted {
	GinkgoHelper()
	h := hosted{team(ctx, scene.Options{Name: name, NoHold: true}), gitea}
	Expect(gitea.Call(ctx, http.MethodPost, "/user/repos", fmt.Sprintf(`{"name":%q,"private":true,"auto_init":true,"default_branch":"main"}`, name), nil)).To(Succeed())
	first := h.add(ctx, "settings", scene.Settings(name, "info"))
	h.secret(ctx, cluster.FluxNamespace, name+"-ssh", h.deployKey(ctx, true))
	by(ctx, h.Team, "gitrepository", fmt.Sprintf(`{"spec":{"url":%q,"secretRef":{"name":"%s-ssh"}}}`, gitea.SSH(name), name))
	Eventually(func() string { return kustomization(ctx, h.Team).Status.LastAppliedRevision }, time.Minute, 200*time.Millisecond).Should(HaveSuffix(first))
	return h
}

func (h hosted) call(ctx context.Context, method, path, body string, answer any) {
	GinkgoHelper()
	Expect(h.gitea.Call(ctx, method, "/repos/"+cluster.GiteaUser+"/"+h.Name+path, body, answer)).To(Succeed())
}

// add commits a new file in Gitea, and returns the commit.
func (h hosted) add(ctx context.Context, name, content string) string {
	GinkgoHelper()
	var made struct{ Commit struct{ SHA string } }
	h.call(ctx, http.MethodPost, "/contents/apps/"+name+".yaml", fmt.Sprintf(`{"content":%q}`, base64.StdEncoding.EncodeToString([]byte(content))), &made)
	return made.Commit.SHA
}

func (h hosted) addConfigMap(ctx context.Context, name string) string {
	GinkgoHelper()
	return h.add(ctx, name, "apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: "+name+"\n")
}

// deployKey adds a key to the repository, and returns the data of its Secret.
func (h hosted) deployKey(ctx context.Context, readOnly bool) map[string]string {
	GinkgoHelper()
	private, public, err := cluster.NewSSHKey()
	Expect(err).NotTo(HaveOccurred())
	h.call(ctx, http.MethodPost, "/keys", fmt.Sprintf(`{"title":%q,"key":%q,"read_only":%t}`, public[len(public)-20:], public, readOnly), nil)
	return map[string]string{"identity": private, "known_hosts": h.gitea.KnownHosts}
}

func (h hosted) secret(ctx context.Context, namespace, name string, data map[string]string) {
	GinkgoHelper()
	Expect(h.Client.Create(ctx, &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: name}, StringData: data})).To(Succeed())
}

// provider creates a GitProvider, and a Secret with its credentials and the token of its webhook.
func (h hosted) provider(ctx context.Context, name, url string, data map[string]string) *v1alpha1.GitProvider {
	GinkgoHelper()
	h.secret(ctx, h.Name, name, data)
	p := &v1alpha1.GitProvider{ObjectMeta: metav1.ObjectMeta{Namespace: h.Name, Name: name}, Spec: v1alpha1.GitProviderSpec{
		URL: url, SecretRef: &v1alpha1.LocalReference{Name: name}, NoticeSecretRef: &v1alpha1.LocalReference{Name: name}}}
	Expect(h.Client.Create(ctx, p)).To(Succeed())
	return p
}

// hold has Holdfast reach the repository at url.
func (h hosted) hold(ctx context.Context, url string, data map[string]string) {
	GinkgoHelper()
	h.provider(ctx, "repo", url, data)
	Expect(h.Furnish(ctx)).To(Succeed())
	tip, _ := h.tip(ctx)
	Expect(h.EnsureApplied(ctx, tip)).NotTo(BeNil())
}

func (h hosted) tip(ctx context.Context) (commit, author string) {
	GinkgoHelper()
	var main struct {
		Commit struct {
			ID     string
			Author struct{ Email string }
		}
	}
	h.call(ctx, http.MethodGet, "/branches/main", "", &main)
	return main.Commit.ID, main.Commit.Author.Email
}

// mirrorsAnEdit checks that an edit of Alice becomes her commit, and is applied.
func (h hosted) mirrorsAnEdit(ctx context.Context) {
	GinkgoHelper()
	editLevel(ctx, cluster.Alice, h.Name, "debug")
	Eventually(func() string { _, author := h.tip(ctx); return author }, time.Minute, 300*time.Millisecond).Should(Equal(cluster.Alice))
	tip, _ := h.tip(ctx)
	Expect(h.EnsureApplied(ctx, tip)).NotTo(BeNil())
	Expect(level(ctx, h.Team)).To(Equal("debug"))
}

var _ = Describe("A repository on Gitea", Ordered, ContinueOnFailure, Label("git", "alone"), func() {
	var gitea *cluster.Gitea
	var notices string

	BeforeAll(func(ctx SpecContext) {
		prerequisite.Command(GinkgoT(), "the stories with a real Git host", "gitea")
		var err error
		gitea, err = world.StartGitea(ctx)
		Expect(err).NotTo(HaveOccurred())
		DeferCleanup(gitea.Stop)
		Expect(world.StopGitmirror(true)).To(Succeed())
		DeferCleanup(func(ctx SpecContext) {
			Expect(world.StopGitmirror(true)).To(Succeed())
			runGitmirror(ctx)
		}, NodeTimeout(time.Minute))
		notices, err = world.StartGitmirrorWithNotices(ctx, "--poll-interval=1h") // so only a notice tells of a push
		Expect(err).NotTo(HaveOccurred())
	}, NodeTimeout(3*time.Minute))

	It("is written over HTTPS, and fetched when Flux or Gitea's webhook tells of a push", Label("soak"), storyBound, func(ctx SpecContext) {
		h := hostedTeam(ctx, gitea, "gitea-https")
		h.hold(ctx, gitea.HTTPS(h.Name), map[string]string{"username": cluster.GiteaUser, "password": gitea.Token + "\n", "caFile": gitea.Authority, "token": "of the hook\n"})
		h.mirrorsAnEdit(ctx)

		By("what a Receiver of Flux does")
		commit := h.addConfigMap(ctx, "seen-by-flux")
		fetched(ctx, h.Team, commit)
		Expect(h.AwaitApplied(ctx, commit)).NotTo(BeNil())

		By("a webhook")
		h.call(ctx, http.MethodPost, "/hooks", fmt.Sprintf(`{"type":"gitea","active":true,"events":["push"],"config":{"url":%q,"content_type":"json","secret":"of the hook"}}`, notices+h.Name+"/repo"), nil)
		Expect(h.AwaitApplied(ctx, h.addConfigMap(ctx, "told-by-gitea"))).NotTo(BeNil())
		Expect(fieldOf(ctx, h.Name, "configmap/told-by-gitea", "{.metadata.name}")).To(Equal("told-by-gitea"))

		By("a protected branch")
		h.call(ctx, http.MethodPost, "/branch_protections", `{"rule_name":"main","enable_push":false}`, nil)
		editLevel(ctx, cluster.Alice, h.Name, "trace")
		Expect(h.AwaitTargetPushFailed(ctx)).To(ContainSubstring("the branch is protected; let"))
		h.call(ctx, http.MethodDelete, "/branch_protections/main", "", nil)
		Eventually(func() string { _, author := h.tip(ctx); return author }, healBound, 300*time.Millisecond).Should(Equal(cluster.Alice))
	})

	It("is written over SSH, and a GitProvider that cannot work says why", Label("soak"), storyBound, func(ctx SpecContext) {
		h := hostedTeam(ctx, gitea, "gitea-ssh")
		key := h.deployKey(ctx, false)
		h.hold(ctx, gitea.SSH(h.Name), key)
		h.mirrorsAnEdit(ctx)

		login := map[string]string{"username": cluster.GiteaUser, "password": gitea.Token, "ca.crt": gitea.Authority}
		for _, row := range []struct {
			what, url string
			data      map[string]string
			reason    v1alpha1.Reason
			says      string
		}{
			{"key that reads", gitea.SSH(h.Name), h.deployKey(ctx, true), v1alpha1.ReasonAuthenticationFailed, "write access"},
			{"missing over ssh", gitea.SSH("missing"), key, v1alpha1.ReasonRepositoryNotFound, "repository"},
			{"missing over https", gitea.HTTPS("missing"), login, v1alpha1.ReasonRepositoryNotFound, "repository"},
		} {
			p := h.provider(ctx, strings.ReplaceAll(row.what, " ", "-"), row.url, row.data)
			Expect(h.AwaitReason(ctx, p, v1alpha1.ConditionReady, row.reason)).To(ContainSubstring(row.says), row.what)
			Expect(h.Client.Delete(ctx, p)).To(Succeed())
		}
	})
})
