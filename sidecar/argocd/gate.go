package argocd

import (
	"fmt"
	"slices"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/sidecar/hold"
)

// gate adds the verdict to op, whose commit Argo CD has compared, or withdraws op.
func (s State) gate(op v1alpha1.Operation) hold.Action {
	plan, wait := s.plan(op)
	switch {
	case plan == nil:
		return wait
	case plan.Verdict == v1alpha1.PlanBlocked:
		return s.WithPlan(s.Withdraw(op, v1alpha1.HandledRequest{Outcome: v1alpha1.OutcomeRequestFailed, Message: s.Explain(plan)}), plan)
	}
	op.Plan = &plan.PlanRecord
	return s.WithPlan(s.amend(op), plan)
}

// plan returns the verdict on op, or nil and how to wait.
func (s State) plan(op v1alpha1.Operation) (*v1alpha1.Plan, hold.Action) {
	if why := forbiddenObject(s.Seen.Project, s.Seen.Application); why != "" {
		return s.Unplannable(op.Commit, why), hold.Action{}
	}
	if !slices.Equal(op.Charts, s.Applier.Charts) {
		return s.Unplannable(op.Commit, fmt.Sprintf("it cannot be planned, because the sync of an edit keeps %s, and Argo CD compares only %s. "+
			"Set targetRevision to the synced version, or sync the new one: %s", op.Charts, s.Applier.Charts, s.Trigger.ApplyCommand())), hold.Action{}
	}
	return s.Plan(op.Token, op.Commit, s.ReportOn(&op))
}

// prunes reports whether the sync of op may delete objects.
func prunes(seen Seen, op *v1alpha1.Operation) bool {
	return seen.Application.Automation().Prune && (op.Plan == nil || op.Plan.Prunes || op.Plan.Verdict == v1alpha1.PlanReported)
}
