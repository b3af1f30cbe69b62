package helm

import (
	"context"
	"encoding/json"
	"slices"
	"sync"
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

// handOverAgainAfter is how long Fields leave an unchanged object alone after the API server has forbidden a patch in its namespace.
const handOverAgainAfter = 10 * time.Minute

// Fields changes who owns the fields of the objects of releases, for one GitTarget. It is safe for concurrent use.
// It is needed only if the trigger lacks onTakeBack: Remove, or if its holder cannot write the objects.
type Fields struct {
	forbidden sync.Map // of a namespace to the time.Time when the API server has last forbidden that
}

// HandOver leaves to helm-controller the fields of a live object that it shares with editors. managed are the new
// managedFields, from capture.Editors.HandedToHelm. The first time that gitmirror lacks the right in a namespace, it returns a Notice.
func (f *Fields) HandOver(ctx context.Context, in *cluster.Cluster, resource schema.GroupVersionResource, live *unstructured.Unstructured,
	managed []any,
) ([]target.Notice, error) {
	if f.waits(live) {
		return nil, nil
	}
	err := setManagedFields(ctx, in, resource, live, managed)
	switch {
	case apierrors.IsForbidden(err):
		if _, told := f.forbidden.Swap(live.GetNamespace(), time.Now()); !told {
			return []target.Notice{target.FieldsShared(capture.IdentityOf(live))}, nil
		}
		return nil, nil
	case apierrors.IsConflict(err), apierrors.IsNotFound(err): // the watch brings the object again
		return nil, nil
	}
	return nil, err
}

// waits reports whether it is too early to try again. After a new write it is not, because the right may have come meanwhile.
func (f *Fields) waits(live *unstructured.Unstructured) bool {
	stored, _ := f.forbidden.Load(live.GetNamespace())
	last, _ := stored.(time.Time)
	return time.Since(last) < handOverAgainAfter && !slices.ContainsFunc(live.GetManagedFields(), func(e metav1.ManagedFieldsEntry) bool {
		return e.Subresource == "" && e.Time != nil && e.Time.Unix() >= last.Unix()
	})
}

// setManagedFields replaces the managedFields of a live object, unless that has changed. gitmirror's role lacks the right;
// helm.handOverIn or helm.handOverFields of the chart grants it.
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
