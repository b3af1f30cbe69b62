package e2e

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/test/cluster"
	"github.com/holdfast-gitops/holdfast/test/scene"
)

var _ = Describe("A Git server", Label("mirror"), func() {
	It("that never answers keeps no other waiting", Label("soak"), storyBound, func(ctx SpecContext) {
		release := make(chan struct{})
		silent := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			select {
			case <-release:
				world.Git.ServeHTTP(w, r)
			case <-r.Context().Done():
			}
		}))
		DeferCleanup(silent.Close)
		t := team(ctx, scene.Options{Name: "team-silent", NoHold: true, NoApply: true})
		create(ctx, t, func(objs []client.Object) {
			part[*v1alpha1.GitProvider](objs).Spec.URL = silent.URL + "/team-silent.git"
		})
		seen(ctx, t)
		before := head(ctx, t)
		kubectl(ctx, cluster.Alice, "-n", t.Name, "scale", "deployment/web", "--replicas=2")
		other := mirrored(ctx, scene.Options{Name: "team-prompt"})
		follows(ctx, other, head(ctx, other))
		close(release)
		_, err := t.AwaitCommit(ctx, before, cluster.Alice)
		Expect(err).NotTo(HaveOccurred())
	})
})

var _ = Describe("A repository", Label("mirror"), func() {
	It("with thousands of files, other line endings and unreadable files: an edit changes only its line", Label("soak"), storyBound, func(ctx SpecContext) {
		t := mirrored(ctx, scene.Options{Name: "team-messy"})
		files := map[string]string{
			"apps/settings.yaml":    strings.ReplaceAll("# "+scene.Settings(t.Name, "info"), "\n", "\r\n"),
			"apps/broken.yaml":      "a: [\n",
			"apps/helm.yaml":        "{{ if .x }}\nkind: X\n",
			"apps/dump.json":        `["` + strings.Repeat("x", 2<<20) + `"]`,
			"apps/latin.yaml":       "a: \xff\n",
			"apps/with spaces/ü.md": "x",
		}
		files["apps/settings.yaml"] = strings.ReplaceAll("# ours\n"+scene.Settings(t.Name, "info"), "\n", "\r\n")
		for i := range 3000 {
			files[fmt.Sprintf("apps/sub-%d/cm-%d.yaml", i%50, i)] = fmt.Sprintf("kind: ConfigMap\napiVersion: v1\nmetadata:\n  name: cm-%d\n", i)
		}
		pushed := push(ctx, t, "A mess", files)
		kubectl(ctx, cluster.Alice, "-n", t.Name, "patch", "configmap", "settings", "--type=merge", "-p", `{"data":{"level":"debug"}}`)
		c, err := t.AwaitCommit(ctx, pushed, cluster.Alice)
		Expect(err).NotTo(HaveOccurred())
		content, err := world.Git.ReadFile(ctx, t.Name, c.Hash, "apps/settings.yaml")
		Expect(err).NotTo(HaveOccurred())
		Expect(content).To(Equal(strings.Replace(files["apps/settings.yaml"], "info", "debug", 1)))

		By("what may be in a file that cannot be read is refused by that file's name")
		kubectl(ctx, cluster.Alice, "-n", t.Name, "create", "configmap", "new")
		message, err := t.AwaitEvent(ctx, v1alpha1.ReasonEditRefused, "web")
		Expect(err).NotTo(HaveOccurred())
		Expect(message).To(ContainSubstring("apps/broken.yaml"))
	})
})
