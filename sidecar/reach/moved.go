package reach

import (
	"context"
	"sync"
	"time"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/internal/argocd"
	"github.com/holdfast-gitops/holdfast/internal/binding"
	"github.com/holdfast-gitops/holdfast/internal/gate/observe"
	"github.com/holdfast-gitops/holdfast/internal/remote"
	"github.com/holdfast-gitops/holdfast/internal/remote/address"
)

// namesLast is how long one read of Argo CD's clusters serves all Applications. After a move, Argo CD changes an Application for
// longer than that, as it compares it with the new cluster and tries to sync it.
const namesLast = time.Second

// ClusterNames remembers the addresses for which the names of Argo CD's clusters stand. The zero value is ready for use.
type ClusterNames struct {
	mu        sync.Mutex
	readAt    time.Time
	addresses map[string][]string
}

// MovedTo returns the address to which an Application deploys, if Argo CD has given the name of a connected cluster to another one.
// Otherwise it returns "". Teams do that to replace a cluster, and the edits of the old one must not reach the new one. Call Toward first.
func (r ArgoCD) MovedTo(ctx context.Context, a *argocd.Application, names *ClusterNames) (string, error) {
	if r.connected == nil || r.Config == nil || a.Spec.Destination.Server != "" {
		return "", nil
	}
	names.mu.Lock()
	defer names.mu.Unlock()
	if time.Since(names.readAt) > namesLast {
		addresses, err := r.readAddresses(ctx)
		if err != nil {
			return "", err
		}
		names.addresses, names.readAt = addresses, time.Now()
	}
	return otherAddress(r.connected, names.addresses[a.Spec.Destination.Name]), nil
}

func (r ArgoCD) readAddresses(ctx context.Context) (map[string][]string, error) {
	home, err := observe.ClientAs(r.Config, "")
	if err != nil {
		return nil, err
	}
	clusters, err := remote.ArgoCDClusters(ctx, home, r.Namespace)
	addresses := map[string][]string{}
	for _, c := range clusters {
		addresses[c.Name] = append(addresses[c.Name], address.Normal(c.Server))
	}
	return addresses, err
}

// otherAddress returns the address of a name, unless it is that of p. Argo CD deploys nothing to a name with no address or with several.
func otherAddress(p *v1alpha1.KubeProvider, addresses []string) string {
	if len(addresses) != 1 || binding.IsKnownAs(p, addresses[0]) {
		return ""
	}
	return addresses[0]
}
