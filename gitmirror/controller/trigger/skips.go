package trigger

import (
	"context"
	"time"

	"k8s.io/apimachinery/pkg/types"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/gitmirror/controller"
	"github.com/holdfast-gitops/holdfast/internal/binding"
)

// listedWithin is how long a skip may take to arrive in the cache of its GitProvider. After that, the trigger gets a request of its own.
const listedWithin = 3 * time.Second

// awaitedSkip is what gitmirror remembers of a skip that it has given to the SkipWriter. It is zero once the skip has arrived.
type awaitedSkip struct {
	skip  v1alpha1.Skip
	until time.Time
	lost  bool // it has not arrived by then, and no request has followed
}

// remaining returns how long the skip may still take, or 0.
func (a awaitedSkip) remaining(now time.Time) time.Duration { return max(a.until.Sub(now), 0) }

// joinSkips adds to a trigger's status the commit that it skips. A skip that is on its way counts too, so that it is decided once.
// It returns the trigger's SkipKey.
func (r *Reconciler) joinSkips(ctx context.Context, t v1alpha1.Trigger) (key string, _ error) {
	awaited := &r.recall(t).awaited
	key = binding.SkipKey(t)
	if key == "" {
		*awaited = awaitedSkip{}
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
	skips := binding.SkipsFor(t, candidates)
	sent, listed := binding.SkippedRequest(key, []v1alpha1.Skip{awaited.skip}), binding.SkippedRequest(key, skips)
	switch {
	case sent == nil, listed != nil && listed.ID == sent.ID:
		*awaited = awaitedSkip{}
	case awaited.remaining(r.Clock.Now()) > 0:
		skips = []v1alpha1.Skip{awaited.skip}
	default:
		awaited.lost = true
	}
	binding.JoinSkips(t, skips)
	return key, nil
}

// mayBeListed reports whether the list of skips can name a trigger. It does not name an app that is alone on its branch, because that
// would save nothing.
func (r *Reconciler) mayBeListed(ctx context.Context, seen observed) (bool, error) {
	if seen.skipKey == "" || seen.memory.awaited.lost || seen.targets.lastBound == nil {
		return false, nil
	}
	return controller.SharesBranch(ctx, r, seen.targets.lastBound)
}

// listSkip has a request written into the list of the trigger's GitProvider.
func (r *Reconciler) listSkip(ctx context.Context, seen observed, request *v1alpha1.ApplyRequest) {
	target := seen.targets.lastBound
	skip := binding.SkipOf(seen.skipKey, target.Spec.Branch, request)
	seen.memory.awaited = awaitedSkip{skip: skip, until: seen.now.Add(listedWithin)}
	r.Skips.Add(ctx, types.NamespacedName{Namespace: target.Namespace, Name: target.Spec.GitProviderRef.Name}, seen.skipKey, skip)
}
