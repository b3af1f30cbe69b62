package e2e

import (
	"context"
	"flag"
	"fmt"
	"os/exec"
	"slices"
	"time"

	. "github.com/onsi/ginkgo/v2"
	"github.com/onsi/ginkgo/v2/types"
	. "github.com/onsi/gomega"

	"github.com/holdfast-gitops/holdfast/test/cluster"
	"github.com/holdfast-gitops/holdfast/test/scene"
)

// worldSharing says whether the processes of the suite have one world together.
type worldSharing string

const (
	unshared       worldSharing = "own"      // each process has a world, so a story may stop its programs
	sharedQuick    worldSharing = "shared"   // the first process starts the world, and all join it
	sharedDefaults worldSharing = "defaults" // the same, and gitmirror has its default flags
)

func (s *worldSharing) String() string { return string(*s) }

func (s *worldSharing) Set(value string) error {
	known := []worldSharing{unshared, sharedQuick, sharedDefaults}
	*s = worldSharing(value)
	if !slices.Contains(known, *s) {
		return fmt.Errorf("use one of %v", known)
	}
	return nil
}

var (
	sharing      = unshared
	demoPrograms = flag.Bool("stories.demo", false, "start each world on the programs of the demo")

	allStories types.SpecReports // also those that the filters skip
	chosen     types.SpecReports // the stories that the filters leave, in all processes
	world      *cluster.World    // of the running story
	started    *cluster.World    // the one that this process must stop; nil if it has only joined one
)

func init() {
	flag.Var(&sharing, "stories.world", "own: a world for each process; shared: one for all; defaults: one for all, with default flags")
}

// suiteStartBound is mostly for a cold build of the control plane.
const suiteStartBound = NodeTimeout(40 * time.Minute)

var _ = SynchronizedBeforeSuite(func(ctx SpecContext) []byte {
	if sharing == unshared {
		return nil
	}
	// Stories whose runs wait for a health check must not take all workers from the others.
	manyWorkers := []string{"--concurrent=16"}
	startHoldfast(ctx, cluster.Options{Args: map[string][]string{cluster.KustomizeController: manyWorkers, cluster.SourceController: manyWorkers}})
	if _, err := exec.LookPath(cluster.Redis); err == nil && anyChosenHas("argocd") {
		startArgoCD(ctx, started)
	}
	if anyChosenHas("helm") {
		Expect(started.StartHelmController(context.WithoutCancel(ctx))).To(Succeed())
		Expect(started.HelmPath(ctx)).Error().NotTo(HaveOccurred()) // so that two stories do not install the command at once
	}
	if anyChosenHas("gate") {
		installGate(ctx)
	}
	invitation, err := started.Invitation()
	Expect(err).NotTo(HaveOccurred())
	return invitation
}, func(ctx SpecContext, invitation []byte) {
	if sharing == unshared {
		needsUsualWorld := func(story SpecReport) bool {
			return story.LeafNodeType == types.NodeTypeIt && !slices.Contains(story.Labels(), "ownworld")
		}
		if slices.ContainsFunc(chosen, needsUsualWorld) {
			startHoldfast(ctx, cluster.Options{})
		}
		return
	}
	var err error
	world, err = cluster.Join(invitation, GinkgoWriter)
	Expect(err).NotTo(HaveOccurred())
}, suiteStartBound)

var _ = SynchronizedAfterSuite(func(ctx SpecContext) {
	if sharing == unshared {
		stopHoldfast(ctx)
	}
}, func(ctx SpecContext) { // after all other processes
	if sharing != unshared {
		stopHoldfast(ctx)
	}
}, NodeTimeout(2*time.Minute))

// anyChosenHas reports whether a story that the filters leave has a label.
func anyChosenHas(label string) bool {
	return slices.ContainsFunc(chosen, func(story SpecReport) bool { return slices.Contains(story.Labels(), label) })
}

// startWorld starts a world with local holds, which outlives the context of a node.
func startWorld(ctx context.Context, o cluster.Options) (*cluster.World, error) {
	o.Out, o.LocalHolds = GinkgoWriter, true
	if *demoPrograms {
		o = o.ForDemo()
	}
	return cluster.Start(context.WithoutCancel(ctx), o)
}

// startHoldfast starts the world of this process, with gitmirror and the holder.
func startHoldfast(ctx context.Context, o cluster.Options) {
	var err error
	started, err = startWorld(ctx, o)
	Expect(err).NotTo(HaveOccurred())
	world = started
	Expect(command()).Error().NotTo(HaveOccurred())
	Expect(admin().Create(ctx, scene.Provider())).To(Succeed()) // a guide that runs first would create one that grants less
	if sharing == sharedDefaults {
		Expect(world.StartGitmirror(ctx)).To(Succeed())
	} else {
		Expect(world.StartGitmirror(ctx, patient...)).To(Succeed())
	}
	Expect(world.StartHolder(ctx)).To(Succeed())
}

func stopHoldfast(ctx context.Context) {
	if started == nil {
		return
	}
	world = started
	defer func() { Expect(world.Stop()).To(Succeed()) }()
	Expect(leaks(ctx)).To(BeEmpty(), "whatever the stories did")
}

// startArgoCD starts Argo CD and its holder in a world, unless they run.
func startArgoCD(ctx context.Context, w *cluster.World) {
	Expect(w.StartArgoCD(context.WithoutCancel(ctx))).To(Succeed())
	if !w.Running(cluster.ArgoCDHolder) {
		Expect(w.StartArgoCDHolder(context.WithoutCancel(ctx))).To(Succeed())
	}
}

// runHelmController starts helm-controller, unless it runs. A shared world has it from its start, if a story has the label helm.
func runHelmController(ctx SpecContext) {
	if sharing == unshared {
		Expect(world.StartHelmController(context.WithoutCancel(ctx))).To(Succeed())
	}
}

// ownWorld puts another world in the place of the usual one, until the end of an ordered container. Its stories need
// the label ownworld.
func ownWorld(ctx context.Context, o cluster.Options) {
	GinkgoHelper()
	own, err := startWorld(ctx, o)
	Expect(err).NotTo(HaveOccurred())
	usual := world
	world = own
	DeferCleanup(func() error {
		world = usual
		return own.Stop()
	})
	Expect(command()).Error().NotTo(HaveOccurred())
}
