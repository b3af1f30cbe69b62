package observe

import (
	"context"

	kustomizev1 "github.com/fluxcd/kustomize-controller/api/v1"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// Knows reports whether f knows as whom Flux applies k, and can act as that account.
func (f *Flux) Knows(k *kustomizev1.Kustomization) bool {
	return !f.Remote && (k.Spec.ServiceAccountName != "" || f.DefaultAccount != nil)
}

// ClientFor returns a client for the cluster that k applies to, with the account that Flux uses for k. If k is nil, it returns
// one for the controller's own cluster and account.
func (f *Flux) ClientFor(ctx context.Context, k *kustomizev1.Kustomization) (client.Client, error) {
	if k == nil {
		return ClientAs(f.Config, "")
	}
	c, err := f.connectAs(ctx, k)
	return c.Client, err
}

// ClientAs returns a client without a cache. It impersonates user, unless that is empty.
func ClientAs(config *rest.Config, user string) (client.Client, error) {
	c, err := connect(config, user)
	return c.Client, err
}
