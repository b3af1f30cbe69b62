package controller

import (
	"context"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/internal/binding"
)

// handedBack reports whether holdfast release keeps a trigger from beginning its hold. It is false once the hold has begun. It is
// also false for a holder that may not read the ConfigMaps beside the triggers, such as the holder for another cluster.
func (r *Reconciler) handedBack(ctx context.Context, t v1alpha1.Trigger) (bool, error) {
	begun := t.Reported().AtRest != nil || t.Reported().Operation.InFlight()
	if begun || t.GetDeletionTimestamp() != nil || r.ApplierCluster != "" {
		return false, nil
	}
	record, err := get(ctx, r.Live, client.ObjectKeyFromObject(binding.HandBackRecord(t)), &corev1.ConfigMap{})
	if apierrors.IsForbidden(err) {
		return false, nil
	}
	return record != nil && binding.IsHandBackRecord(record), err
}
