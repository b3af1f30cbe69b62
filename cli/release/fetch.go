package release

import (
	"context"
	"sync"

	"github.com/fluxcd/pkg/apis/meta"
	sourcev1 "github.com/fluxcd/source-controller/api/v1"
	"k8s.io/apimachinery/pkg/util/wait"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/holdfast-gitops/holdfast/internal/access"
	"github.com/holdfast-gitops/holdfast/internal/applier"
	"github.com/holdfast-gitops/holdfast/internal/ownership"
)

// fetchOnce has a source fetch, and waits for that. Otherwise Flux would first apply an older commit, and undo edits that Git has.
// All Kustomizations of the source share one wait. A failure does not stop their hand-back. g may be nil.
func (r *Releaser) fetchOnce(ctx context.Context, g *sourcev1.GitRepository, token string) {
	if g == nil {
		return
	}
	fetch, _ := r.fetches.LoadOrStore(g.UID, new(sync.Once))
	fetch.(*sync.Once).Do(func() { _ = r.fetch(ctx, g, token) })
}

func (r *Releaser) fetch(ctx context.Context, g *sourcev1.GitRepository, token string) error {
	source := applier.Target{NamespacedName: client.ObjectKeyFromObject(g), UID: g.UID}
	if ownership.Round(g) != "" { // the holder of that round may be gone
		if err := r.applier.Thaw(ctx, source); err != nil {
			return err
		}
	}
	if err := r.applier.Fetch(ctx, source, token); err != nil {
		return err
	}
	return wait.PollUntilContextTimeout(ctx, access.PollEvery, fluxActs, true, func(ctx context.Context) (bool, error) {
		now, err := r.source(ctx, source.NamespacedName)
		return now == nil || now.Spec.Suspend || now.Status.LastHandledReconcileAt == now.Annotations[meta.ReconcileRequestAnnotation], err
	})
}
