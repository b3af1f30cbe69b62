package stories

import (
	"context"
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

// fiveCommands runs a block of docs/adopt.md for a new team, whose own credential may only read. It checks that the last command
// becomes a commit by its user.
func fiveCommands(ctx context.Context, block int, o scene.Options) *scene.Team {
	GinkgoHelper()
	withoutHoldfast(ctx)
	o.NoHold, o.Files = true, map[string]string{"apps/settings.yaml": scene.Settings(o.Name, "info")}
	t, err := scene.New(ctx, world, o)
	Expect(err).NotTo(HaveOccurred())
	Expect(world.Git.DenyPush(t.Name, cluster.GitFlux)).To(Succeed())
	script := blocks("adopt.md")[block]
	Expect(strings.Split(strings.TrimSpace(strings.ReplaceAll(script, "\\\n", "")), "\n")).To(HaveLen(5))
	Expect(script).NotTo(ContainSubstring("<<"), "there is no YAML by hand")
	Expect(shell(ctx, strings.NewReplacer("team-a", t.Name, "holdfast adopt", "bin/holdfast adopt").Replace(script))).To(ContainSubstring("is held by the trigger"))
	c, err := t.AwaitCommit(ctx, "", "admin@users.holdfast.invalid")
	Expect(err).NotTo(HaveOccurred())
	Expect(c.Files).To(Equal([]string{"apps/settings.yaml"}))
	Expect(c.Message).To(HaveSuffix("Holdfast-Evidence: admission"))
	return t
}

// adoptedTeam is the team whose Kustomization the five commands hold.
var adoptedTeam *scene.Team

func adoptedWithFlux(ctx context.Context) *scene.Team {
	GinkgoHelper()
	if adoptedTeam == nil {
		adoptedTeam = fiveCommands(ctx, 0, scene.Options{Name: "adopt-flux"})
	}
	return adoptedTeam
}

func adoptStories() {
	It("goes from a running Flux to a commit under the user's name in five commands", storyBound, func(ctx SpecContext) {
		Expect(kustomization(ctx, adoptedWithFlux(ctx)).Spec.Suspend).To(BeTrue())
	})

	Describe("and holdfast doctor, whose remedy mends", Label("doctor"), doctorStories)

	It("goes from a running Argo CD to a commit under the user's name in five commands", Label("argocd"), SpecTimeout(30*time.Minute), func(ctx SpecContext) {
		withArgoCD(ctx) // a cold build is most of the time
		a, err := fiveCommands(ctx, 1, scene.Options{Name: "adopt-argocd", ArgoCD: true}).Application(ctx)
		Expect(err).NotTo(HaveOccurred())
		Expect(a.Automates()).To(BeFalse())
		healthy(ctx)
	})
}
