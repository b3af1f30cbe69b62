package gitops

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"sync/atomic"
	"time"

	"github.com/fluxcd/pkg/ssa"
	"github.com/fluxcd/pkg/ssa/utils"
	"golang.org/x/sync/errgroup"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/client-go/util/retry"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/internal/gate"
	"github.com/holdfast-gitops/holdfast/internal/gate/observe"
)

const (
	atOnce        = 8 // requests
	progressEvery = 500
)

// apply carries out the changes: definitions, the other objects, the wait for health, deletions, and the source itself.
//
// It takes the order of kinds from package ssa. That package's own apply would decide again for each object, and could
// replace one that the plan does not list.
func (p Puller) apply(ctx context.Context, changes []observe.Change, sync v1alpha1.Sync) error {
	var definitions, others, unchecked, pruned, own, all []*observe.Change
	for i := range changes {
		c := &changes[i]
		switch {
		case c.Effect == gate.Prunes:
			pruned = append(pruned, c)
		case !changed(*c):
		case c.Self:
			own = append(own, c)
		case utils.IsClusterDefinition(c.Document.Unstructured), utils.IsClassDefinition(c.Document.Unstructured) && !c.Unchecked:
			definitions = append(definitions, c)
		default:
			if others = append(others, c); c.Unchecked {
				unchecked = append(unchecked, c)
			}
		}
		if c.Effect != gate.Prunes && c.Effect != gate.Skips && !c.Self && sync.Wait {
			all = append(all, c)
		}
	}
	within := cmp.Or(sync.HealthTimeout, &metav1.Duration{Duration: 5 * time.Minute}).Duration
	write := func(ctx context.Context, c *observe.Change) error { return p.write(ctx, c, within) }
	for _, stage := range []func() error{
		func() error {
			return p.byKind(ctx, "applying CRDs, Namespaces and ClusterRoles", inOrder(definitions), write)
		},
		func() error { return p.awaitHealth(ctx, definitions, within) },
		func() error {
			return p.byKind(ctx, "validating objects of new Namespaces and kinds", inOrder(unchecked), p.validate)
		},
		func() error { return p.byKind(ctx, "applying", inOrder(others), write) },
		func() error { return p.awaitHealth(ctx, all, within) },
		func() error {
			slices.Reverse(inOrder(pruned))
			return p.byKind(ctx, "pruning", pruned, p.delete)
		},
		func() error { return p.byKind(ctx, "applying the source itself", own, write) },
	} {
		if err := stage(); err != nil {
			return err
		}
	}
	return nil
}

func kindOf(c *observe.Change) schema.GroupKind {
	return schema.GroupKind{Group: c.Object.Group, Kind: c.Object.Kind}
}

// inOrder sorts changes so that an object comes after those that it may need.
func inOrder(changes []*observe.Change) []*observe.Change {
	slices.SortStableFunc(changes, func(a, b *observe.Change) int {
		switch {
		case kindOf(a) == kindOf(b):
			return 0
		case ssa.IsLessThan(kindOf(a), kindOf(b)):
			return -1
		}
		return 1
	})
	return changes
}

// byKind calls do for each change: side by side within a kind, and one kind after the other. It stops at the first error.
func (p Puller) byKind(ctx context.Context, doing string, changes []*observe.Change, do func(context.Context, *observe.Change) error) error {
	var done atomic.Int64
	if len(changes) > 0 && doing != "" {
		p.Progress("%s: %d", doing, len(changes))
	}
	for rest := changes; len(rest) > 0; {
		g, ctx := errgroup.WithContext(ctx)
		g.SetLimit(atOnce)
		for kind := kindOf(rest[0]); len(rest) > 0 && kindOf(rest[0]) == kind; rest = rest[1:] {
			c := rest[0]
			g.Go(func() error {
				if err := do(ctx, c); err != nil {
					return err
				}
				if n := done.Add(1); n%progressEvery == 0 && doing != "" {
					p.Progress("%s: %d of %d done", doing, n, len(changes))
				}
				return nil
			})
		}
		if err := g.Wait(); err != nil {
			return err
		}
	}
	return nil
}

// write applies a document, and keeps the answer in c.Live. It fails if the name now belongs to another object than planned.
func (p Puller) write(ctx context.Context, c *observe.Change, within time.Duration) error {
	o := c.Document.DeepCopy()
	if c.Effect == gate.Recreates {
		if err := p.delete(ctx, c); err != nil {
			return err
		}
		if err := wait.PollUntilContextTimeout(ctx, 250*time.Millisecond, within, true, func(ctx context.Context) (bool, error) {
			err := p.Client.Get(ctx, client.ObjectKeyFromObject(o), o.DeepCopy())
			return apierrors.IsNotFound(err), client.IgnoreNotFound(err)
		}); err != nil {
			return fmt.Errorf("wait for the deletion of %s, which is replaced: %w", gate.Name(c.Object), err)
		}
	} else if c.Live != nil {
		o.SetUID(c.Live.GetUID())
	}
	if err := p.put(ctx, o); err != nil {
		return c.Document.Rejected(err)
	}
	c.Live = o
	return nil
}

// validate sends the dry run that the plan could not, so that an invalid document stops the run before other objects change.
func (p Puller) validate(ctx context.Context, c *observe.Change) error {
	// The API server serves a new kind or schema a moment after it has stored the CRD.
	early := func(err error) bool { return !apierrors.IsNotFound(err) && ctx.Err() == nil }
	err := retry.OnError(wait.Backoff{Duration: 100 * time.Millisecond, Factor: 2, Steps: 6}, early, func() error {
		return p.Client.Apply(ctx, client.ApplyConfigurationFromUnstructured(c.Document.DeepCopy()), client.DryRunAll, client.ForceOwnership, client.FieldOwner(v1alpha1.GitOpsFieldManager))
	})
	if client.IgnoreNotFound(err) != nil { // what is not found, such as a Role, comes with the same stage
		return c.Document.Rejected(err)
	}
	return nil
}

func (p Puller) delete(ctx context.Context, c *observe.Change) error {
	err := p.Client.Delete(ctx, c.Live, client.Preconditions{UID: new(c.Live.GetUID())}, client.PropagationPolicy(metav1.DeletePropagationBackground))
	if client.IgnoreNotFound(err) != nil {
		return fmt.Errorf("delete %s: %w", gate.Name(c.Object), err)
	}
	return nil
}
