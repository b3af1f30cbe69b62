package flux

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/internal/gate"
	"github.com/holdfast-gitops/holdfast/internal/ownership"
	"github.com/holdfast-gitops/holdfast/internal/status"
	"github.com/holdfast-gitops/holdfast/sidecar/hold"
)

// A run may skip an object, which the API calls sparing. gitmirror/apply/run/skip.go lists the causes.
// The holder records the objects, marks them, resumes the Kustomization, and
// removes the marks before it records the result. gitmirror has judged only one commit, so the source stays still, as for a gated run.
// docs/adr/0016-sparing.md has the reasons.

// skipping returns the record for the edited objects. Flux neither applies nor prunes those that it has never applied.
func (s State) skipping(edited []v1alpha1.ObjectReference) *v1alpha1.Sparing {
	applied := ownership.Inventory(s.Seen.Kustomization)
	for _, op := range s.Trigger.Status.History { // kustomize-controller 1.7 drops a skipped object from its inventory
		applied = append(applied, hold.SparedBy(op)...)
	}
	var objects []v1alpha1.InventoryObject
	recorded := map[v1alpha1.ObjectReference]bool{}
	for _, o := range applied {
		if slices.Contains(edited, o.ObjectReference) && !recorded[o.ObjectReference] {
			objects = append(objects, o)
			recorded[o.ObjectReference] = true
		}
	}
	return &v1alpha1.Sparing{Objects: objects, Marks: v1alpha1.MarksPending}
}

// protectsEdits reports whether the run for ask leaves something out that a newer commit may change.
func (s State) protectsEdits(ask *hold.Ask) bool {
	return len(ask.Spare) > 0 || len(ask.Keep) > 0 || s.skipsChanged(ask)
}

// sparesHotFixes reports whether the run for ask must leave alone what users have changed. If it cannot skip such an object, it
// waits until the Kustomization's interval is over. Flux alone would reset the object then.
func (s State) sparesHotFixes(ask *hold.Ask) bool {
	answer := s.Trigger.Status.LastHandledRequest
	hasWaitedEnough := answer != nil && answer.NotSpared && s.Since(s.intervalBegan(s.Applier.RanAt)) >= s.Applier.DriftAfter
	return ask.SpareChanged && !hasWaitedEnough && s.Seen.Controller.Marks && s.Due() != v1alpha1.ApplySpecChanged
}

// skipsChanged reports whether the run for ask can skip what users have changed, and must do so.
func (s State) skipsChanged(ask *hold.Ask) bool { return s.sparesHotFixes(ask) && s.cannotSkip() == "" }

// SkipCandidates returns the objects that a run skips if users have changed them. It returns nil unless the next decision records
// such a run.
func SkipCandidates(seen Seen) []v1alpha1.InventoryObject {
	if seen.Trigger == nil || seen.GitRepository == nil {
		return nil
	}
	s := Observe(seen)
	ask, _ := s.NextAsk()
	if s.InFlight() || ask == nil || !s.sparesHotFixes(ask) {
		return nil
	}
	if r := s.decide().Report; r == nil || !r.Operation.InFlight() {
		return nil
	}
	// A mark would give an input a new version, and so cause another run.
	except := slices.Concat(ask.Objects, ask.Spare, Inputs(seen.Kustomization))
	for _, o := range ask.HandOver {
		if hold.NeedsRun(o) {
			except = append(except, o.ObjectReference)
		}
		if release := o.HelmRelease; release != nil && o.Upgrade {
			except = append(except, v1alpha1.ObjectReference{Group: "helm.toolkit.fluxcd.io", Kind: "HelmRelease", Namespace: release.Namespace, Name: release.Name})
		}
	}
	return slices.DeleteFunc(ownership.Inventory(seen.Kustomization), func(o v1alpha1.InventoryObject) bool {
		return slices.Contains(except, o.ObjectReference)
	})
}

// If the holder cannot read which objects users have changed, it retries at this interval and for this long.
const (
	retryChangedEvery = time.Second
	retryChangedFor   = 10 * time.Second
)

// retryChangedOrRecord waits for another read of the objects that users have changed. The wait delays the other Kustomizations
// of the source. So after retryChangedFor it records op, which skips only the objects that were read, and warns.
func (s State) retryChangedOrRecord(ask *hold.Ask, op v1alpha1.Operation) hold.Action {
	if s.Seen.ChangedErrFor < retryChangedFor {
		report := s.Report()
		report.Progress = "the holder cannot read which objects users have changed, and tries again"
		return hold.Action{Reason: v1alpha1.ReasonProgressing, Report: report, Recheck: retryChangedEvery}
	}
	act := s.record(ask, op)
	act.WarnFirst(hold.Warn(v1alpha1.ReasonNotSpared, "%s: the holder cannot read all objects, so the apply of commit %s may reset live changes that Git lacks: %v",
		s.Applier.Name, op.Commit, s.Seen.ChangedErr))
	return act
}

// cannotSkip returns why no run can skip objects now, or "".
func (s State) cannotSkip() string {
	switch {
	case !s.Seen.Controller.Marks:
		return "this holder cannot write the objects as Flux does"
	case s.Due() == v1alpha1.ApplySpecChanged:
		return "the spec or an input of " + s.Applier.Name + " has changed, which may change these objects too"
	}
	return s.cannotPin()
}

// cannotPin returns why a run may apply another commit than its own, or "".
func (s State) cannotPin() string {
	if manager := ownership.Applier(s.Seen.GitRepository); manager != "" && !s.isStill() {
		return "the source cannot be kept at one commit, because field manager " + manager + " applies spec.suspend of the GitRepository; remove the field there"
	}
	return ""
}

// notSkipped returns the message of a request whose objects cannot be skipped.
func notSkipped(commit, why string) string {
	return status.Message("commit %s waits, because Flux would undo edits that the branch lacks: %s", commit, why)
}

// refuseSkipping answers a request whose objects cannot be skipped.
func (s State) refuseSkipping(ask *hold.Ask, commit, why string) hold.Action {
	return s.AnswerWith(ask, v1alpha1.HandledRequest{Outcome: v1alpha1.OutcomeRequestFailed, NotSpared: true, Message: notSkipped(commit, why)})
}

// hasMarks reports whether op skips objects, and their marks are in that state.
func hasMarks(op v1alpha1.Operation, state v1alpha1.MarkState) bool {
	return op.Sparing != nil && op.Sparing.Marks == state
}

// mustUnmark reports whether an object may still have a mark of op.
func mustUnmark(op v1alpha1.Operation) bool {
	return op.Sparing != nil && op.Sparing.Marks != v1alpha1.MarksRemoved
}

// changeMarks sets or removes the marks of op, and records the state that follows.
func (s State) changeMarks(op v1alpha1.Operation, verb hold.Verb, next v1alpha1.MarkState) hold.Action {
	op.Sparing = &v1alpha1.Sparing{Objects: op.Sparing.Objects, Marks: next}
	return hold.Action{Verb: verb, Reason: v1alpha1.ReasonApplying, Report: s.ReportOn(&op), Again: true}
}

// markFailed gives up the operation in flight, because a mark cannot be set.
func (s State) markFailed(why string) hold.Action {
	op := *s.Trigger.Status.Operation
	op.Abandoned, op.Message = v1alpha1.ReasonNotSpared, notSkipped(op.Commit, why)
	return s.suspendAgain(op)
}

// unmarkFailed says why the operation in flight does not end.
func (s State) unmarkFailed(why string) hold.Action {
	op := *s.Trigger.Status.Operation
	if !neverAllowed(op) { // else the answer needs its message
		op.Message = "Flux skips an object until the holder can remove the label kustomize.toolkit.fluxcd.io/reconcile from it: " + why
	}
	return s.Await(op)
}

// skipped returns the end of the message with the operation's result. It is empty if op skips nothing.
func (s State) skipped(op v1alpha1.Operation) string {
	if op.Sparing == nil || len(op.Sparing.Objects) == 0 {
		return ""
	}
	var names []string
	for _, o := range op.Sparing.Objects {
		names = append(names, gate.Name(o.ObjectReference))
	}
	return "; skipped, so that live changes stay as they are: " + strings.Join(names, ", ")
}

// leftMarks returns the end of the message of a hand-back that is given up. It is empty if no object can have a mark.
func (s State) leftMarks() string {
	if !s.InFlight() || !mustUnmark(*s.Trigger.Status.Operation) {
		return ""
	}
	return fmt.Sprintf(". If an object has the label %s or %s, remove that and %s",
		v1alpha1.SparedLabel, v1alpha1.SparedCustomLabel, v1alpha1.FluxReconcileLabel)
}
