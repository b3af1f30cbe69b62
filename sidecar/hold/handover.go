package hold

import (
	"slices"
	"time"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
)

// An operation with edited objects has two more steps: record, gate, Give, run, Sweep, verdict. Each is recorded after its effect,
// and is safe to repeat. docs/adr/0019-hand-over.md has the reasons.

// stepWithin is how long a step is tried again. The commit may be the cure for its failure, so the operation then goes on.
const stepWithin = 15 * time.Second

// NeedsRun reports whether a run must deal with the object. If it was only restarted, none must.
func NeedsRun(o v1alpha1.HandedObject) bool { return o.Delete || len(o.Fields) > 0 }

// leavesOut reports whether op is a sync of other objects than o.
func leavesOut(op v1alpha1.Operation, o v1alpha1.HandedObject) bool {
	return len(op.Objects) > 0 && NeedsRun(o) && !slices.Contains(op.Objects, o.ObjectReference)
}

// HandedBy returns the objects of the hand-over that the run of op includes.
func HandedBy(op v1alpha1.Operation) []v1alpha1.HandedObject {
	if op.HandOver == nil {
		return nil
	}
	return slices.DeleteFunc(slices.Clone(op.HandOver.Objects), func(o v1alpha1.HandedObject) bool { return leavesOut(op, o) })
}

// HasGiven reports whether op is between the two steps.
func HasGiven(op v1alpha1.Operation) bool {
	return op.HandOver != nil && op.HandOver.State == v1alpha1.HandOverGiven
}

// MustGive reports whether Give is still to come before the run of op.
func (s State) MustGive(op v1alpha1.Operation) bool {
	return s.Applier.HandsOver && op.HandOver != nil && op.HandOver.State == v1alpha1.HandOverPending
}

// MustSweep reports whether Sweep is still to come for op, whose run has applied its objects.
func (s State) MustSweep(op v1alpha1.Operation) bool {
	return s.Applier.HandsOver && HasGiven(op) && len(HandedBy(op)) == len(op.HandOver.Objects)
}

// Give returns the step before the run.
func (s State) Give(op v1alpha1.Operation) Action { return s.step(op, Give, v1alpha1.HandOverGiven) }

// Sweep returns the step after the run.
func (s State) Sweep(op v1alpha1.Operation) Action { return s.step(op, Sweep, v1alpha1.HandOverDone) }

func (s State) step(op v1alpha1.Operation, verb Verb, next v1alpha1.HandOverState) Action {
	op.HandOver = op.HandOver.DeepCopy()
	op.HandOver.State = next
	return Action{Verb: verb, Reason: v1alpha1.ReasonApplying, Report: s.ReportOn(&op), Again: true}
}

// StepFailed returns what follows if Give or Sweep has failed. In the end the operation drops its hand-over, so that gitmirror names
// the objects again.
func (s State) StepFailed(verb Verb, why string) Action {
	op := *s.Trigger.Status.Operation
	began := op.RequestedAt
	if verb == Sweep && began.Before(&s.Applier.RanAt) {
		began = s.Applier.RanAt
	}
	if s.Since(began) < stepWithin {
		return Action{}
	}
	op.HandOver = nil
	act := s.ReportProgress(op)
	act.Event = Warn(v1alpha1.ReasonFieldLeft, "%s: edits that were reverted or undone may stay until the next apply: %s", s.Applier.Name, why)
	return act
}
