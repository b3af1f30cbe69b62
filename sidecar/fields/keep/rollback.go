package keep

import (
	"context"
	"slices"
	"time"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/internal/argocd"
	"github.com/holdfast-gitops/holdfast/internal/keep"
	fieldclient "github.com/holdfast-gitops/holdfast/sidecar/fields/client"
	"github.com/holdfast-gitops/holdfast/sidecar/fields/handover"
)

// finishRollbackWithin is how long after a rollback the holder removes what that has left. A later change would surprise its user.
const finishRollbackWithin = time.Minute

// finishRollback removes the fields that kept edits have added, from each object that a rollback has just written in another cluster.
// It is safe to repeat.
func (k *Keeper) finishRollback(ctx context.Context, t v1alpha1.Trigger, access Access) error {
	app, wanted := access.Application, keep.Wanted(t)
	if app == nil || wanted == nil || access.Refusal != "" || app.Operation != nil || !app.HasRestoredEarlierSync() {
		return nil
	}
	state := app.Status.OperationState
	if state.SyncResult == nil || state.FinishedAt == nil || k.Now().Sub(state.FinishedAt.Time) > finishRollbackWithin {
		return nil
	}
	return tryEach(ctx, wanted.Objects, func(ctx context.Context, o v1alpha1.EditedObject) error {
		isOfObject := func(r argocd.ResourceResult) bool { return v1alpha1.ObjectReference(r.Resource) == o.ObjectReference }
		if !slices.ContainsFunc(state.SyncResult.Resources, isOfObject) {
			return nil
		}
		return removeAdditions(ctx, access.Applier, o, state.StartedAt.Time)
	})
}

func removeAdditions(ctx context.Context, applier fieldclient.Applier, o v1alpha1.EditedObject, began time.Time) error {
	found, err := applier.Get(ctx, o)
	if err != nil || o.IsSecret() {
		return err
	}
	rollback := keep.Rollback{Began: began, IsServerSide: found.Method == fieldclient.ServerSide}
	rest, changed := rollback.WithoutAdditions(found.Live.Object, o)
	if !changed {
		return nil
	}
	return handover.WriteAsApplier(ctx, found, found.Live.Object, rest)
}
