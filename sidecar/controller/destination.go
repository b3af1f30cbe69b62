package controller

import (
	"context"
	"fmt"
	"sync"

	kustomizev1 "github.com/fluxcd/kustomize-controller/api/v1"
	"github.com/fluxcd/pkg/apis/meta"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/cache"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/holdfast-gitops/holdfast/internal/gate/observe"
	"github.com/holdfast-gitops/holdfast/internal/remote"
	"github.com/holdfast-gitops/holdfast/internal/remote/address"
	"github.com/holdfast-gitops/holdfast/sidecar/flux"
)

// destinations finds the clusters that Kustomizations with spec.kubeConfig apply to. The zero value is ready for use.
type destinations struct {
	once  sync.Once
	known *cache.Expiring // by the uid and the spec of a Kustomization
}

// of returns where k applies to. It reads that again if fresh is set, or if the last read is old.
func (d *destinations) of(ctx context.Context, live client.Reader, k *kustomizev1.Kustomization, fresh bool) flux.Destination {
	if k == nil || k.Spec.KubeConfig == nil {
		return flux.Destination{}
	}
	d.once.Do(func() { d.known = cache.NewExpiring() })
	key := fmt.Sprint(k.UID, flux.SpecDigest(k))
	if known, ok := d.known.Get(key); ok && !fresh {
		return known.(flux.Destination)
	}
	server, err := serverOf(ctx, live, k)
	found := flux.Destination{Address: address.Normal(server)}
	if err != nil {
		found.Problem = err.Error()
	}
	d.known.Set(key, found, flux.RecheckInputs)
	return found
}

// serverOf returns the address in the kubeconfig of k. For workload identity without an address, it returns the cloud's name of the cluster.
func serverOf(ctx context.Context, live client.Reader, k *kustomizev1.Kustomization) (string, error) {
	ref := k.Spec.KubeConfig.ConfigMapRef
	if ref == nil {
		kubeconfig, err := observe.KubeconfigOf(ctx, live, k)
		if err != nil {
			return "", err
		}
		endpoint, _, err := remote.Parts(kubeconfig)
		return endpoint.Server, err
	}
	var settings corev1.ConfigMap
	if err := live.Get(ctx, client.ObjectKey{Namespace: k.Namespace, Name: ref.Name}, &settings); err != nil {
		return "", err
	}
	for _, key := range []string{meta.KubeConfigKeyAddress, meta.KubeConfigKeyCluster} {
		if server := settings.Data[key]; server != "" {
			return server, nil
		}
	}
	return "", fmt.Errorf("ConfigMap %s has neither an address nor a cluster", ref.Name)
}
