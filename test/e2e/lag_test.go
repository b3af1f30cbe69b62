package e2e

import (
	"context"
	"fmt"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/test/cluster"
	"github.com/holdfast-gitops/holdfast/test/scene"
)

// After a pause, kustomize-controller gets the resume and the new artifact at the same time, in any order. Without the
// feature gate DirectSourceFetch, more than half of such runs apply the previous commit.
var _ = Describe("A kustomize-controller that was paused during the resume", Label("flux", "alone"), func() {
	It("applies the commit of a live edit and never undoes the edit", Label("soak"), storyBound, func(ctx SpecContext) {
		runDefaultGitmirror(ctx)
		t := settledTeam(ctx, scene.Options{Name: "lag", Hold: v1alpha1.HoldStored})
		generation := func() string {
			return liveField(ctx, t.Name, "deployment/web", "{.metadata.generation}")
		}
		for replicas := 2; replicas <= 6; replicas++ {
			before := head(ctx, t)
			thaw := freeze(cluster.KustomizeController)
			kubectl(ctx, cluster.Alice, "-n", t.Name, "scale", "deployment/web", fmt.Sprintf("--replicas=%d", replicas))
			edited := generation()
			c, err := t.AwaitCommit(ctx, before, cluster.Alice)
			Expect(err).NotTo(HaveOccurred())
			// The commit of an edit needs no run, so the story asks for one.
			kubectl(ctx, cluster.Admin, "-n", t.Name, "annotate", "--overwrite", "fluxtrigger/web", v1alpha1.RequestedAtAnnotation+"="+c.Hash)
			Expect(t.Await(ctx, "the Kustomization is resumed", func(ctx context.Context) (bool, string, error) {
				f, err := t.Trigger(ctx)
				op := f.Status.Operation
				return op != nil && op.Commit == c.Hash && op.Phase == v1alpha1.OperationRunning, scene.Say(f), err
			})).To(Succeed())
			thaw()
			_, err = t.AwaitApplied(ctx, c.Hash)
			Expect(err).NotTo(HaveOccurred())
			Expect(generation()).To(Equal(edited), "%d replicas were changed back and forth", replicas)
		}
	})
})
