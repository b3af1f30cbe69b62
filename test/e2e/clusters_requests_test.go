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
	"github.com/holdfast-gitops/holdfast/test/cluster"
	"github.com/holdfast-gitops/holdfast/test/scene"
)

// servesByOwner has a request for each row of the table on the page, and one for each grant.
func (s hubAndSpoke) servesByOwner(ctx context.Context) {
	const ns, lent = "owners", `allowedGitTargets: [{namespace: owners, sourceNamespaces: [owners]}]`
	t := mirrored(ctx, scene.Options{Name: ns})
	Expect(s.spoke.CreateNamespace(ctx, ns)).To(Succeed())
	s.page(ctx, cluster.Admin, strings.SplitN(blocks("operate/clusters.md")[3], "\n", 2)[0])
	s.change(ctx, "spoke", "commitRequests: ReconcileAndDeleteFinished, "+lent)
	s.provide(ctx, "ignoring", "spoke", "commitRequests: Ignore")
	s.provide(ctx, "keeping", "spoke", "commitRequests: Reconcile, "+lent)
	Expect(scene.Spoke{World: world, Provider: "back"}.Connect(ctx, world, cluster.GitmirrorUser)).To(Succeed())
	s.change(ctx, "back", "commitRequests: Reconcile, "+lent)
	DeferCleanup(func(ctx SpecContext) {
		kubectl(ctx, cluster.Admin, "-n", ns, "delete", "gittargets", "--all")
		kubectl(ctx, cluster.Admin, "delete", "kubeproviders", "ignoring", "keeping", "back")
	}, NodeTimeout(time.Minute))
	for name, provider := range map[string]string{"spoke": "spoke", "ignoring": "ignoring", "keeping": "keeping", "back": "back", "closed": "spoke"} {
		objs := t.Holdfast()
		target, rule := part[*v1alpha1.GitTarget](objs), part[*v1alpha1.WatchRule](objs)
		target.Name, target.Spec.Path, target.Spec.KubeProviderRef.Name, rule.Name, rule.Spec.GitTargetRef.Name = name, name, provider, name, name
		rule.Spec.Rules = []v1alpha1.ResourceRule{{APIGroups: []string{""}, Resources: []string{"services"}}}
		if name != "closed" {
			target.Spec.AllowedCommitRequests = &v1alpha1.AccessFrom{SourceNamespaces: []string{"*"}}
		}
		Expect(admin().Create(ctx, target)).To(Succeed())
		Expect(admin().Create(ctx, rule)).To(Succeed())
		Expect(t.AwaitReason(ctx, target, v1alpha1.ConditionStreamsRunning, v1alpha1.ReasonSucceeded)).NotTo(BeEmpty())
	}
	for _, provider := range []string{"spoke", "keeping", "back"} {
		s.says(ctx, provider, v1alpha1.ConditionCommitRequestsServed, v1alpha1.ReasonSucceeded)
	}

	const state = `{.status.conditions[?(@.type=="Ready")].reason}/{.status.kubeProvider}/{.status.author}/{.status.retentionSet}`
	rows := []struct {
		in        *cluster.World
		ref, want string
	}{
		{world, "name: spoke, namespace: owners", "///"},
		{s.spoke, "name: ignoring, namespace: owners", "///"},
		{s.spoke, "name: spoke", "///"},
		{world, "name: web", "NoWindow//" + cluster.Alice + "/true"},
		{world, "name: back, namespace: owners", "NoWindow/back/" + cluster.Alice + "/"},
		{world, "name: ignoring", "NotAllowed///true"},
		{s.spoke, "name: spoke, namespace: owners", "NoWindow/spoke/" + cluster.Alice + "/true"},
		{s.spoke, "name: keeping, namespace: owners", "NoWindow/keeping/" + cluster.Alice + "/"},
		{s.spoke, "name: closed, namespace: owners", "NotAllowed///true"},
		{world, "name: none", "GitTargetNotFound///true"},
		{s.spoke, "name: none, namespace: owners", "GitTargetNotFound///true"},
	}
	read := func(i int) (string, error) {
		return rows[i].in.Kubectl(ctx, cluster.Admin, "-n", ns, "get", fmt.Sprint("commitrequest/row", i), "--ignore-not-found", "-o", "jsonpath="+state)
	}
	for i, row := range rows {
		_, err := row.in.KubectlInput(ctx, cluster.Alice, fmt.Sprintf("apiVersion: holdfast.dev/v1alpha1\nkind: CommitRequest\nmetadata: {name: row%d, namespace: %s}\n"+
			"spec: {gitTargetRef: {%s}, window: {attachTimeout: 1s}}\n", i, ns, row.ref), "create", "-f", "-")
		Expect(err).NotTo(HaveOccurred())
	}
	for i := range slices.Backward(rows) { // those that are left alone come last, when younger ones have ended
		Eventually(read, time.Minute, 200*time.Millisecond).WithArguments(i).Should(Equal(rows[i].want), rows[i].ref)
	}

	By("only the owner deletes, when the annotation says so")
	for _, row := range []string{"row7", "row6"} {
		s.there(ctx, cluster.Admin, "-n", ns, "annotate", "--overwrite", "commitrequest/"+row, v1alpha1.DeleteAfterAnnotation+"="+time.Now().UTC().Format(time.RFC3339))
	}
	Eventually(read, time.Minute, 200*time.Millisecond).WithArguments(6).Should(BeEmpty())
	Expect(read(7)).To(Equal(rows[7].want))
}
