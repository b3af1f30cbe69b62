package keep

import (
	"cmp"
	"context"
	"errors"
	"slices"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/internal/argocd"
	"github.com/holdfast-gitops/holdfast/internal/keep"
	fieldclient "github.com/holdfast-gitops/holdfast/sidecar/fields/client"
	"github.com/holdfast-gitops/holdfast/sidecar/fields/handover"
)

var errSyncKeepsReplicas = errors.New("wait for the end of a sync that keeps the replicas")

// forgetReplicas applies keep.ForgetReplicas to the scaled objects of an Application. It returns an error unless that is done for good.
func forgetReplicas(ctx context.Context, finder fieldclient.Finder, app *argocd.Application, scaled []v1alpha1.ObjectReference) error {
	if len(scaled) == 0 {
		return nil
	}
	sync := cmp.Or(app.Operation, &argocd.Operation{}).Sync
	if sync != nil && slices.Contains(sync.SyncOptions, argocd.RespectIgnoreDifferences) {
		return errSyncKeepsReplicas
	}
	return tryEach(ctx, scaled, func(ctx context.Context, o v1alpha1.ObjectReference) error { return forgetReplicasOf(ctx, finder, o) })
}

func forgetReplicasOf(ctx context.Context, finder fieldclient.Finder, o v1alpha1.ObjectReference) error {
	found, err := finder.Find(ctx, o)
	if err != nil || found.Unclaimed {
		return err
	}
	wanted := found.Live.DeepCopy()
	if !keep.ForgetReplicas(wanted.Object) {
		return nil
	}
	return handover.Patch(ctx, found, found.Live.Object, wanted.Object, v1alpha1.KeepingFieldManager)
}
