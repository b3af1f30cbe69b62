package apply

import (
	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/gitmirror/apply/run"
	"github.com/holdfast-gitops/holdfast/gitmirror/target"
)

// No apply may undo an edit in review, because the branch lacks it and no later apply could restore it.
// MaxWait does not end that wait.
// run/protection.go decides whether an apply would undo such an edit. This file only holds the request back, and words the wait.

// Review is the state of one GitTarget's pull requests.
type Review struct {
	Proposes bool   // its edits become pull requests
	Request  string // names the one whose edits are live; "" if there is none
	Branch   string // of that request
}

// withReview adds the pull requests of a target. Such a target fetches by itself, so it may know of a merge that own, whose tip is
// applied, has not seen yet.
func (b Branch) withReview(t, own target.Report) Branch {
	if t.Proposal == nil {
		return b
	}
	for _, open := range t.Proposal.Open {
		holdsWrites := open.Blocked() && t.Busy
		hasEdits := open.ObjectCount > 0 || holdsWrites
		if hasEdits && b.Review.Request == "" {
			b.Review.Request, b.Review.Branch = open.String(), open.Branch
		}
	}
	ahead := own.Tip != "" && t.Tip != own.Tip && t.MovedAt.After(own.MovedAt)
	b.Review.Proposes, b.Busy = true, b.Busy || ahead
	return b
}

// WithReviewOf returns the branch with the pull request that is in the way of a run. The protection may be nil.
func (b Branch) WithReviewOf(protection *run.Protection) Branch {
	if protection != nil && protection.Review != nil {
		b.Review.Request, b.Review.Branch = protection.Review.String(), protection.Review.Branch
	}
	return b
}

// undoesReview reports whether an apply for a reason could undo edits that are in review, or on their way there.
func (s Seen) undoesReview(reason v1alpha1.ApplyReason) bool {
	review := s.Branch.Review
	switch {
	case s.keepsEdits(), s.keepsReviews():
		return false
	case s.Protection == nil:
		return review.Request != "" || review.Proposes && s.Branch.Busy
	}
	return review.Request != "" && !s.needsNoSync(reason)
}

// keepsReviews reports whether the injector keeps all edits in review, so that only other edits can be in the way of a run.
func (s Seen) keepsReviews() bool { return s.Protection != nil && s.Protection.ReviewsKept }

// needsNoSync reports whether Argo CD's holder answers a request without a sync, because the commits do not touch the Application.
// The request names an edited object all the same, so that the holder would refuse a sync.
func (s Seen) needsNoSync(reason v1alpha1.ApplyReason) bool {
	succeeded := s.Operation == nil || s.Operation.Phase == v1alpha1.OperationSucceeded
	return s.ArgoCD && s.SameAs != "" && succeeded && s.Due != v1alpha1.ApplySpecChanged && !reason.ChangesLive() && reason != v1alpha1.ApplyDrift
}

// inTheWay returns why no run can keep the edits in review, or "". It is "" too while edits are being pushed.
func (s Seen) inTheWay() string {
	switch {
	case s.Branch.Review.Request == "", s.Protection == nil && s.Branch.Busy:
		return ""
	case s.Protection == nil:
		return "gitmirror cannot tell what the apply would change"
	case s.Protection.Obstacle == "" && s.NotSpared && s.Handled != nil:
		return s.Handled.Message
	}
	return s.Protection.Obstacle
}

// reportsReviewWait reports whether status.obstacle must name a pull request. behind reports whether a commit or a spec waits.
func (s Seen) reportsReviewWait(behind bool) bool {
	if s.inTheWay() == "" || s.Branch.Tip == "" || s.Branch.Blind || s.Branch.Suspended {
		return false
	}
	if s.keepsReviews() && !s.keepsEdits() {
		return false
	}
	return s.owesTakeBack() || s.NotSpared || behind && !s.needsNoSync(s.reason())
}
