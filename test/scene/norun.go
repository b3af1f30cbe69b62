package scene

import (
	"context"
	"fmt"

	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/gitmirror/apply"
	"github.com/holdfast-gitops/holdfast/test/cluster"
)

// AwaitNoRun waits until gitmirror has said that a commit needs no run, and the holder has agreed.
func (t *Team) AwaitNoRun(ctx context.Context, commit string) error {
	return t.Await(ctx, "commit "+commit+" needs no run", func(ctx context.Context) (bool, string, error) {
		trigger, err := t.JoinedTrigger(ctx)
		if err != nil {
			return false, "", err
		}
		request, answer := trigger.Reported().Request, trigger.Reported().LastHandledRequest
		if request == nil || answer == nil || request.Commit != commit {
			return false, Say(trigger), nil
		}
		selfHeal := t.ArgoCD && request.Reason == v1alpha1.ApplyDrift // Argo CD takes an edit for drift until it has the commit
		asked := request.NoRun || selfHeal
		return asked && answer.ID == request.ID && answer.Outcome == v1alpha1.OutcomeCurrent, Say(trigger), nil
	})
}

// EnsureApplied waits until an operation has applied the commit and the app is held again, and returns that operation. If the commit
// needs no run, as that of an edit, it asks for one as holdfast apply does. So it cannot show that a push is applied by itself.
func (t *Team) EnsureApplied(ctx context.Context, commit string) (*v1alpha1.Operation, error) {
	var trigger v1alpha1.Trigger
	err := t.Await(ctx, "commit "+commit+" is applied, or needs no run", func(ctx context.Context) (bool, string, error) {
		var err error
		if trigger, err = t.JoinedTrigger(ctx); err != nil {
			return false, "", err
		}
		return apply.Settled(*trigger.Reported(), commit), Say(trigger), nil
	})
	if err != nil {
		return nil, err
	}
	if op := trigger.Reported().Operation; op == nil || op.Commit != commit {
		request := fmt.Appendf(nil, `{"metadata":{"annotations":{%q:%q}}}`, v1alpha1.RequestedAtAnnotation, commit)
		if err := t.Client.Patch(ctx, trigger, client.RawPatch(types.MergePatchType, request)); err != nil {
			return nil, err
		}
	}
	return t.AwaitApplied(ctx, commit)
}

// HolderAsControllerIn is HolderAsController for one namespace.
func HolderAsControllerIn(namespace string) string {
	return fmt.Sprintf(`---
{apiVersion: rbac.authorization.k8s.io/v1, kind: RoleBinding, metadata: {name: holder-as-controller, namespace: %s},
  roleRef: {kind: ClusterRole, name: cluster-admin}, subjects: [{kind: User, name: %q}]}`, namespace, cluster.HolderUser)
}
