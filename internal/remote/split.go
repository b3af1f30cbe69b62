package remote

import (
	"context"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
)

// Split returns a client for triggers in one cluster whose appliers are in another. It reads and patches the kinds of Holdfast,
// namespaces and admission policies at home, and all others away. It creates and deletes only at home.
func Split(home, away client.Client) client.Client { return split{home, away} }

type split struct {
	client.Client
	away client.Client
}

func (s split) of(obj runtime.Object) client.Client {
	kind, _ := s.GroupVersionKindFor(obj) // an unknown kind fails in the request
	if kind.Group == v1alpha1.GroupVersion.Group || kind.Group == "admissionregistration.k8s.io" || kind == corev1.SchemeGroupVersion.WithKind("Namespace") {
		return s.Client
	}
	return s.away
}

func (s split) Get(ctx context.Context, key client.ObjectKey, into client.Object, opts ...client.GetOption) error {
	return s.of(into).Get(ctx, key, into, opts...)
}

func (s split) List(ctx context.Context, into client.ObjectList, opts ...client.ListOption) error {
	return s.of(into).List(ctx, into, opts...)
}

func (s split) Patch(ctx context.Context, obj client.Object, patch client.Patch, opts ...client.PatchOption) error {
	return s.of(obj).Patch(ctx, obj, patch, opts...)
}
