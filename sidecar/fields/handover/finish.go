package handover

import (
	"context"
	"errors"
	"slices"

	"github.com/fluxcd/pkg/apis/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/client-go/util/retry"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/internal/gate"
	fieldclient "github.com/holdfast-gitops/holdfast/sidecar/fields/client"
	"github.com/holdfast-gitops/holdfast/sidecar/fields/handover/transfer"
)

// Finish performs the step Sweep of an operation. It deletes the objects whose creation is taken back, and forces the upgrades that
// the run has not caused. Call it only if the run has applied its objects. token is the operation's, so a second call forces
// no second upgrade.
//
// After an error, call it again or give up: the messages also name the objects that failed.
func (r Run) Finish(ctx context.Context, record v1alpha1.HandOver, token string) (messages []string, _ error) {
	stay, errDelete := each(record.Objects, func(o v1alpha1.HandedObject) (string, error) { return r.delete(ctx, o) })
	behind, errUpgrade := each(upgraded(record.Objects), func(name v1alpha1.NamespacedReference) (string, error) {
		return r.upgrade(ctx, record, name, "holdfast-"+token)
	})
	return append(stay, behind...), errors.Join(errDelete, errUpgrade)
}

func (r Run) delete(ctx context.Context, o v1alpha1.HandedObject) (message string, _ error) {
	if !o.Delete {
		return "", nil
	}
	err := retry.RetryOnConflict(retry.DefaultBackoff, func() error {
		found, err := r.Applier.Get(ctx, o.EditedObject)
		if err != nil || !found.Unclaimed || found.Live.GetDeletionTimestamp() != nil {
			return err // the applier keeps or prunes its own objects
		}
		why := r.Limits.WhyStays(o.EditedObject, found.Live, r.Applier.Prunes())
		if why != "" {
			message = objectStays(o.ObjectReference, why)
			return nil
		}
		unchanged := client.Preconditions{UID: new(found.Live.GetUID()), ResourceVersion: new(found.Live.GetResourceVersion())}
		return found.Client.Delete(ctx, found.Live, unchanged, client.PropagationPolicy(metav1.DeletePropagationBackground))
	})
	if succeeded(err) {
		return message, nil
	}
	return objectStays(o.ObjectReference, cause(err)), unlessDenied("delete "+gate.Name(o.ObjectReference), err)
}

// upgraded returns the HelmReleases that need an upgrade, each once.
func upgraded(objects []v1alpha1.HandedObject) (names []v1alpha1.NamespacedReference) {
	for _, o := range objects {
		if o.Upgrade && o.HelmRelease != nil && !slices.Contains(names, *o.HelmRelease) {
			names = append(names, *o.HelmRelease)
		}
	}
	return names
}

func (r Run) upgrade(ctx context.Context, record v1alpha1.HandOver, name v1alpha1.NamespacedReference, token string) (message string, _ error) {
	err := retry.RetryOnConflict(retry.DefaultBackoff, func() error {
		release, err := r.Applier.Release(ctx, name)
		if err != nil {
			return err
		}
		changed := slices.ContainsFunc(record.Releases, func(before v1alpha1.ReleaseDigest) bool {
			return before.NamespacedReference == name && before.Digest != transfer.ReleaseDigest(release.Live)
		})
		handled, _, _ := unstructured.NestedString(release.Live.Object, "status", "lastHandledForceAt")
		if changed || handled == token {
			return nil
		}
		if service, blocks := r.blocker(ctx, record.Objects, name); blocks {
			message = portStays(service, name)
			return nil
		}
		if isSuspended(release) {
			message = untilResumed(name)
		}
		forced := release.Live.DeepCopy()
		request := labels.Set{meta.ReconcileRequestAnnotation: token, meta.ForceRequestAnnotation: token}
		forced.SetAnnotations(labels.Merge(forced.GetAnnotations(), request))
		return Patch(ctx, release, release.Live.Object, forced.Object, fieldManager)
	})
	if succeeded(err) {
		return message, nil
	}
	return notUpgraded(name, cause(err)), unlessDenied("upgrade HelmRelease "+name.Namespace+"/"+name.Name, err)
}

// blocker returns a Service that would fail the upgrade of a release.
func (r Run) blocker(ctx context.Context, objects []v1alpha1.HandedObject, release v1alpha1.NamespacedReference) (v1alpha1.ObjectReference, bool) {
	for _, o := range objects {
		if !o.Upgrade || o.Kind != "Service" || o.HelmRelease == nil || *o.HelmRelease != release {
			continue
		}
		found, err := r.Applier.Get(ctx, o.EditedObject)
		if err == nil && found.Method == fieldclient.HelmClientSide && editedOf(o, found).BlocksUpgrade() {
			return o.ObjectReference, true
		}
	}
	return v1alpha1.ObjectReference{}, false
}
