package appstate

import (
	"cmp"
	"fmt"
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/internal/status"
	"github.com/holdfast-gitops/holdfast/internal/status/editstate"
	"github.com/holdfast-gitops/holdfast/internal/status/presence"
)

// Problem is a reason why an app is not held, why a push is not applied, or why an edit does not reach Git. holdfast status prints
// it as JSON.
type Problem struct {
	GitTarget string          `json:"gitTarget,omitempty"` // empty unless a GitTarget reports it
	Reason    v1alpha1.Reason `json:"reason"`
	Message   string          `json:"message"`

	Policy    string `json:"-"` // the name of the HoldPolicy that reports it, or ""
	NeedsUser bool   `json:"-"` // false if waiting helps, or if a user has asked for this state, as with holdfast release
}

// SelfManagedIsUsual is what the commands say in place of a problem about an app such as flux-system.
const SelfManagedIsUsual = "as usual, what manages Flux, Argo CD or Holdfast is not held"

func problemIn(c *metav1.Condition, needsUser bool) Problem {
	return Problem{Reason: v1alpha1.Reason(c.Reason), Message: c.Message, NeedsUser: needsUser}
}

func problemsOfTrigger(st *v1alpha1.TriggerStatus, state State) (all []Problem) {
	if state == Unknown {
		all = append(all, Problem{
			Reason:    v1alpha1.ReasonHolderMissing,
			Message:   "no holder is running beside Flux or Argo CD to start its applies; run holdfast doctor",
			NeedsUser: status.HolderMissing(st.Conditions) != nil, // else the trigger may be new
		})
	}
	if absence := presence.Absence(st); absence != nil { // each program reports the other, and either may be back
		return append(all, problemIn(absence, true))
	}
	ready := status.Get(st.Conditions, v1alpha1.ConditionReady)
	if state == Unknown || ready == nil { // without a holder, the condition is out of date
		return all
	}
	switch reason := v1alpha1.Reason(ready.Reason); {
	case reason == v1alpha1.ReasonSuspending, reason == v1alpha1.ReasonReleasing,
		reason == v1alpha1.ReasonReleased, reason == v1alpha1.ReasonNotReferenced:
		return []Problem{problemIn(ready, false)}
	case reason == v1alpha1.ReasonOperationUnresolved:
		message := "an apply has not ended after five minutes, so read the logs of its controller: " + ready.Message
		return []Problem{{Reason: reason, Message: message, NeedsUser: true}}
	case reason == v1alpha1.ReasonApplyFailed:
		return []Problem{{Reason: reason, Message: cmp.Or(lastFailure(st), ready.Message), NeedsUser: true}}
	case ready.Status != metav1.ConditionTrue:
		return []Problem{problemIn(ready, ready.Status == metav1.ConditionFalse)}
	case failedForSuspendedSource(st):
		message := "the last apply could not start: " + st.LastHandledRequest.Message
		return []Problem{{Reason: v1alpha1.ReasonApplyRequestFailed, Message: message, NeedsUser: true}}
	}
	return nil
}

// lastFailure describes the newest finished operation. It returns "" unless that has failed.
func lastFailure(st *v1alpha1.TriggerStatus) string {
	last := st.Operation
	if (last == nil || !last.Phase.Final()) && len(st.History) > 0 {
		last = &st.History[0]
	}
	if last == nil || last.Phase != v1alpha1.OperationFailed {
		return ""
	}
	return fmt.Sprintf("the apply of commit %.9s failed: %s", cmp.Or(last.Commit, "unknown"), last.Message)
}

// failedForSuspendedSource reports whether an apply could not start while the source is suspended. The trigger stays Ready then.
func failedForSuspendedSource(st *v1alpha1.TriggerStatus) bool {
	answer := st.LastHandledRequest
	hasFailed := answer != nil && answer.Outcome == v1alpha1.OutcomeRequestFailed
	return hasFailed && reasonOf(st.Conditions, v1alpha1.ConditionHeld) == v1alpha1.ReasonSourceSuspended
}

// addProblemsOf adds the problems of a GitTarget. It leaves out one that only repeats the trigger's, and refusals for which another
// problem may be the cause, such as a missing key.
func (a *App) addProblemsOf(t *v1alpha1.GitTarget) {
	unready := whyUnready(t)
	if unready != nil && !a.triggerReports(unready.Reason) {
		unready.GitTarget = t.Name
		a.Problems = append(a.Problems, *unready)
		if unready.NeedsUser {
			return
		}
	}
	if refusal := refusalIn(t); refusal != nil {
		refusal.GitTarget = t.Name
		a.Problems = append(a.Problems, *refusal)
	}
}

func (a *App) triggerReports(reason v1alpha1.Reason) bool {
	return slices.ContainsFunc(a.Problems, func(p Problem) bool { return p.GitTarget == "" && p.Reason == reason })
}

// whyUnready returns the problem in the conditions of a GitTarget, apart from refused edits, or nil. Ready stays True for some
// problems, such as a missing key, so that no health check fails.
func whyUnready(t *v1alpha1.GitTarget) *Problem {
	conditions := t.Status.Conditions
	ready := status.Get(conditions, v1alpha1.ConditionReady)
	switch reason := reasonOf(conditions, v1alpha1.ConditionReady); {
	case status.IsTrue(conditions, v1alpha1.ConditionStalled):
		return new(problemIn(status.Get(conditions, v1alpha1.ConditionStalled), true))
	case ready == nil:
		return &Problem{Reason: v1alpha1.ReasonProgressing, Message: "gitmirror has not seen it yet"}
	case reason == v1alpha1.ReasonSucceeded, reason == v1alpha1.ReasonWatching,
		reason == v1alpha1.ReasonInReview, reason == v1alpha1.ReasonEditRefused:
		return nil
	case reason == v1alpha1.ReasonTargetSuspended:
		return new(problemIn(ready, t.Status.WaitingCount > 0))
	}
	return new(problemIn(ready, ready.Status == metav1.ConditionTrue))
}

// refusalIn returns the problem for the refused edits of a GitTarget, or nil if none of them needs a user.
func refusalIn(t *v1alpha1.GitTarget) *Problem {
	st, refusals := &t.Status, editstate.In(t).Refusals()
	first := slices.IndexFunc(refusals, editstate.Refusal.NeedsUser)
	if first < 0 && int(st.RefusedCount) <= len(refusals) {
		return nil
	}
	said := cmp.Or(status.Get(st.Conditions, v1alpha1.ConditionEditsAccepted), status.Get(st.Conditions, v1alpha1.ConditionReady), &metav1.Condition{})
	problem := Problem{Reason: v1alpha1.ReasonEditRefused, Message: said.Message, NeedsUser: true}
	if first > 0 { // the condition is about the newest edit
		problem.Message = st.Refused[first].Object + ": " + st.Refused[first].Reason
	}
	return &problem
}

// addProblemOfPolicy adds what a HoldPolicy reports about an app that it still holds. Example: the app has been pinned to a tag.
func (a *App) addProblemOfPolicy(policies []v1alpha1.HoldPolicy, applier v1alpha1.ApplierReference) {
	policy, entry := status.ReportedByPolicy(policies, applier)
	switch {
	case entry.State != v1alpha1.PolicyApplierHeld:
	case entry.Reason == v1alpha1.ReasonProgressing:
	case entry.Reason == v1alpha1.ReasonNothingToMirror:
	case entry.Reason == v1alpha1.ReasonNotOwned: // a user has written the objects of the app, and they work without the policy
	case entry.Reason == v1alpha1.ReasonNotConfigured && len(a.Problems) > 0: // the policy repeats what those objects say
	default:
		message := "HoldPolicy " + policy + " says: " + entry.Message
		a.Problems = append(a.Problems, Problem{Policy: policy, Reason: entry.Reason, Message: message, NeedsUser: true})
	}
}

// addProblemsOfGates adds a protected kind that the cluster lacks. Applies go on, so the trigger does not report it.
func (a *App) addProblemsOfGates(gates []v1alpha1.GitOpsSource, t v1alpha1.Trigger) {
	for _, gate := range gates {
		ready := status.Get(gate.Status.Conditions, v1alpha1.ConditionReady)
		if gate.Gates(t) && ready != nil && ready.Reason == string(v1alpha1.ReasonUnknownKind) {
			message := "GitOpsSource " + gate.Name + " says: " + ready.Message
			a.Problems = append(a.Problems, Problem{Reason: v1alpha1.ReasonUnknownKind, Message: message, NeedsUser: true})
		}
	}
}
