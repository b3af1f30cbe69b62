package observe

import (
	"context"
	"errors"
	"fmt"

	kustomizev1 "github.com/fluxcd/kustomize-controller/api/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/holdfast-gitops/holdfast/internal/remote"
)

// ErrOtherCluster means that no plan can be made, because the holder cannot see the cluster or the files as the applier does.
var ErrOtherCluster = errors.New("the gate cannot plan for another cluster")

// KubeconfigOf returns the kubeconfig in the Secret that spec.kubeConfig of k names.
func KubeconfigOf(ctx context.Context, c client.Reader, k *kustomizev1.Kustomization) ([]byte, error) {
	ref := k.Spec.KubeConfig.SecretRef
	if ref == nil {
		return nil, errors.New("spec.kubeConfig names no Secret")
	}
	var secret corev1.Secret
	if err := c.Get(ctx, client.ObjectKey{Namespace: k.Namespace, Name: ref.Name}, &secret); err != nil {
		return nil, err
	}
	return remote.Kubeconfig(secret.Data, ref.Key)
}

// destination returns how to reach the cluster that k applies to.
func (f *Flux) destination(ctx context.Context, k *kustomizev1.Kustomization) (*rest.Config, error) {
	switch {
	case f.Remote:
		return nil, fmt.Errorf("%w: the artifact of %s can be read only in its own cluster", ErrOtherCluster, nameOf(k))
	case k.Spec.KubeConfig == nil:
		return f.Config, nil
	}
	c, err := connect(f.Config, "")
	if err != nil {
		return nil, err
	}
	var config *rest.Config
	kubeconfig, err := KubeconfigOf(ctx, c, k)
	if err == nil {
		config, err = remote.Parse(kubeconfig)
	}
	if err != nil {
		return nil, fmt.Errorf("%w: %w", ErrOtherCluster, err)
	}
	return config, nil
}
