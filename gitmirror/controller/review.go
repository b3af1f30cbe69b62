package controller

import (
	"slices"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/gitmirror/ledger"
	"github.com/holdfast-gitops/holdfast/gitmirror/pullrequest"
	core "github.com/holdfast-gitops/holdfast/gitmirror/target"
	"github.com/holdfast-gitops/holdfast/internal/object"
)

// addProposal notes the edits of a target that are in review. p may be nil. stuck reports whether it has edits that it cannot push.
func (found *targets) addProposal(p *pullrequest.State, stuck bool) {
	if p == nil {
		return
	}
	found.requests.Open = append(found.requests.Open, p.Open...)
	if i := slices.IndexFunc(p.Open, pullrequest.Request.Blocked); i >= 0 && stuck {
		found.blocked = &p.Open[i]
	}
	found.arrivals = append(found.arrivals, p.Arrivals...)
	if len(p.Arrivals) > 0 {
		found.merges = append(found.merges, p.Arrivals[len(p.Arrivals)-1])
	}
	for _, o := range p.Objects() {
		found.inReview = append(found.inReview, ledger.StuckObject{Object: object.Referred(o.Object), Gone: o.Action == v1alpha1.EditDelete})
	}
}

// addUnmirrored is addProposal for a target that does not run, as just after a start. Its status says what is in review.
func (found *targets) addUnmirrored(t *v1alpha1.GitTarget, bound bool) {
	if t.Spec.PullRequest == nil || t.Status.PullRequest == nil {
		return
	}
	p := new(pullrequest.Stored(t.Status))
	found.addProposal(p, false)
	for _, u := range ledger.Open(t.Status).Undeployed(nil) {
		if bound && u.State == v1alpha1.EditInReview {
			found.unmirrored = append(found.unmirrored, u)
		}
	}
	found.others = append(found.others, core.Report{Branch: core.Branch{Proposal: p}})
}

// beginsToWaitForReview reports whether the obstacle of a trigger needs an Event. Both may be nil.
func beginsToWaitForReview(was, is *v1alpha1.Obstacle) bool {
	if is == nil || is.Reason != v1alpha1.ReasonWaitingForReview {
		return false
	}
	return was == nil || was.Reason != is.Reason || was.ReviewBranch != is.ReviewBranch
}
