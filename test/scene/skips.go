package scene

import (
	"context"
	"slices"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/internal/binding"
)

// JoinSkips adds to the status of each trigger the commit that it skips, as gitmirror and the holder do. All triggers are of
// that namespace.
func JoinSkips(ctx context.Context, c client.Reader, namespace string, triggers ...v1alpha1.Trigger) error {
	var providers v1alpha1.GitProviderList
	if err := c.List(ctx, &providers, client.InNamespace(namespace)); err != nil {
		return err
	}
	if !slices.ContainsFunc(providers.Items, func(p v1alpha1.GitProvider) bool { return len(p.Status.Skips) > 0 }) {
		return nil
	}
	var targets v1alpha1.GitTargetList
	if err := c.List(ctx, &targets, client.InNamespace(namespace)); err != nil {
		return err
	}
	var candidates []binding.Candidate
	for _, target := range targets.Items {
		for i, provider := range providers.Items {
			if provider.Name == target.Spec.GitProviderRef.Name {
				candidates = append(candidates, binding.Candidate{Target: target, Provider: &providers.Items[i]})
			}
		}
	}
	for _, t := range triggers {
		binding.JoinSkips(t, binding.SkipsFor(t, candidates))
	}
	return nil
}

// JoinedTrigger reads the team's trigger, with the commit that it skips as its request.
func (t *Team) JoinedTrigger(ctx context.Context) (v1alpha1.Trigger, error) {
	trigger, err := t.AnyTrigger(ctx)
	if err != nil {
		return trigger, err
	}
	return trigger, JoinSkips(ctx, t.Client, trigger.GetNamespace(), trigger)
}
