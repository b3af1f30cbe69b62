// Package undo plans each way back of an edit: an undo, the end of a refusal, a close, a revert and a force push.
//
// Only an undo needs a commit (undo.go). All need the same run of the applier (plan.go), and an Event names what that leaves
// (leftovers.go). The package only reads.
package undo

import (
	"time"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/gitmirror/apply"
	"github.com/holdfast-gitops/holdfast/gitmirror/ledger"
	"github.com/holdfast-gitops/holdfast/gitmirror/pullrequest"
	"github.com/holdfast-gitops/holdfast/internal/object"
)

// Plan is what an applier must do for edits that the branch is meant to lack. It must run even if the folder is as it was at the last run.
type Plan struct {
	Cause   v1alpha1.EditState // Refused, Undone, NotMerged, Superseded, Reverted or Dropped
	At      time.Time
	Objects []object.Identity // for a sync of only some objects
	// ByPush reports whether a push has taken the edits back. The apply of that push serves, unless the applier skips it.
	ByPush bool
}

// Plans are those of all GitTargets of one applier.
type Plans []Plan

// OfRecords returns the plans for target.Report.Unwanted. last is the newest operation, or nil.
func OfRecords(records []ledger.Record, onRefusal v1alpha1.RefusalPolicy, last *v1alpha1.Operation) (plans Plans) {
	for _, r := range records {
		due := onRefusal == v1alpha1.RefusalReapply
		if r.Pushed() { // an operation since then has either applied the edit, so that the tip differs, or undone it
			due = last == nil || !r.Commit.At.Before(&last.RequestedAt)
		}
		if due {
			plans = append(plans, Plan{Cause: r.State, At: r.Since, Objects: []object.Identity{r.Intent.Object}, ByPush: r.Pushed()})
		}
	}
	return plans
}

// OfUndo returns the plan for a request that has taken an edit back, and waits for the apply.
func OfUndo(undo v1alpha1.UndoPlan, at time.Time) Plan {
	plan := Plan{Cause: v1alpha1.EditUndone, At: at}
	for _, o := range undo.Objects {
		plan.Objects = append(plan.Objects, object.Referred(o.Object))
	}
	return plan
}

// OfRequest returns the plan for the pull requests that have ended with edits that the branch lacks. After a restart, an
// operation since the end counts as their apply. p and last may be nil.
func OfRequest(p *pullrequest.State, last *v1alpha1.Operation) Plans {
	if p == nil {
		return nil
	}
	plan := Plan{Cause: v1alpha1.EditNotMerged}
	for i, ended := range p.Ended {
		repeatsEarlier := i > 0 && !ended.TakenBackAt.Equal(&ended.Since)
		if repeatsEarlier || ledger.WasSuperseded(ended.PullRequest) {
			continue
		}
		plan.At = ended.TakenBackAt.Time
		applied := last != nil && last.Phase == v1alpha1.OperationSucceeded && last.RequestedAt.After(plan.At)
		if applied && i < len(p.Ended)-1 {
			continue
		}
		for _, o := range ended.Objects {
			if o.Action != v1alpha1.EditCreate {
				plan.Objects = append(plan.Objects, object.Referred(o.Object))
			}
		}
	}
	switch {
	case plan.At.Unix() == p.EndedAt.Unix(): // a status has whole seconds
		plan.At = p.EndedAt
	case last != nil && last.RequestedAt.After(plan.At) && p.EndedAt.IsZero():
		return nil
	}
	return Plans{plan}
}

// OfMerge returns the plan for merged edits that a push has taken back before their apply. sameAs is the applied commit if the
// applier reads the same at the tip, and else "". last may be nil.
func OfMerge(merge pullrequest.Arrival, sameAs string, last *v1alpha1.Operation, includes func(applied, pushed string) bool) Plans {
	ranSince := last != nil && last.Sparing == nil && last.RequestedAt.After(merge.At)
	if sameAs == "" || ranSince || includes(sameAs, merge.Tip) {
		return nil
	}
	return Plans{{Cause: v1alpha1.EditReverted, At: merge.At}}
}

// Due returns the newest plan that needs a run of its own. settled reports whether the tip counts as applied.
func (plans Plans) Due(settled bool) (due apply.TakeBack) {
	for _, p := range plans {
		needsRun := settled || !p.ByPush
		if needsRun && p.At.After(due.At) {
			due = apply.TakeBack{Cause: p.Cause, At: p.At}
		}
	}
	return due
}

// Objects returns the objects of the plans by pushes, or those of the others.
func (plans Plans) Objects(byPush bool) (objects []object.Identity) {
	for _, p := range plans {
		if p.ByPush == byPush {
			objects = append(objects, p.Objects...)
		}
	}
	return objects
}

// OfUndeployed returns the plans for the edits that were taken back, and that no run has dealt with.
func OfUndeployed(edits []ledger.Undeployed) (plans Plans) {
	for _, u := range edits {
		if u.TakenBack() {
			byPush := u.State == v1alpha1.EditReverted || u.State == v1alpha1.EditDropped || u.State == v1alpha1.EditSuperseded
			plans = append(plans, Plan{Cause: u.State, At: u.Since, Objects: []object.Identity{object.Referred(u.ObjectReference)}, ByPush: byPush})
		}
	}
	return plans
}
