package trigger

import (
	"context"

	"k8s.io/apimachinery/pkg/types"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/gitmirror/apply"
	"github.com/holdfast-gitops/holdfast/gitmirror/controller"
	"github.com/holdfast-gitops/holdfast/internal/binding"
)

// joinSkips adds to a trigger's status the commit that it skips. It returns the trigger's SkipKey.
func (r *Reconciler) joinSkips(ctx context.Context, t v1alpha1.Trigger) (key string, _ error) {
	memory := r.recall(t)
	key = binding.SkipKey(t)
	if key == "" {
		memory.awaited = apply.AwaitedSkip{}
		return "", nil
	}
	targets, err := controller.TargetsNaming(ctx, r, t)
	if err != nil {
		return "", err
	}
	var candidates []binding.Candidate
	for _, target := range targets {
		provider, err := controller.Get(ctx, r, target.Namespace, target.Spec.GitProviderRef.Name, &v1alpha1.GitProvider{})
		if err != nil {
			return "", err
		}
		candidates = append(candidates, binding.Candidate{Target: *target, Provider: provider})
	}
	var skips []v1alpha1.Skip
	memory.awaited, skips = memory.awaited.Follow(key, binding.SkipsFor(t, candidates), r.Clock.Now())
	binding.JoinSkips(t, skips)
	return key, nil
}

// mayBeListed reports whether the list of skips can name a trigger. It does not name an app that is alone on its branch, because that
// would save nothing.
func (r *Reconciler) mayBeListed(ctx context.Context, seen observed) (bool, error) {
	if seen.skipKey == "" || seen.memory.awaited.IsLost || seen.targets.lastBound == nil {
		return false, nil
	}
	return controller.SharesBranch(ctx, r, seen.targets.lastBound)
}

// listSkip has a request written into the list of the trigger's GitProvider.
func (r *Reconciler) listSkip(ctx context.Context, seen observed, request *v1alpha1.ApplyRequest) {
	target := seen.targets.lastBound
	skip := binding.SkipOf(seen.skipKey, target.Spec.Branch, request)
	seen.memory.awaited = apply.AwaitSkip(skip, seen.now)
	r.Skips.Add(ctx, types.NamespacedName{Namespace: target.Namespace, Name: target.Spec.GitProviderRef.Name}, seen.skipKey, skip)
}
