package e2e

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/internal/status"
	"github.com/holdfast-gitops/holdfast/test/cluster"
	"github.com/holdfast-gitops/holdfast/test/cluster/gitserver"
	"github.com/holdfast-gitops/holdfast/test/scene"
)

// asked creates a CommitRequest as a user, and returns its name.
func asked(ctx context.Context, t *scene.Team, user, name, spec string) string {
	GinkgoHelper()
	piped(ctx, user, fmt.Sprintf("apiVersion: holdfast.dev/v1alpha1\nkind: CommitRequest\nmetadata: {name: %s, namespace: %s}\nspec: {gitTargetRef: {name: web}, %s}\n", name, t.Name, spec), "create", "-f", "-")
	return name
}

// result waits until a CommitRequest has ended with a reason.
func result(ctx context.Context, t *scene.Team, name string, want v1alpha1.Reason) v1alpha1.CommitRequestStatus {
	GinkgoHelper()
	var r v1alpha1.CommitRequest
	Expect(t.Await(ctx, fmt.Sprintf("the request %s ends as %s", name, want), func(ctx context.Context) (bool, string, error) {
		err := t.Client.Get(ctx, t.In(name), &r)
		ready := status.Get(r.Status.Conditions, v1alpha1.ConditionReady)
		return err == nil && ready != nil && ready.Status != "Unknown" && ready.Reason == string(want), fmt.Sprint(ready), err
	})).To(Succeed())
	return r.Status
}

// messaged returns the commits of the branch whose message begins with a text.
func messaged(ctx context.Context, t *scene.Team, text string) []gitserver.Commit {
	GinkgoHelper()
	log, err := world.Git.Log(ctx, t.Name, "main")
	Expect(err).NotTo(HaveOccurred())
	return slices.DeleteFunc(log, func(c gitserver.Commit) bool { return !strings.HasPrefix(c.Message, text) })
}

var _ = Describe("A user who saves", Label("save"), func() {
	It("gets one commit with their own message, also if another user saves at the same time", Label("first"), storyBound, func(ctx SpecContext) {
		t := settledTeam(ctx, scene.Options{Name: "save-two", Idle: time.Minute})
		before := head(ctx, t)
		kubectl(ctx, cluster.Alice, "-n", t.Name, "scale", "deployment/web", "--replicas=3")
		kubectl(ctx, cluster.Alice, "-n", t.Name, "patch", "configmap", "settings", "--type=merge", "-p", `{"data":{"level":"debug"}}`)
		asked(ctx, t, cluster.Alice, "alice", `message: "More replicas\n\nFor the {subject} of the year.", catchUp: AfterPush`)
		asked(ctx, t, cluster.Bob, "bob", `message: A greeting, window: {attachTimeout: 1m}`)
		kubectl(ctx, cluster.Bob, "-n", t.Name, "set", "env", "deployment/web", "GREETING=hi")

		of := result(ctx, t, "alice", v1alpha1.ReasonCommitted)
		Expect(of.Author).To(Equal(cluster.Alice))
		log := messaged(ctx, t, "More replicas\n\nFor the {subject} of the year.\n\nKubernetes-User: "+cluster.Alice)
		Expect(log).To(HaveLen(1))
		Expect(log[0].Hash).To(Equal(of.Commit))
		Expect(log[0].Files).To(Equal([]string{"apps/settings.yaml", "apps/web.yaml"}))
		bobs := result(ctx, t, "bob", v1alpha1.ReasonCommitted)
		Expect(messaged(ctx, t, "A greeting")).To(HaveExactElements(HaveField("Hash", bobs.Commit)))
		all, err := world.Git.Log(ctx, t.Name, "main")
		Expect(err).NotTo(HaveOccurred())
		Expect(all[2].Hash).To(Equal(before))
		Expect(t.Await(ctx, "the commit is applied", func(ctx context.Context) (bool, string, error) {
			var r v1alpha1.CommitRequest
			err := t.Client.Get(ctx, t.In("alice"), &r)
			return status.IsTrue(r.Status.Conditions, v1alpha1.ConditionApplied), fmt.Sprint(r.Status.Conditions), err
		})).To(Succeed())
	})

	It("during an apply gets the commit, and keeps the edit", Label("soak"), storyBound, func(ctx SpecContext) {
		t := settledTeam(ctx, scene.Options{Name: "save-apply", Idle: time.Minute})
		thaw := freeze(cluster.KustomizeController)
		pushed := push(ctx, t, "Log more", map[string]string{"apps/settings.yaml": scene.Settings(t.Name, "debug")})
		Expect(t.Await(ctx, "the apply is under way", func(ctx context.Context) (bool, string, error) {
			f, err := t.Trigger(ctx)
			op := f.Status.Operation
			return err == nil && op != nil && op.Commit == pushed, scene.Say(f), err
		})).To(Succeed())
		kubectl(ctx, cluster.Alice, "-n", t.Name, "scale", "deployment/web", "--replicas=3")
		asked(ctx, t, cluster.Alice, "meanwhile", "message: Meanwhile, catchUp: AfterPush")
		of := result(ctx, t, "meanwhile", v1alpha1.ReasonCommitted)
		thaw()
		_, err := t.EnsureApplied(ctx, of.Commit)
		Expect(err).NotTo(HaveOccurred())
		Expect(liveField(ctx, t.Name, "deployment/web", "{.spec.replicas}")).To(Equal("3"))
	})

	It("gets one commit also if gitmirror is killed when it has pushed", Label("soak"), storyBound, func(ctx SpecContext) {
		t := settledTeam(ctx, scene.Options{Name: "save-killed", Idle: time.Minute})
		before := head(ctx, t)
		kubectl(ctx, cluster.Alice, "-n", t.Name, "scale", "deployment/web", "--replicas=3")
		asked(ctx, t, cluster.Alice, "once", "message: Once, whenNothingToCommit: CommitEmpty")
		Eventually(ctx, func() string { return head(ctx, t) }).WithTimeout(20 * time.Second).WithPolling(time.Millisecond).ShouldNot(Equal(before))
		stopGitmirror(false)
		runGitmirror(ctx)
		of := result(ctx, t, "once", v1alpha1.ReasonCommitted)
		Expect(messaged(ctx, t, "Once")).To(HaveExactElements(HaveField("Hash", of.Commit)))
	})
})
