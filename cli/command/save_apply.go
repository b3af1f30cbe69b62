package command

import (
	"context"
	"fmt"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/cli/access"
)

// applyObstacle returns why the commit of a request is not applied until a user acts. It returns nil if the apply may come, or if
// the caller may not read the trigger.
func applyObstacle(ctx context.Context, c client.Client, r *v1alpha1.CommitRequest) error {
	var target v1alpha1.GitTarget
	ref := r.Spec.GitTargetRef
	if c.Get(ctx, client.ObjectKey{Namespace: ref.Namespace, Name: ref.Name}, &target) != nil || target.Spec.ApplyTriggerRef == nil {
		return nil
	}
	name := client.ObjectKey{Namespace: target.Namespace, Name: target.Spec.ApplyTriggerRef.Name}
	trigger := access.TriggerOfKind(target.Spec.ApplyTriggerRef.Kind)
	if c.Get(ctx, name, trigger) != nil {
		return nil
	}
	if plan := trigger.Reported().Gate.Blocked(); plan != nil && plan.Commit == r.Status.Commit {
		return fmt.Errorf("the gate blocks it; see holdfast plan %s", name)
	}
	if err := cannotApply(trigger); err != nil {
		return fmt.Errorf("trigger %s: %w", name, err)
	}
	return nil
}
