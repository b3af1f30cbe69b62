package conditions

import (
	"cmp"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/internal/binding"
	"github.com/holdfast-gitops/holdfast/internal/keep"
)

// protection returns status.protection. faults are those that keep edits from their commits.
func (s TargetSeen) protection(faults ...Fault) *v1alpha1.Protection {
	p := v1alpha1.Protection{Overrides: s.Overrides}
	for _, f := range faults {
		if !f.Passing {
			p.NoCommits = cmp.Or(p.NoCommits, f.Reason)
		}
	}
	spec := &s.Target.Spec
	if spec.ApplyTriggerRef == nil {
		return &p
	}
	if p.NoCommits == "" && binding.PullRequestsOf(s.Target) == nil && NeedsAuthors(s.KubeProvider) {
		p.NoCommits = v1alpha1.ReasonNoAuthors
	}
	p.NoStays = s.WhyNothingStays()
	if spec.Stay() == 0 {
		p.NoStays = "the GitTarget turns that off with spec.refusedEditsStay"
	}
	return &p
}

// WhyNothingStays returns why applies cannot keep the refused edits of a GitTarget, or "".
func (s TargetSeen) WhyNothingStays() string {
	t := s.Trigger
	if t == nil || !keep.Holds(t) {
		return "Holdfast does not hold the app"
	}
	switch claims := cmp.Or(t.Reported().Source, &v1alpha1.TriggerSource{}).Claims; {
	case claims != nil && claims.Obstacle != "":
		return claims.Obstacle
	case claims != nil && binding.HandsOver(t):
	case s.KubeProvider.Remote(), t.Reported().AppliesAfar():
		return "the injector keeps no fields in another cluster"
	case !binding.HandsOver(t):
		return "the holder cannot write the app's objects"
	}
	return ""
}
