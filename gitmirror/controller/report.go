package controller

import (
	"context"
	"time"

	"k8s.io/apimachinery/pkg/api/equality"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/internal/report"
)

// writeStatus replaces gitmirror's part of obj's status with next, unless the two are equal.
func writeStatus[T any](ctx context.Context, c client.Client, kind string, obj client.Object, now, next T) error {
	return report.Status(ctx, c, v1alpha1.MirrorFieldManager, kind, obj, now, next)
}

// writeNotedStatus is writeStatus for a kind that events wake faster than a write arrives in the cache. It notes the write in own, so
// that the next reconcile can wait for it.
func writeNotedStatus[T any](ctx context.Context, c client.Client, own *report.OwnWrites, kind string, obj client.Object, now, next T) error {
	err := writeStatus(ctx, c, kind, obj, now, next)
	if err == nil && !equality.Semantic.DeepEqual(now, next) {
		own.Replaced(client.ObjectKeyFromObject(obj), obj.GetResourceVersion(), time.Now())
	}
	return err
}
