package controller

import (
	"context"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/internal/binding"
	"github.com/holdfast-gitops/holdfast/internal/git/repourl"
)

// Overlaps reports whether the target writes files that the trigger's applier applies to the target's cluster, so that an apply could
// undo its edits. provider is the target's GitProvider, or nil if it does not exist. A target whose credentials were
// never accepted does not count, because otherwise any team could delay the applies of all others.
func Overlaps(ctx context.Context, c client.Reader, trigger v1alpha1.Trigger, target *v1alpha1.GitTarget, provider *v1alpha1.GitProvider) bool {
	source := trigger.Reported().Source
	if !sharesFolder(trigger, target) || writesOnlyValues(target) || isOfChild(ctx, c, target) {
		return false
	}
	if provider == nil || !binding.Accepted(provider) || !repourl.Same(provider.Spec.URL, source.URL) {
		return false
	}
	clusters, _ := ProvidersOf(ctx, c, trigger, target) // it fails only while the cache stops
	return clusters.Reaches(trigger, target, source.Destination)
}

// writesOnlyValues reports whether the Application of a target has only charts. Its edits go to values files that no other
// Application reads, so the Applications whose files are in the same folder need not wait for them.
func writesOnlyValues(target *v1alpha1.GitTarget) bool {
	return target.Status.FileCount == 0 && len(target.Status.ObjectFiles()) > 0
}

// sharesFolder is overlaps, if both have the same repository and cluster.
func sharesFolder(trigger v1alpha1.Trigger, target *v1alpha1.GitTarget) bool {
	source := binding.Published(trigger)
	return source != nil && target.Spec.Branch == source.Branch && source.Overlaps(target.Spec.Path)
}

// isOfChild reports whether a target writes inline values. Its edits are not live in an object of the parent, so they need a sync there.
func isOfChild(ctx context.Context, c client.Reader, target *v1alpha1.GitTarget) bool {
	ref := target.Spec.ApplyTriggerRef
	if ref == nil {
		return false
	}
	trigger, _ := TriggerOf(ctx, c, target.Namespace, *ref) // it fails only while the cache stops
	return ParentRef(trigger) != nil
}
