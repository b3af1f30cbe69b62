package stories

import (
	"context"
	"fmt"
	"strings"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
)

func upgradeStories() {
	BeforeAll(func(ctx SpecContext) { installed(ctx) })

	It("leaves what is held as it is, with its commands as they are printed", storyBound, func(ctx SpecContext) {
		run := blocks("upgrade.md")
		Expect(run).To(HaveLen(7), "the last four, which need no pods, are run by test/e2e")
		before := kustomization(ctx, guideTeam)
		Expect(before.Spec.Suspend).To(BeTrue())
		old := controllerPod(ctx)

		By("the chart, which touches no pod of Flux")
		shell(ctx, run[0])
		Expect(controllerPod(ctx).UID).To(Equal(old.UID))
		Expect(kubectl(ctx, "-n", "holdfast-system", "get", "secret", "-l", "owner=helm,name=holdfast", "-o", "name")).
			To(ContainSubstring("sh.helm.release.v1.holdfast.v2"))

		By("and the holders, with the pods they are in")
		shell(ctx, run[1])
		pod := controllerPod(ctx)
		Expect(pod.UID).NotTo(Equal(old.UID))
		Expect(shell(ctx, run[2])).To(ContainSubstring(pod.Name + " " + chartImage() + "\n"))

		after := kustomization(ctx, guideTeam)
		Expect(after.Spec.Suspend).To(BeTrue())
		Expect(after.Generation).To(Equal(before.Generation), "it was resumed in between")
		Expect(after.Status.LastAppliedRevision).To(Equal(before.Status.LastAppliedRevision))
	})

	It("loses no edit that is made while gitmirror is replaced", storyBound, func(ctx SpecContext) {
		gitmirror := func() string {
			return kubectl(ctx, "-n", "holdfast-system", "get", "pods", "-l", "app.kubernetes.io/component=gitmirror", "-o", "jsonpath={.items[*].metadata.uid}")
		}
		old, replaced := gitmirror(), make(chan struct{})
		go func() {
			defer GinkgoRecover()
			defer close(replaced)
			shell(ctx, strings.TrimSpace(blocks("upgrade.md")[0])+" --set gitmirror.podAnnotations.upgraded=yes")
		}()
		edits := 0
		for running := true; running; edits++ {
			kubectl(ctx, "-n", guideTeam.Name, "patch", "configmap", "settings", "--type=merge", "-p", fmt.Sprintf(`{"data":{"edit-%d":"made"}}`, edits))
			select {
			case <-replaced:
				running = false
			case <-time.After(time.Second):
			}
		}
		Expect(gitmirror()).NotTo(Equal(old))
		AddReportEntry("edits during the upgrade", edits)

		Expect(guideTeam.Await(ctx, "Git has every edit, and the newest commit is applied", func(ctx context.Context) (bool, string, error) {
			tip, err := world.Git.Head(ctx, guideTeam.Name, "main")
			if err != nil {
				return false, "", err
			}
			text, err := world.Git.ReadFile(ctx, guideTeam.Name, tip, guideTeam.Path+"/settings.yaml")
			if n := strings.Count(text, ": made"); err != nil || n < edits {
				return false, fmt.Sprintf("%d of %d", n, edits), err
			}
			k, err := guideTeam.Kustomization(ctx)
			return k.Status.LastAppliedRevision == "main@sha1:"+tip && k.Spec.Suspend, k.Status.LastAppliedRevision, err
		})).To(Succeed())
		Expect(strings.Count(kubectl(ctx, "-n", guideTeam.Name, "get", "configmap", "settings", "-o", "jsonpath={.data}"), `"made"`)).To(Equal(edits))
	})
}
