package perform

import (
	"context"
	"encoding/json"
	"fmt"

	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/controller/controllerutil"
	"sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/sidecar/argocd"
	"github.com/holdfast-gitops/holdfast/sidecar/hold"
)

// ArgoCD carries out the effect of an action on the objects that were read. It changes no status of the trigger.
func ArgoCD(ctx context.Context, c client.Client, s argocd.Seen, a hold.Action) error {
	if a.Verb == hold.Wait {
		return nil
	}
	log.FromContext(ctx).V(1).Info("perform", "verb", a.Verb, "reason", a.Reason, "token", a.Token)
	switch a.Verb {
	case hold.AddFinalizer:
		return finalizer(ctx, c, s.Trigger, controllerutil.AddFinalizer)
	case hold.RemoveFinalizer:
		return finalizer(ctx, c, s.Trigger, controllerutil.RemoveFinalizer)
	case hold.EndPause:
		return setPause(ctx, c, s.Trigger, nil)
	case argocd.PauseForRollback:
		return setPause(ctx, c, s.Trigger, argocd.RollbackPause(s.Application))
	}
	body := argocd.Patch(s, a)
	if body == nil {
		return fmt.Errorf("unknown verb %q", a.Verb)
	}
	text, err := json.Marshal(body)
	if err != nil {
		return err
	}
	// The write may not change what was read, because the cache owns that.
	err = c.Patch(ctx, s.Application.DeepCopy(), client.RawPatch(types.MergePatchType, text), client.FieldOwner(v1alpha1.HolderFieldManager))
	if err != nil {
		return fmt.Errorf("%s Application %s: %w", a.Verb, client.ObjectKeyFromObject(s.Application), err)
	}
	return nil
}
