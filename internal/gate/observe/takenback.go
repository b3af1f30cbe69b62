package observe

import (
	"context"
	"slices"

	kustomizev1 "github.com/fluxcd/kustomize-controller/api/v1"
	"k8s.io/client-go/rest"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/internal/gate"
)

// WithDeletions adds to the result of Observe the objects that the holder may delete after the run, and what goes with them.
func (f *Flux) WithDeletions(ctx context.Context, k *kustomizev1.Kustomization, run []gate.Observed, deleted []v1alpha1.EditedObject) ([]gate.Observed, error) {
	c, err := f.connectAs(ctx, k)
	if err != nil {
		return nil, err
	}
	return c.withDeletions(ctx, nameOf(k), run, deleted)
}

// WithDeletions adds to the result of Observe the objects that the holder may delete after the sync, and what goes with them.
func (s Sync) WithDeletions(ctx context.Context, config *rest.Config, run []gate.Observed, deleted []v1alpha1.EditedObject) ([]gate.Observed, error) {
	c, err := connect(config, "")
	if err != nil {
		return nil, err
	}
	return c.withDeletions(ctx, "Application "+s.Application.InstanceName(), run, deleted)
}

// withDeletions counts a deletion even if the run has the object too, because the run may skip it.
func (c cluster) withDeletions(ctx context.Context, applier string, run []gate.Observed, deleted []v1alpha1.EditedObject) ([]gate.Observed, error) {
	more, err := each(deleted, func(o v1alpha1.EditedObject) (*gate.Observed, error) {
		if slices.ContainsFunc(run, func(r gate.Observed) bool { return r.Object == o.ObjectReference && r.Effect == gate.Prunes }) {
			return nil, nil
		}
		live, err := c.live(ctx, o.ObjectReference)
		if live == nil || string(live.GetUID()) != o.UID {
			return nil, err
		}
		return c.observed(ctx, gate.Observed{Object: o.ObjectReference, Effect: gate.Prunes}, live, applier, true)
	})
	return slices.Concat(run, more), err
}
