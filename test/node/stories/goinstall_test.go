package stories

import (
	"context"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/test/cluster"
	"github.com/holdfast-gitops/holdfast/test/cluster/gitserver"
	"github.com/holdfast-gitops/holdfast/test/scene"
)

// localModule prepares a shell in which the go command takes Holdfast from a local Git repository, whose tag $version is the last
// commit of the checkout. The libraries come from this machine's module cache, so no host is asked. The shell gets a module cache
// of its own, because the machine's cache must not keep this commit under the name of a release.
const localModule = `module=$(go list -m)
go mod download
git clone --quiet --bare --no-tags "$PWD" "$1/holdfast.git"
git -C "$1/holdfast.git" tag "$version" "$(git rev-parse HEAD)"
git config --file "$1/gitconfig" "url.file://$1/holdfast.git.insteadOf" "https://$module"
export GIT_CONFIG_GLOBAL="$1/gitconfig" GIT_ALLOW_PROTOCOL=file
export GOPROXY="file://$(go env GOMODCACHE)/cache/download" GONOPROXY="$module" GOSUMDB=off
export GOFLAGS="$(go env GOFLAGS) -modcacherw" GOMODCACHE="$1/modules"
cd "$1"
`

// goInstalled runs README's go install for a version, and returns the folder of the command. The source is gone by then.
func goInstalled(ctx context.Context, version string) string {
	GinkgoHelper()
	readme, err := os.ReadFile(filepath.Join(world.Checkout(), "README.md"))
	Expect(err).NotTo(HaveOccurred())
	install := regexp.MustCompile(`go install \S+@latest`).Find(readme)
	Expect(install).NotTo(BeEmpty())
	bin, source := GinkgoT().TempDir(), GinkgoT().TempDir()
	develop(ctx, source, "version="+version+"\n"+localModule+"GOBIN="+bin+" "+string(install))
	Expect(os.RemoveAll(source)).To(Succeed())
	return bin
}

// The story removes Holdfast before and after itself, so it needs no place among the chapters of stories_test.go.
var _ = Describe("The command from go install", Label("node", "goinstall", "soak"), func() {
	It("passes README's quick start outside a checkout", SpecTimeout(30*time.Minute), func(ctx SpecContext) {
		_, version, _ := strings.Cut(chartImage(), ":")
		bin := goInstalled(ctx, version)
		typed := "cd " + bin + "; export PATH=" + bin + ":$PATH\n"
		Expect(shell(ctx, typed+"holdfast --version")).To(ContainSubstring(" " + version + " "))

		withoutHoldfast(ctx)
		withoutTeams(ctx)
		DeferCleanup(func(ctx SpecContext) {
			withoutHoldfast(ctx)
			withoutTeams(ctx)
		}, NodeTimeout(5*time.Minute))
		const name = "go-install"
		t, err := scene.New(ctx, world, scene.Options{Name: name, NoHold: true, Files: map[string]string{"apps/settings.yaml": scene.Settings(name, "info")}})
		Expect(err).NotTo(HaveOccurred())
		Expect(os.WriteFile(filepath.Join(bin, "token"), []byte(world.Git.Password(cluster.GitHoldfast)+"\n"), 0o600)).To(Succeed())

		var said string
		commands := readmeCommands()
		for _, command := range []string{commands.installWatch, commands.watch, commands.install, overHTTP(commands.adopt, name)} {
			By(command)
			command = strings.Replace(command, "--username bot", "--username "+cluster.GitHoldfast, 1)
			said += shell(ctx, typed+onTerminal(command, "y"))
		}
		Expect(said).To(MatchRegexp(`(?s)1 watched.*1 held`))
		restsUnder(ctx, v1alpha1.HoldLocal, name)

		By("an edit becomes a commit under its author, and a later push keeps it")
		Expect(world.Kubectl(ctx, cluster.Alice, "-n", name, "annotate", "configmap/settings", "ticket=7")).Error().NotTo(HaveOccurred())
		Expect(t.AwaitCommit(ctx, "", cluster.Alice)).To(HaveField("Files", ConsistOf("apps/settings.yaml")))
		pushed, err := world.Git.Commit(ctx, name, "main", gitserver.Author{Name: "Bob", Email: cluster.Bob}, "Add an object", scene.ConfigMaps(name, 1, "1"))
		Expect(err).NotTo(HaveOccurred())
		appliesCommit(ctx, name, pushed)
		Expect(liveField(ctx, name, "configmap/settings", "{.metadata.annotations.ticket}")).To(Equal("7"))
	})
})
