package release

import (
	"context"
	"encoding/json"
	"sync/atomic"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/gitmirror/capture"
	"github.com/holdfast-gitops/holdfast/gitmirror/cluster"
	"github.com/holdfast-gitops/holdfast/gitmirror/target"
)

// handOverAgainAfter is how long Fields leave managedFields alone after the API server has forbidden a change of them.
const handOverAgainAfter = 10 * time.Minute

// Fields changes who owns the fields of the objects of releases, for one GitTarget. It is safe for concurrent use.
type Fields struct {
	forbidden atomic.Pointer[time.Time] // when the API server has last forbidden that; nil: never
}

// HandOver leaves to helm-controller the fields of a live object that it shares with editors. The first time that
// gitmirror lacks the right, it returns a Notice.
func (f *Fields) HandOver(ctx context.Context, in *cluster.Cluster, resource schema.GroupVersionResource, live *unstructured.Unstructured,
	editors capture.Editors,
) ([]target.Notice, error) {
	if last := f.forbidden.Load(); last != nil && time.Since(*last) < handOverAgainAfter {
		return nil, nil
	}
	managed, shared := editors.HandedToHelm(live)
	if !shared {
		return nil, nil
	}
	err := setManagedFields(ctx, in, resource, live, managed)
	switch {
	case apierrors.IsForbidden(err):
		if before := f.forbidden.Swap(new(time.Now())); before == nil {
			return []target.Notice{target.FieldsShared(capture.IdentityOf(live))}, nil
		}
		return nil, nil
	case apierrors.IsConflict(err), apierrors.IsNotFound(err): // the watch brings the object again
		return nil, nil
	}
	return nil, err
}

// setManagedFields replaces the managedFields of a live object, unless that has changed. gitmirror's role lacks the right;
// helm.handOverFields of the chart grants it.
func setManagedFields(ctx context.Context, in *cluster.Cluster, resource schema.GroupVersionResource, live *unstructured.Unstructured, managed []any) error {
	ctx, cancel := context.WithTimeout(ctx, requestWithin)
	defer cancel()
	patch, err := json.Marshal(map[string]any{"metadata": map[string]any{"resourceVersion": live.GetResourceVersion(), "managedFields": managed}})
	if err != nil {
		return err
	}
	_, err = in.Objects.Resource(resource).Namespace(live.GetNamespace()).
		Patch(ctx, live.GetName(), types.MergePatchType, patch, metav1.PatchOptions{FieldManager: v1alpha1.MirrorFieldManager})
	return err
}
