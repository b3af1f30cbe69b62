package e2e

import (
	"bufio"
	"net/http"
	"strings"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"

	"github.com/holdfast-gitops/holdfast/test/cluster"
	"github.com/holdfast-gitops/holdfast/test/scene"
)

var _ = Describe("What daa70cb offered", Label("install", "alone"), func() {
	It("works in a holder: flags, routes, fields and metrics", storyBound, func(ctx SpecContext) {
		crashHolder()
		Expect(world.StartHolder(ctx, "--controller-leader-election=false", "--controller-feature-gates=DirectSourceFetch=true", "--start-bound=5s")).To(Succeed())
		t := settledTeam(ctx, scene.Options{Name: "old-holder"})
		_, applier := shown(ctx, t)
		Expect(applier.Operation.Timeline).To(HaveLen(3))
		Expect(counted(ctx, "ready")).To(BeEquivalentTo(1))
		probe, _ := fromHolder(ctx, http.MethodGet, "/startz", "pod.example")
		Expect(probe.StatusCode).To(Equal(http.StatusOK))

		request, err := http.NewRequestWithContext(ctx, http.MethodGet, strings.Replace(probe.Request.URL.String(), "/startz", "/status/events", 1), nil)
		Expect(err).NotTo(HaveOccurred())
		stream, err := http.DefaultClient.Do(request)
		Expect(err).NotTo(HaveOccurred())
		defer stream.Body.Close()
		Expect(bufio.NewReader(stream.Body).ReadString('}')).To(MatchRegexp(`^event: change\ndata: .*"held":[1-9]`))
	})

	It("works in an injector: annotations and metrics", storyBound, func(ctx SpecContext) {
		here := namespace(ctx, "old-injector", nil)
		made(ctx, golden(ctx, "flux-install", here))
		injecting(ctx)
		pod := golden(ctx, "flux-install", here)
		pod.Name, pod.Annotations = "annotated", map[string]string{"holdfast.dev/holder-image": cluster.HolderImage + "2"}
		Expect(holder(made(ctx, pod)).Image).To(Equal(cluster.HolderImage + "2"))
		for _, series := range []string{
			`reviews_total{flavour="kustomize-controller",outcome="Injected"}`, "review_seconds_count", "certificate_expires_timestamp_seconds",
			`pods_without_holder{flavour="kustomize-controller",namespace="` + here + `"}`,
		} {
			Eventually(injectorCount, "30s", "200ms").WithArguments(ctx, "holdfast_injector_"+series).Should(BeNumerically(">", 0), series)
		}
	})
})
