package release

import (
	"context"
	"sync"

	kustomizev1 "github.com/fluxcd/kustomize-controller/api/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/holdfast-gitops/holdfast/sidecar/flux"
)

// appliers is the newest list of all Kustomizations. Those that are being deleted share it.
type appliers struct {
	mu  sync.Mutex
	all []kustomizev1.Kustomization
}

// since returns all Kustomizations, as they are at the deletion of k or later. The caller must not change them.
func (a *appliers) since(ctx context.Context, c client.Reader, k *kustomizev1.Kustomization) ([]kustomizev1.Kustomization, error) {
	a.mu.Lock()
	defer a.mu.Unlock()
	if flux.ShowsDeletion(a.all, k) {
		return a.all, nil
	}
	var list kustomizev1.KustomizationList
	if err := c.List(ctx, &list); err != nil {
		return nil, err
	}
	a.all = list.Items
	return a.all, nil
}
