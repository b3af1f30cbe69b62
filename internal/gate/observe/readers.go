package observe

import (
	"context"
	"crypto/sha256"
	"fmt"
	"time"

	kustomizev1 "github.com/fluxcd/kustomize-controller/api/v1"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/holdfast-gitops/holdfast/internal/recent"
	"github.com/holdfast-gitops/holdfast/internal/remote"
)

// maxReaders is how many accounts and versions of kubeconfigs keep their client.
const maxReaders = 2000

// Readers keeps one client for each account and kubeconfig, because the discovery of a new client costs more than a few reads.
// The accounts of one cluster share that discovery. It is safe for use by several goroutines.
type Readers struct {
	flux    *Flux
	home    client.Reader
	timeout time.Duration
	clients *recent.Cache[readerKey, client.Client]
}

type readerKey struct {
	kubeconfig [sha256.Size]byte // zero for the controller's own cluster
	user       string            // empty if no account is impersonated
}

// NewReaders returns Readers that read kubeconfigs from home. timeout bounds each request, also one of the discovery, which has no context.
func NewReaders(f *Flux, home client.Reader, timeout time.Duration) *Readers {
	return &Readers{flux: f, home: home, timeout: timeout, clients: recent.NewCounted[readerKey, client.Client](maxReaders)}
}

// ReaderFor returns a reader without a cache for the cluster that k applies to, with the account that Flux uses for k.
func (r *Readers) ReaderFor(ctx context.Context, k *kustomizev1.Kustomization) (client.Reader, error) {
	user, err := r.flux.userFor(k)
	if err != nil {
		return nil, err
	}
	config, key := r.flux.Config, readerKey{user: user}
	if k.Spec.KubeConfig != nil {
		kubeconfig, err := KubeconfigOf(ctx, r.home, k)
		if err == nil {
			config, err = remote.Parse(kubeconfig)
		}
		if err != nil {
			return nil, fmt.Errorf("%w: %w", ErrOtherCluster, err)
		}
		key.kubeconfig = sha256.Sum256(kubeconfig)
	}
	return r.clientFor(config, key)
}

func (r *Readers) clientFor(config *rest.Config, key readerKey) (client.Client, error) {
	if known, found := r.clients.Get(key); found {
		return known, nil
	}
	var options client.Options
	if key.user != "" {
		ofCluster, err := r.clientFor(config, readerKey{kubeconfig: key.kubeconfig})
		if err != nil {
			return nil, err
		}
		options.Mapper = ofCluster.RESTMapper()
	}
	config = configAs(config, key.user)
	config.Timeout = r.timeout
	made, err := client.New(config, options)
	if err == nil {
		r.clients.Add(key, made)
	}
	return made, err
}
