package e2e

import (
	"context"
	"strings"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"

	"github.com/holdfast-gitops/holdfast/test/cluster"
)

// statusRefused is in the message of the chart's policy for statuses.
const statusRefused = "only gitmirror and the holders may write this status"

// statusWriters has one object of each namespaced kind. RBAC lets each user write their statuses, so only the policy refuses.
const statusWriters = `---
{apiVersion: rbac.authorization.k8s.io/v1, kind: RoleBinding, metadata: {name: tenants, namespace: team-a},
  roleRef: {kind: ClusterRole, name: cluster-admin}, subjects: [{kind: Group, name: "system:authenticated"}]}
---
{apiVersion: rbac.authorization.k8s.io/v1, kind: ClusterRoleBinding, metadata: {name: in-all-namespaces},
  roleRef: {kind: ClusterRole, name: cluster-admin}, subjects: [
    {kind: ServiceAccount, namespace: second, name: kustomize-controller}, {kind: ServiceAccount, namespace: second, name: argo},
    {kind: ServiceAccount, namespace: second, name: other}]}
---
{apiVersion: holdfast.dev/v1alpha1, kind: GitProvider, metadata: {name: web, namespace: team-a}, spec: {url: "https://git.invalid/a"}}
---
{apiVersion: holdfast.dev/v1alpha1, kind: GitTarget, metadata: {name: web, namespace: team-a},
  spec: {gitProviderRef: {name: web}, branch: main, path: apps}}
---
{apiVersion: holdfast.dev/v1alpha1, kind: WatchRule, metadata: {name: web, namespace: team-a},
  spec: {gitTargetRef: {name: web}, rules: [{apiGroups: [""], resources: [configmaps]}]}}
---
{apiVersion: holdfast.dev/v1alpha1, kind: FluxTrigger, metadata: {name: web, namespace: team-a},
  spec: {kustomizationRef: {namespace: team-a, name: web}}}
---
{apiVersion: holdfast.dev/v1alpha1, kind: ArgoCDTrigger, metadata: {name: web, namespace: team-a},
  spec: {applicationRef: {namespace: team-a, name: web}}}
---
{apiVersion: holdfast.dev/v1alpha1, kind: CommitRequest, metadata: {name: web, namespace: team-a}, spec: {gitTargetRef: {name: web}}}
---
{apiVersion: holdfast.dev/v1alpha1, kind: GitOpsSource, metadata: {name: web, namespace: team-a},
  spec: {applyTriggerRef: {kind: FluxTrigger, name: web}}}
---
{apiVersion: holdfast.dev/v1alpha1, kind: GitOpsSource, metadata: {name: alone, namespace: team-a},
  spec: {source: {url: "https://git.invalid/a"}}}
`

var _ = Describe("The chart's policy for statuses", Label("install", "ownworld"), Ordered, ContinueOnFailure, func() {
	var bare *cluster.World // no program of Holdfast runs there
	account := func(name string) string { return "--as=system:serviceaccount:" + name }
	write := func(ctx context.Context, object string, as ...string) error {
		args := []string{"-n", "team-a", "patch", object, "--subresource=status", "--type=merge", "-p", `{"status":{"conditions":[]}}`, "--dry-run=server"}
		_, err := bare.Kubectl(ctx, cluster.Admin, append(args, as...)...)
		return err
	}

	BeforeAll(func(ctx SpecContext) {
		ownWorld(ctx, cluster.Options{WithoutFlux: true})
		bare = world
		policy, err := bare.Helm(ctx, cluster.Admin, "template", "holdfast", chart, "--namespace", cluster.HoldfastNamespace,
			"--show-only", "templates/status/policy.yaml", "--show-only", "templates/status/binding.yaml", "--set", strings.Join([]string{
				"argocd.enabled=true", "argocd.namespace=cd", "argocd.serviceAccount=argo",
				"clusters.holders[0].kubeProvider=spoke", "clusters.holders[0].applier=flux", "clusters.holders[0].secretName=spoke",
				"statusPolicy.users[0]=system:serviceaccount:velero:velero", "statusPolicy.groups[0]=restorers",
			}, ","))
		Expect(err).NotTo(HaveOccurred())
		Expect(bare.Apply(ctx, policy+"\n"+statusWriters)).To(Succeed())
		Eventually(ctx, func() error { return write(ctx, "gitprovider/web") }).WithTimeout(30 * time.Second).WithPolling(200 * time.Millisecond).
			Should(MatchError(ContainSubstring(statusRefused)))
	}, NodeTimeout(30*time.Minute))

	It("refuses the administrator of a namespace for each kind", storyBound, func(ctx SpecContext) {
		for _, kind := range []string{"gitprovider", "gittarget", "watchrule", "fluxtrigger", "argocdtrigger", "commitrequest", "gitopssource"} {
			Expect(write(ctx, kind+"/web", "--as=tenant")).To(MatchError(ContainSubstring(statusRefused)), kind)
		}
	})

	It("refuses accounts that are only named like a holder's, or only have its rights", Label("soak"), storyBound, func(ctx SpecContext) {
		for _, name := range []string{"team-a:kustomize-controller", "team-a:argo", "team-a:holdfast-gitmirror", "team-a:holdfast-remote-holder", "second:other"} {
			Expect(write(ctx, "fluxtrigger/web", account(name))).To(MatchError(ContainSubstring(statusRefused)), name)
		}
	})

	It("admits gitmirror, the holders, and the users and groups of its values", storyBound, func(ctx SpecContext) {
		for _, name := range []string{
			"holdfast-system:holdfast-gitmirror", "holdfast-system:holdfast-remote-holder", "flux-system:kustomize-controller", "cd:argo", "velero:velero",
		} {
			Expect(write(ctx, "fluxtrigger/web", account(name))).To(Succeed(), name)
		}
		Expect(write(ctx, "fluxtrigger/web", "--as=carol", "--as-group=restorers")).To(Succeed())
	})

	It("admits the holders of a second Flux or Argo CD, and a hub that serves CommitRequests", Label("soak"), storyBound, func(ctx SpecContext) {
		Expect(write(ctx, "fluxtrigger/web", account("second:kustomize-controller"))).To(Succeed())
		Expect(write(ctx, "argocdtrigger/web", account("second:argo"))).To(Succeed())
		Expect(write(ctx, "commitrequest/web", account("second:other"))).To(Succeed())
	})

	It("leaves a GitOpsSource without a trigger to any account, and that source cannot gain a trigger", Label("soak"), storyBound, func(ctx SpecContext) {
		Expect(write(ctx, "gitopssource/alone", "--as=tenant")).To(Succeed())
		_, err := bare.Kubectl(ctx, cluster.Admin, "-n", "team-a", "patch", "gitopssource/alone", "--type=merge",
			"-p", `{"spec":{"applyTriggerRef":{"kind":"FluxTrigger","name":"web"}}}`)
		Expect(err).To(MatchError(ContainSubstring("applyTriggerRef cannot be added")))
	})
})
