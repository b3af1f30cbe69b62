package gitops

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/api/equality"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/internal/status"
)

const (
	maxHistory = 20

	// maxInventoryBytes leaves room for the rest of the source in etcd, which stores 1.5 MiB.
	maxInventoryBytes = 1 << 20
)

// Result is how a run has ended.
type Result struct {
	Skipped  bool                       `json:"skipped,omitempty"` // then there is only a message
	Reason   v1alpha1.Reason            `json:"reason,omitempty"`  // of the condition Ready
	Message  string                     `json:"message"`
	Plan     *v1alpha1.Plan             `json:"plan,omitempty"` // absent if the run made none
	LeftOver []v1alpha1.ObjectReference `json:"leftOver,omitempty"`
}

// Failed reports whether the run was blocked, or has failed.
func (r Result) Failed() bool {
	return !r.Skipped && r.Reason != v1alpha1.ReasonSucceeded && r.Reason != v1alpha1.ReasonNotAutomated
}

// endsApproval reports whether the run has shown that the tip needs no approval: it is applied, or the policy allows it.
func (r Result) endsApproval() bool {
	return r.Reason == v1alpha1.ReasonSucceeded || r.Plan != nil && r.Plan.Verdict == v1alpha1.PlanAllowed
}

// record is the status that a run is going to write.
type record struct{ v1alpha1.GitOpsSourceStatus }

// recordOf returns the status of a source for a run that has the lock. An earlier run that is still in progress was killed.
func recordOf(s *v1alpha1.GitOpsSource) *record {
	r := &record{*s.Status.DeepCopy()}
	if r.ObservedGeneration = s.Generation; len(r.History) > 0 && r.History[0].Outcome == v1alpha1.ReasonProgressing {
		r.History[0].Outcome = v1alpha1.ReasonInterrupted
	}
	return r
}

// unfinished reports whether the newest run in the history has applied this commit only in part.
func (r *record) unfinished(commit string) bool {
	return len(r.History) > 0 && r.History[0].Commit == commit && r.History[0].Outcome != v1alpha1.ReasonSucceeded
}

// begin records a run that is about to change objects. Further tries of one commit share the entry of the first.
func (r *record) begin(plan *v1alpha1.Plan, now time.Time) {
	if !r.unfinished(plan.Commit) {
		r.History = slices.Insert(r.History[:min(len(r.History), maxHistory-1)], 0,
			v1alpha1.SyncRun{PlanRecord: plan.PlanRecord, Commit: plan.Commit, StartedAt: status.Moment(now)})
	}
	r.History[0].Outcome, r.History[0].Message, r.Plan = v1alpha1.ReasonProgressing, "", plan
	status.Set(&r.Conditions, v1alpha1.ConditionReady, metav1.ConditionUnknown, v1alpha1.ReasonProgressing, r.ObservedGeneration, now, "applying commit %s", plan.Commit)
}

// end records the result of a run. wait gives the back-off after a number of failures.
func (r *record) end(result Result, now time.Time, wait func(failures int32) time.Duration) {
	plan, ready := result.Plan, metav1.ConditionFalse
	if result.Reason == v1alpha1.ReasonSucceeded {
		ready = metav1.ConditionTrue
	}
	status.Set(&r.Conditions, v1alpha1.ConditionReady, ready, result.Reason, r.ObservedGeneration, now, "%s", result.Message)
	if result.Failed() {
		r.Failures++
		r.RetryAt = new(status.Moment(now.Add(wait(r.Failures))))
	} else {
		r.Failures, r.RetryAt = 0, nil
	}
	if plan == nil {
		if ready == metav1.ConditionTrue && r.Plan != nil && (r.Plan.Commit != r.AppliedCommit || r.Plan.Verdict == v1alpha1.PlanBlocked) {
			r.Plan = nil // the branch has gone back to the applied commit
		}
		return
	}
	if !samePlan(r.Plan, plan) { // else a run that changes nothing would write
		r.Plan = plan
	}
	r.LeftOver = result.LeftOver[:min(len(result.LeftOver), v1alpha1.MaxObjects)]
	if ready == metav1.ConditionTrue {
		r.AppliedCommit, r.AppliedGeneration = plan.Commit, r.ObservedGeneration
	}
	if r.unfinished(plan.Commit) && result.Reason != v1alpha1.ReasonApplyBlocked && result.Reason != v1alpha1.ReasonNotAutomated {
		if r.History[0].Outcome, r.History[0].Message = result.Reason, ""; result.Failed() {
			r.History[0].Message = status.Message("%s", result.Message)
		}
	}
}

func samePlan(a, b *v1alpha1.Plan) bool {
	if a == nil {
		return false
	}
	later := *a
	later.At = b.At
	return equality.Semantic.DeepEqual(&later, b)
}

// inventoryOf returns the entries for these objects, sorted. It fails if the status cannot take them.
func inventoryOf(refs []v1alpha1.ObjectReference) ([]string, error) {
	entries, size := map[string]bool{}, 0
	for _, ref := range refs {
		entry := strings.Join([]string{ref.Group, ref.Kind, ref.Namespace, ref.Name}, "/")
		entries[entry], size = true, size+len(entry)+len(`"",`)
	}
	if size > maxInventoryBytes {
		return nil, fmt.Errorf("the names of its %d objects have more than %d KiB; split the folder into several sources", len(entries), maxInventoryBytes>>10)
	}
	return slices.Sorted(maps.Keys(entries)), nil
}

// objectsIn returns the objects of an inventory.
func objectsIn(inventory []string) (refs []v1alpha1.ObjectReference) {
	for _, entry := range inventory {
		if p := strings.SplitN(entry, "/", 4); len(p) == 4 {
			refs = append(refs, v1alpha1.ObjectReference{Group: p[0], Kind: p[1], Namespace: p[2], Name: p[3]})
		}
	}
	return refs
}
