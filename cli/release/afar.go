package release

import (
	"context"
	"errors"
	"fmt"
	"time"

	"k8s.io/apimachinery/pkg/util/wait"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/holdfast-gitops/holdfast/internal/access"
	"github.com/holdfast-gitops/holdfast/internal/applier/flux"
	"github.com/holdfast-gitops/holdfast/internal/remote"
)

// OtherCluster is the cluster of --applier-context.
type OtherCluster struct {
	UID    string
	Client client.Client
}

// handBackAfar hands back an applier in another cluster. An applier of the same name in this one is not touched. Without a way to
// that cluster, only its holder can do it.
func (r *Releaser) handBackAfar(ctx context.Context, p *progress) (string, error) {
	if r.other != nil && r.other.UID == p.Trigger.Reported().ApplierCluster {
		there := *r
		there.client, there.applier = remote.Split(r.client, r.other.Client), flux.New(r.other.Client)
		return there.handBackHere(ctx, p)
	}
	if err := r.deleteTrigger(ctx, p.Trigger); err != nil {
		return "", err
	}
	applier, provider := p.Trigger.Applier(), p.Trigger.Common().Cluster()
	err := wait.PollUntilContextTimeout(ctx, access.PollEvery, r.timeout, true, func(ctx context.Context) (bool, error) {
		_, exists, err := r.reread(ctx, p.Trigger)
		return !exists, err
	})
	switch {
	case ctx.Err() != nil:
		return "", interrupted(ctx)
	case errors.Is(err, context.DeadlineExceeded):
		return "", fmt.Errorf("%s is in the cluster of KubeProvider %s, and no holder has handed it back in %s; name that cluster with --applier-context",
			applier, provider, r.timeout.Round(time.Second))
	}
	return fmt.Sprintf("the holder for KubeProvider %s has handed %s back, unless an Event ReleaseFailed says otherwise", provider, applier), err
}
