package hold

import (
	"time"

	"k8s.io/apimachinery/pkg/api/equality"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
)

// BehindWithin is how long behindSince may wait for another write. Until then, gitmirror usually asks for an apply, or says that a
// commit does not touch the app.
const BehindWithin = 5 * time.Second

// NewlyBehind reports whether the source has a commit that is not applied, and the status does not say so.
func (s State) NewlyBehind() bool {
	return s.Trigger.Status.BehindSince == nil && s.Behind(&s.Trigger.Status)
}

// OnlyFallsBehind reports whether next only adds behindSince and the clock of a deadline that has not passed. A gate needs behindSince
// at once, to keep an earlier policy.
func (s State) OnlyFallsBehind(next v1alpha1.TriggerStatus) bool {
	if s.Gated() || next.BehindSince == nil || next.Deadline != nil && next.Deadline.RequestID != "" {
		return false
	}
	next.BehindSince, next.Deadline = nil, nil
	return equality.Semantic.DeepEqual(Own(s.Trigger.Status), Own(next))
}
