package undo

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/fluxcd/pkg/apis/meta"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/util/retry"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/cli/access"
	"github.com/holdfast-gitops/holdfast/cli/adopt"
	"github.com/holdfast-gitops/holdfast/gitmirror/capture"
	"github.com/holdfast-gitops/holdfast/internal/object"
	"github.com/holdfast-gitops/holdfast/internal/status/editstate"
)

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
	return c.Patch(ctx, handed, client.MergeFromWithOptions(live, client.MergeFromWithOptimisticLock{}), client.FieldOwner(v1alpha1.UndoFieldManager))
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

// Check returns an error if the undo of a commit would need an upgrade or a sync that fails. That is so if it would add a Service's old
// port beside the edited one. A client-side upgrade replaces the ports that it has deployed, also if kubectl owns them.
func (all Objects) Check(target v1alpha1.GitTargetStatus, commit string) error {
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

// upgradeReleases has each HelmRelease upgraded whose objects still have edited values after the apply, and reports whether there
// is one. If helm-controller never got the values of an edit, it sees no change in their undo.
func (all Objects) upgradeReleases(ctx context.Context, c client.Client, say func(string)) (bool, error) {
	var asked []v1alpha1.NamespacedReference
	for _, o := range all {
		if o.HelmRelease == nil || o.hidden || slices.Contains(asked, *o.HelmRelease) {
			continue
		}
		live, err := access.Live(ctx, c, o.Object)
		if err != nil {
			return false, err
		}
		if o.unrestored(live) == "" {
			continue
		}
		if o.byHolder {
			return true, nil
		}
		name := *o.HelmRelease
		if err := forceUpgrade(ctx, c, name); err != nil {
			return false, fmt.Errorf("the edit is not in Git any more, and stays live until the next upgrade; set the old values with kubectl, "+
				"or have a user run: flux reconcile helmrelease %s -n %s --force: %w", name.Name, name.Namespace, err)
		}
		say(fmt.Sprintf("Asked for an upgrade of HelmRelease %s/%s.", name.Namespace, name.Name))
		asked = append(asked, name)
	}
	return len(asked) > 0, nil
}

// deployed reports whether a field has what its release gives. After a rollback, it had the old value before the undo already.
func (o editedObject) deployed(live *unstructured.Unstructured, field v1alpha1.UndoneField) bool {
	return o.HelmRelease != nil && capture.SetByHelm(live, object.PathIn(live.Object, field))
}

// forceUpgrade does what flux reconcile helmrelease --force does.
func forceUpgrade(ctx context.Context, c client.Client, name v1alpha1.NamespacedReference) error {
	release := &unstructured.Unstructured{}
	release.SetGroupVersionKind(adopt.HelmRelease.WithVersion("v2"))
	release.SetNamespace(name.Namespace)
	release.SetName(name.Name)
	patch := fmt.Appendf(nil, `{"metadata":{"annotations":{%q:%[3]q,%[2]q:%[3]q}}}`,
		meta.ReconcileRequestAnnotation, meta.ForceRequestAnnotation, time.Now().Format(time.RFC3339Nano))
	return c.Patch(ctx, release, client.RawPatch(types.MergePatchType, patch), client.FieldOwner(v1alpha1.UndoFieldManager))
}
