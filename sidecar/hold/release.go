package hold

import (
	"fmt"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
)

// recheckHandedBack is how often the holder looks whether a lasting hand-back has ended.
const recheckHandedBack = 10 * time.Second

// Leaving reports whether the trigger has no reason to hold any more: it is being deleted, or no GitTarget names it.
func (s State) Leaving() bool { return !s.Trigger.DeletionTimestamp.IsZero() || s.unreferenced() }

func (s State) unreferenced() bool { return s.Binding.Reason == v1alpha1.ReasonNotReferenced }

// LeavingSince returns since when the trigger is leaving. It is nil if the trigger is not leaving, or if that is not
// recorded yet.
func (s State) LeavingSince() *metav1.Time {
	switch at := s.Trigger.DeletionTimestamp; {
	case at != nil:
		return at
	case !s.Leaving():
		return nil
	}
	return s.Trigger.Status.ReleasingSince
}

// Overdue reports whether the hand-back has taken longer than it may.
func (s State) Overdue() bool {
	at := s.Trigger.Status.ReleasingSince
	return s.Leaving() && at != nil && s.Since(*at) >= s.HandBackWithin
}

// HandBack hands back what the trigger holds, and then lets the trigger go.
func (s State) HandBack() Action {
	r := s.Report()
	if s.unreferenced() {
		r.reject(s.Pending(), s.Binding.Message)
	} else {
		r.reject(s.Pending(), "this trigger is being deleted")
	}
	switch {
	case s.awaitsKeeper():
		r.Progress = "waiting until no object has the label " + v1alpha1.KeptLabel
		return Action{Reason: v1alpha1.ReasonReleasing, Report: r, Recheck: recheckRefused}
	case s.Marked():
		if heir := s.heir(); heir != nil {
			return s.handOver(heir, r)
		}
		if wait := s.LastEdits().Wait; wait != nil {
			return *wait
		}
		return s.release(r)
	case s.awaitsHeir() && s.Adopted() && !s.Overdue():
		return Action{Reason: v1alpha1.ReasonReleasing, Report: r}
	case s.Adopted():
		return Action{Verb: RemoveFinalizer, Reason: v1alpha1.ReasonReleased}
	case s.Binding.HandedBack: // the holder does not watch ConfigMaps
		return Action{Reason: v1alpha1.ReasonNotReferenced, Report: r, Recheck: recheckHandedBack}
	case s.unreferenced():
		return Action{Reason: v1alpha1.ReasonNotReferenced, Report: r}
	}
	return Action{}
}

// release hands the applier back. It resumes only what a holder has suspended.
func (s State) release(r *Report) Action {
	act := Action{Verb: Release, Guarded: true, Reason: v1alpha1.ReasonReleasing, Report: r, Again: true}
	left := "it applies on its own again"
	switch {
	case s.Applier.Manager != "":
		act.Verb, left = GiveUp, fmt.Sprintf("field manager %s decides whether it runs", s.Applier.Manager)
	case !s.Applier.Owned:
		act.Verb = GiveUp
		if s.Applier.Suspend {
			left = fmt.Sprintf("another client left it %[1]s, so it stays %[1]s", s.Applier.Halted)
		}
	}
	act.Event = &Event{Reason: v1alpha1.ReasonReleased, Message: fmt.Sprintf("%s is handed back: %s", s.Applier.Name, left)}
	risk := s.Applier.Paused
	if c := s.Trigger.Status.Clearance; c != nil && c.ID == handBackID && c.Obstacle != "" {
		risk = c.Obstacle
	}
	if act.Verb == Release && risk != "" {
		act.Event.Warning = true
		act.Event.Message += ". It may undo edits: " + risk
	}
	return act
}

// Denied returns what to do if the API server did not accept the effect of an action. why is its answer, and forbidden reports
// whether a permission is missing.
func (s State) Denied(why string, forbidden bool) Action {
	r := s.Report()
	switch {
	case !forbidden && s.Leaving() && !s.InFlight() && s.Trigger.Status.ReleasingSince == nil: // this status starts the time limit
		r.Progress = fmt.Sprintf("%s is being handed back, which fails and is tried again: %s", s.Applier.Name, why)
		return Action{Reason: v1alpha1.ReasonReleasing, Report: r}
	case !forbidden:
		return Action{}
	}
	r.Forbidden = fmt.Sprintf("the holder lacks a permission: %s; grant it what the ClusterRole holdfast-holder has", why)
	if req := s.Pending(); req != nil && !s.InFlight() {
		r.Answer = &v1alpha1.HandledRequest{ID: req.ID, Outcome: v1alpha1.OutcomeRequestFailed, Message: r.Forbidden}
	}
	return Action{Reason: v1alpha1.ReasonForbidden, Report: r}
}

// ReleaseFailed lets the trigger go, although its applier could not be handed back. remedy tells a user how to do that.
func (s State) ReleaseFailed(why, remedy string) Action {
	event := Warn(v1alpha1.ReasonReleaseFailed, "%s could not be handed back in %s and is left as it is (%.400s); %s",
		s.Applier.Name, s.HandBackWithin, why, remedy)
	return Action{Verb: RemoveFinalizer, Reason: v1alpha1.ReasonReleaseFailed, Event: event}
}
