package gitops

import (
	"context"
	"fmt"
	"time"

	kstatus "github.com/fluxcd/cli-utils/pkg/kstatus/status"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/holdfast-gitops/holdfast/internal/gate"
	"github.com/holdfast-gitops/holdfast/internal/gate/observe"
)

// unhealthy is the error of objects that were applied and do not work.
type unhealthy struct{ error }

// awaitHealth waits until kstatus calls each object current. It reads only those again that are not, and ends early when one
// has failed.
func (p Puller) awaitHealth(ctx context.Context, pending []*observe.Change, within time.Duration) error {
	end, told := time.Now().Add(within), ""
	for pause := 100 * time.Millisecond; ; pause = min(2*pause, 2*time.Second) {
		var rest []*observe.Change
		first := ""
		for _, c := range pending {
			if c.Live == nil {
				continue
			}
			switch health, err := kstatus.Compute(c.Live); {
			case err != nil:
				return unhealthy{fmt.Errorf("read the health of %s: %w", gate.Name(c.Object), err)}
			case health.Status == kstatus.FailedStatus:
				return unhealthy{fmt.Errorf("%s has failed: %s", gate.Name(c.Object), health.Message)}
			case health.Status != kstatus.CurrentStatus:
				if rest = append(rest, c); first == "" {
					first = gate.Name(c.Object) + ": " + health.Message
				}
			}
		}
		switch pending = rest; {
		case len(rest) == 0:
			return nil
		case time.Now().After(end):
			return unhealthy{fmt.Errorf("not healthy after %s: %s (%d in all)", within, first, len(rest))}
		case first != told:
			p.Progress("waiting for %s (%d in all)", first, len(rest))
			told = first
		}
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-time.After(pause):
		}
		if err := p.byKind(ctx, "", pending, p.refresh); err != nil {
			return err
		}
	}
}

// refresh reads c.Live again. It leaves nil for a Job that has ended and deleted itself.
func (p Puller) refresh(ctx context.Context, c *observe.Change) error {
	switch err := p.Client.Get(ctx, client.ObjectKeyFromObject(c.Live), c.Live); {
	case apierrors.IsNotFound(err) && c.Object.Group == "batch" && c.Object.Kind == "Job":
		c.Live = nil
	case err != nil:
		return fmt.Errorf("read the health of %s: %w", gate.Name(c.Object), err)
	}
	return nil
}
