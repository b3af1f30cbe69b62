package controller

import (
	"context"
	"maps"
	"sync"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/sidecar/flux"
)

// The holder's role grants no right to Secrets. kustomize-controller has it, and the holder has its ServiceAccount.
// +kubebuilder:rbac:groups="",resources=configmaps,verbs=get

// inputs keeps the resourceVersions of the ConfigMaps and Secrets that Kustomizations name. Many name the same few, so
// polling costs less than a watch of all. The zero value is ready for use.
type inputs struct {
	mu    sync.Mutex
	known map[v1alpha1.ObjectReference]version
}

type version struct {
	value  string // empty if the object does not exist, or cannot be read
	readAt time.Time
}

// versions returns the version of each object. It reads only metadata, and only if fresh is set or the last read is old.
func (in *inputs) versions(ctx context.Context, r *Reconciler, objects []v1alpha1.ObjectReference, fresh bool) []string {
	var all []string
	for _, ref := range objects {
		in.mu.Lock()
		v := in.known[ref]
		in.mu.Unlock()
		if now := r.Now(); fresh || now.Sub(v.readAt) >= flux.RecheckInputs {
			into := &metav1.PartialObjectMetadata{}
			into.SetGroupVersionKind(corev1.SchemeGroupVersion.WithKind(ref.Kind))
			switch o, err := get(ctx, r.Live, types.NamespacedName{Namespace: ref.Namespace, Name: ref.Name}, into); {
			case o != nil:
				v.value = o.ResourceVersion
			case err == nil, apierrors.IsForbidden(err):
				v.value = ""
			default:
				log.FromContext(ctx).Error(err, "cannot find out whether an input has changed", "kind", ref.Kind)
			}
			in.keep(ref, version{v.value, now})
		}
		all = append(all, v.value)
	}
	return all
}

// keep stores a version, and forgets the objects that no Kustomization names any more.
func (in *inputs) keep(ref v1alpha1.ObjectReference, v version) {
	in.mu.Lock()
	defer in.mu.Unlock()
	if in.known == nil {
		in.known = map[v1alpha1.ObjectReference]version{}
	}
	maps.DeleteFunc(in.known, func(_ v1alpha1.ObjectReference, old version) bool { return v.readAt.Sub(old.readAt) > time.Hour })
	in.known[ref] = v
}
