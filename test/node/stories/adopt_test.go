package stories

import (
	"context"
	"slices"
	"strings"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"

	"github.com/holdfast-gitops/holdfast/test/cluster"
	"github.com/holdfast-gitops/holdfast/test/scene"
)

// withoutHoldfast removes what earlier stories have left of Holdfast.
func withoutHoldfast(ctx context.Context) {
	GinkgoHelper()
	shell(ctx, `helm uninstall holdfast --namespace holdfast-system --ignore-not-found --wait --timeout 3m
kubectl delete --ignore-not-found -f charts/holdfast/files/crds
kubectl label namespace --all holdfast.dev/inject-`)
	if holderOf(controllerPod(ctx)) != nil {
		restartController(ctx)
	}
}

// installForFlux returns the install of README's quick start, with the image of the node.
func installForFlux() string {
	GinkgoHelper()
	all := blocks("../README.md")
	i := slices.IndexFunc(all, func(script string) bool { return strings.HasPrefix(script, "helm install") })
	Expect(i).To(BeNumerically(">=", 0))
	repository, tag, _ := strings.Cut(chartImage(), ":")
	return "IMAGE=" + repository + " TAG=" + tag + "\n" + all[i]
}

// installForArgoCD returns steps 1 and 2 of the guide for Argo CD. Earlier stories have left the namespace.
func installForArgoCD() string {
	GinkgoHelper()
	steps := strings.Join(blocks("start/install-argocd.md")[1:3], "")
	return strings.Replace(steps, "kubectl create namespace holdfast-system\n", "", 1)
}

// quickStart installs Holdfast, and adopts a new team by the first block of a guide. The team's own credential may only read. It
// checks that an edit becomes a commit by its user.
func quickStart(ctx context.Context, install, guide string, o scene.Options) *scene.Team {
	GinkgoHelper()
	withoutHoldfast(ctx)
	o.NoHold, o.Files = true, map[string]string{"apps/settings.yaml": scene.Settings(o.Name, "info")}
	t, err := scene.New(ctx, world, o)
	Expect(err).NotTo(HaveOccurred())
	Expect(world.Git.DenyPush(t.Name, cluster.GitFlux)).To(Succeed())
	shell(ctx, install)
	Expect(shell(ctx, strings.NewReplacer("team-a", t.Name, "holdfast ", "bin/holdfast ").Replace(blocks(guide)[0]))).To(ContainSubstring("is held by the trigger"))
	kubectl(ctx, "-n", t.Name, "patch", "configmap", "settings", "--type=merge", "-p", `{"data":{"level":"debug"}}`)
	c, err := t.AwaitCommit(ctx, "", "admin@users.holdfast.invalid")
	Expect(err).NotTo(HaveOccurred())
	Expect(c.Files).To(Equal([]string{"apps/settings.yaml"}))
	Expect(c.Message).To(HaveSuffix("Holdfast-Evidence: admission"))
	return t
}

// adoptedTeam is the team whose Kustomization the quick start holds.
var adoptedTeam *scene.Team

func adoptedWithFlux(ctx context.Context) *scene.Team {
	GinkgoHelper()
	if adoptedTeam == nil {
		adoptedTeam = quickStart(ctx, installForFlux(), "start/flux.md", scene.Options{Name: "adopt-flux"})
	}
	return adoptedTeam
}

func adoptStories() {
	It("goes from a running Flux to a commit under the user's name by the quick start", storyBound, func(ctx SpecContext) {
		Expect(kustomization(ctx, adoptedWithFlux(ctx)).Spec.Suspend).To(BeTrue())
	})

	Describe("and holdfast doctor, whose remedy mends", Label("doctor"), doctorStories)

	It("goes from a running Argo CD to a commit under the user's name by the quick start", Label("argocd"), SpecTimeout(30*time.Minute), func(ctx SpecContext) {
		withArgoCD(ctx) // a cold build is most of the time
		a, err := quickStart(ctx, installForArgoCD(), "start/argocd.md", scene.Options{Name: "adopt-argocd", ArgoCD: true}).Application(ctx)
		Expect(err).NotTo(HaveOccurred())
		Expect(a.Automates()).To(BeFalse())
		healthy(ctx)
	})
}
