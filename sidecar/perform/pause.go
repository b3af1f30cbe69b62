package perform

import (
	"context"
	"fmt"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
)

// setPause sets spec.suspend and spec.pause of a trigger, or removes both if pause is nil. It fails if the trigger has changed, because a
// user may have extended the pause.
func setPause(ctx context.Context, c client.Client, trigger v1alpha1.Trigger, pause *v1alpha1.Pause) error {
	next := trigger.DeepCopyObject().(v1alpha1.Trigger)
	next.Common().Suspend = pause != nil
	next.Common().Pause = pause
	patch := client.MergeFromWithOptions(trigger, client.MergeFromWithOptimisticLock{})
	if err := c.Patch(ctx, next, patch, client.FieldOwner(v1alpha1.HolderFieldManager)); err != nil {
		return fmt.Errorf("change the pause of %s %s: %w", v1alpha1.KindOf(trigger), client.ObjectKeyFromObject(trigger), err)
	}
	return nil
}

// removeNote removes the note of an applier. It sends a patch, because the holder's apply would also write spec.suspend.
func removeNote(ctx context.Context, c client.Client, applier client.Object) error {
	next := applier.DeepCopyObject().(client.Object)
	delete(next.GetAnnotations(), v1alpha1.NoteAnnotation)
	patch := client.MergeFromWithOptions(applier, client.MergeFromWithOptimisticLock{})
	if err := c.Patch(ctx, next, patch, client.FieldOwner(v1alpha1.HolderFieldManager)); err != nil {
		return fmt.Errorf("remove the note of %s: %w", client.ObjectKeyFromObject(applier), err)
	}
	return nil
}
