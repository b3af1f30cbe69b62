package undo

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"

	"github.com/fluxcd/pkg/ssa"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/util/retry"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/internal/access"
	"github.com/holdfast-gitops/holdfast/internal/capture"
	"github.com/holdfast-gitops/holdfast/internal/object"
	"github.com/holdfast-gitops/holdfast/internal/object/writers"
	"github.com/holdfast-gitops/holdfast/internal/status/editstate"
)

// handOver gives edited fields to the applier, so that the apply of an undo can replace them. The command needs it only if the holder
// cannot write the objects. Call it before the undo is requested. After an error, the apply may fail.
func (all Objects) handOver(ctx context.Context, c client.Client) error {
	return errors.Join(all.handToFlux(ctx, c), all.handToHelm(ctx, c))
}

// handToFlux gives Flux the fields of kubectl, as its next apply would. Flux does that only after its dry run. If an edit has replaced one
// field by another, such as value by valueFrom, that dry run would have both, and each apply of the Kustomization would fail.
func (all Objects) handToFlux(ctx context.Context, c client.Client) error {
	for _, o := range all {
		if o.before == nil || !replacesAField(o.Fields) || !capture.FluxTakesOver(o.before) {
			continue
		}
		if err := replaceKubectl(ctx, c, o.Object); err != nil {
			return fmt.Errorf("the apply may fail, because the fields of %s cannot be given to Flux: %w", object.Referred(o.Object), err)
		}
	}
	return nil
}

// replacesAField reports whether an undo removes one field and restores another.
func replacesAField(fields []v1alpha1.UndoneField) bool {
	return slices.ContainsFunc(fields, func(f v1alpha1.UndoneField) bool { return f.Remove }) &&
		slices.ContainsFunc(fields, func(f v1alpha1.UndoneField) bool { return !f.Remove })
}

func replaceKubectl(ctx context.Context, c client.Client, ref v1alpha1.ObjectReference) error {
	live, err := access.Live(ctx, c, ref)
	if live == nil {
		return err
	}
	kubectl := []ssa.FieldManager{
		{Name: "kubectl", OperationType: metav1.ManagedFieldsOperationApply},
		{Name: "kubectl", OperationType: metav1.ManagedFieldsOperationUpdate},
	}
	operations, err := ssa.PatchReplaceFieldsManagers(live, kubectl, writers.KustomizeController)
	if len(operations) == 0 {
		return err
	}
	patch, err := json.Marshal(operations)
	if err != nil {
		return err
	}
	return c.Patch(ctx, live, client.RawPatch(types.JSONPatchType, patch), asUndo)
}

// handToHelm leaves to helm-controller the fields that it shares with editors, as gitmirror does if it may. Otherwise the upgrade
// would add a Service's old port beside the edited one, and fail.
func (all Objects) handToHelm(ctx context.Context, c client.Client) error {
	for _, o := range all {
		if o.HelmRelease == nil || o.before == nil {
			continue
		}
		err := retry.RetryOnConflict(retry.DefaultBackoff, func() error { return removeSharedOwners(ctx, c, o.Object) })
		if err != nil {
			return fmt.Errorf("the upgrade may fail, because the fields of %s cannot be left to helm-controller: %w", object.Referred(o.Object), err)
		}
	}
	return nil
}

func removeSharedOwners(ctx context.Context, c client.Client, ref v1alpha1.ObjectReference) error {
	live, err := access.Live(ctx, c, ref)
	if live == nil {
		return err
	}
	managed, shared := capture.Editors{}.HandedToHelm(live)
	if !shared {
		return nil
	}
	handed := live.DeepCopy()
	object.MapOf(handed.Object["metadata"])["managedFields"] = managed
	return patchIfUnchanged(ctx, c, live, handed)
}

// checkPorts returns an error if the undo of a commit would need an upgrade or a sync that fails. That is so if it would add a Service's old
// port beside the edited one. A client-side upgrade replaces the ports that it has deployed, also if kubectl owns them.
func (all Objects) checkPorts(target v1alpha1.GitTargetStatus, commit string) error {
	deployed := deployedBy(target, commit)
	for _, o := range all {
		if o.before == nil || o.Object.Group != "" || o.Object.Kind != "Service" {
			continue
		}
		for _, field := range o.Fields {
			cause := ""
			switch {
			case field.Path[len(field.Path)-1].Key != "port":
			case capture.PatchedByHelm(o.before) && slices.Contains(deployed, o.Object):
			case o.HelmRelease != nil && !o.deployed(o.before, field):
				cause = "Helm cannot replace a port that it has not deployed"
			case capture.OutlastsSync(o.before, object.PathIn(o.before.Object, field)):
				cause = "Argo CD cannot replace a port that kubectl owns"
			}
			if cause != "" {
				return fmt.Errorf("nothing was changed, because %s; set %s of %s back with kubectl", cause, object.PathOf(field), object.Referred(o.Object))
			}
		}
	}
	return nil
}

// deployedBy returns the objects whose edits in a commit are deployed, and that have no refused edit.
func deployedBy(status v1alpha1.GitTargetStatus, commit string) (objects []v1alpha1.ObjectReference) {
	for _, edit := range status.Committed {
		name := object.Referred(edit.Object).String()
		isRefused := slices.ContainsFunc(status.Refused, func(refused v1alpha1.RefusedEdit) bool { return refused.Object == name })
		if edit.Commit == commit && editstate.Of(edit) == v1alpha1.EditApplied && !isRefused {
			objects = append(objects, edit.Object)
		}
	}
	return objects
}
