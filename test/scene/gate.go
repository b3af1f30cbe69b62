package scene

import (
	"context"
	"fmt"
	"strings"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/gitmirror/apply"
	"github.com/holdfast-gitops/holdfast/internal/status"
	"github.com/holdfast-gitops/holdfast/test/cluster"
)

// HolderAsController gives the holder the rights of its controller. In a pod, the two have one ServiceAccount.
const HolderAsController = `---
{apiVersion: rbac.authorization.k8s.io/v1, kind: ClusterRoleBinding, metadata: {name: holder-as-controller},
  roleRef: {kind: ClusterRole, name: cluster-admin}, subjects: [{kind: User, name: "` + cluster.HolderUser + `"}]}`

// Claim is a PersistentVolumeClaim.
const Claim = "apiVersion: v1\nkind: PersistentVolumeClaim\nmetadata:\n  name: data\nspec:\n  accessModes: [ReadWriteOnce]\n  resources: {requests: {storage: 1Gi}}\n"

// Gate applies the team's GitOpsSource with more fields of its spec, and waits until the holder enforces it.
func (t *Team) Gate(ctx context.Context, fields string) error {
	trigger, err := t.AnyTrigger(ctx)
	if err != nil {
		return err
	}
	if err := t.World.Apply(ctx, fmt.Sprintf(`---
{apiVersion: holdfast.dev/v1alpha1, kind: GitOpsSource, metadata: {name: %[1]s, namespace: %s}, spec: {applyTriggerRef: {kind: %s, name: %[1]s}, %[4]s}}`,
		trigger.GetName(), trigger.GetNamespace(), v1alpha1.KindOf(trigger), fields)); err != nil {
		return err
	}
	return t.Await(ctx, "the gate is enforced", func(ctx context.Context) (bool, string, error) {
		var s v1alpha1.GitOpsSource
		err := t.Client.Get(ctx, t.own(), &s)
		ready := status.Get(s.Status.Conditions, v1alpha1.ConditionReady)
		return ready != nil && ready.ObservedGeneration == s.Generation && ready.Reason != string(v1alpha1.ReasonNotEnforced), fmt.Sprint(ready), err
	})
}

// AwaitBlocked waits until the gate blocks a commit with a message that has this text.
func (t *Team) AwaitBlocked(ctx context.Context, commit, text string) (plan *v1alpha1.Plan, err error) {
	err = t.Await(ctx, "the gate blocks "+commit+": "+text, func(ctx context.Context) (bool, string, error) {
		trigger, err := t.AnyTrigger(ctx)
		if err != nil {
			return false, "", err
		}
		plan = trigger.Reported().Gate.Blocked()
		return plan != nil && plan.Commit == commit && strings.Contains(plan.Message, text), fmt.Sprint(plan, Say(trigger)), nil
	})
	return plan, err
}

// AwaitPassed waits until a commit is applied, or needs no apply, and nothing is blocked.
func (t *Team) AwaitPassed(ctx context.Context, commit string) error {
	return t.Await(ctx, commit+" has passed the gate", func(ctx context.Context) (bool, string, error) {
		trigger, err := t.AnyTrigger(ctx)
		if err != nil {
			return false, "", err
		}
		return apply.Settled(*trigger.Reported(), commit) && trigger.Reported().Gate.Blocked() == nil, Say(trigger), nil
	})
}
