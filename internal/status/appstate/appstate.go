// Package appstate derives the state of an app from what its trigger, its GitTargets and its HoldPolicy report: whether the app is
// held, whether its edits are protected, what its next commit waits for, and what is wrong. holdfast status, holdfast doctor and the
// status page only print that, so they cannot disagree.
package appstate

import (
	"cmp"
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/internal/status"
)

// Seen has the objects that report on one app.
type Seen struct {
	Trigger  v1alpha1.Trigger // nil if the app has only a GitTarget
	Targets  []*v1alpha1.GitTarget
	Policies []v1alpha1.HoldPolicy   // may include those of other apps
	Gates    []v1alpha1.GitOpsSource // may include those of other apps
}

// App is the state of an app.
type App struct {
	State    State
	Applied  string // the commit that was applied last; "" if none is known
	Pause    Pause
	Wait     Wait
	Problems []Problem // those of the trigger come first

	Detail     string // a few words that qualify a held state, such as "sync window"; may be empty
	WaitsFor   string // a sentence about the pause or the wait; "" if there is neither
	Protection Protection
}

// State says in one word whether an app is held. The values are part of the status page's JSON.
type State string

// Values of State.
const (
	Held       State = "Held"       // the applier applies nothing on its own
	Applying   State = "Applying"   // the applier is resumed for a recorded operation
	Suspending State = "Suspending" // the controller has not handled the hold yet
	Releasing  State = "Releasing"  // the holder is handing the applier back
	NotHeld    State = "NotHeld"    // the applier may apply on its own
	Unknown    State = "Unknown"    // no holder has reported the state, or the holder that did is gone
)

// IsHeld reports whether only the holder starts the applies of the app.
func (s State) IsHeld() bool { return s == Held || s == Applying }

// Pause says whether a user has stopped the deploys of an app.
type Pause int

// Values of Pause.
const (
	NotPaused Pause = iota
	Paused

	// ManualSync means that an Application has had no automated sync since its hold began. The holder treats that as a pause. For
	// the team it is the normal state of the app.
	ManualSync
)

// Wait says why a held app does not get the newest commit now, apart from a pause or a problem.
type Wait int

// Values of Wait.
const (
	NoWait  Wait = iota
	Behind       // the branch has a newer commit, and gitmirror will ask for it
	Blocked      // a sync window or a suspended source keeps each commit away; the message of the condition Held says which
)

// Of returns the state of an app. It changes nothing in seen.
func Of(seen Seen) App {
	app := App{State: NotHeld}
	if t := seen.Trigger; t != nil {
		app.State = stateOf(t.Reported().Conditions)
		app.Pause = pauseOf(t)
		app.Problems = problemsOfTrigger(t.Reported(), app.State)
		app.Wait = app.waitOf(t.Reported())
		app.Applied = cmp.Or(t.Reported().AtRest, &v1alpha1.Rest{}).Commit
		app.Detail, app.WaitsFor = app.detail(t.Reported()), app.waitsFor(t.Reported())
	}
	for _, target := range seen.Targets {
		app.addProblemsOf(target)
	}
	if seen.Trigger != nil {
		app.addProblemOfPolicy(seen.Policies, seen.Trigger.Applier())
		app.addProblemsOfGates(seen.Gates, seen.Trigger)
	}
	app.Protection = protectionOf(seen, app.State)
	return app
}

func (a App) detail(st *v1alpha1.TriggerStatus) string {
	switch held := reasonOf(st.Conditions, v1alpha1.ConditionHeld); {
	case a.State == Applying:
		return "applying"
	case a.State != Held:
		return ""
	case held == v1alpha1.ReasonSourceSuspended:
		return "source suspended"
	case held == v1alpha1.ReasonBlockedByWindow:
		return "sync window"
	case a.Pause == ManualSync:
		return "manual sync"
	case a.Pause == Paused, held == v1alpha1.ReasonTriggerSuspended:
		return "suspended"
	}
	return ""
}

func (a App) waitsFor(st *v1alpha1.TriggerStatus) string {
	switch {
	case a.Pause == ManualSync:
		return "the Application has no automated sync, so a push waits until a user syncs it"
	case a.Pause == Paused:
		return st.Pause
	case a.Wait == Blocked:
		return status.Get(st.Conditions, v1alpha1.ConditionHeld).Message
	case a.Wait == Behind:
		return "the branch has a newer commit, which is not applied yet"
	}
	return ""
}

// NeedsUser reports whether the app has a problem that does not end by itself.
func (a App) NeedsUser() bool {
	return slices.ContainsFunc(a.Problems, func(p Problem) bool { return p.NeedsUser })
}

func stateOf(conditions []metav1.Condition) State {
	held := status.Get(conditions, v1alpha1.ConditionHeld)
	switch {
	case held == nil || held.Status == metav1.ConditionUnknown || status.HolderMissing(conditions) != nil:
		return Unknown
	case held.Status == metav1.ConditionTrue && held.Reason == string(v1alpha1.ReasonApplying):
		return Applying
	case held.Status == metav1.ConditionTrue:
		return Held
	case held.Reason == string(v1alpha1.ReasonSuspending):
		return Suspending
	case held.Reason == string(v1alpha1.ReasonReleasing):
		return Releasing
	}
	return NotHeld
}

func pauseOf(t v1alpha1.Trigger) Pause {
	if t.Reported().Pause == "" {
		return NotPaused
	}
	app, isArgoCD := t.(*v1alpha1.ArgoCDTrigger)
	if isArgoCD && !app.Spec.Suspend && app.Status.Hold != nil && app.Status.Hold.Automated == nil {
		return ManualSync
	}
	return Paused
}

// waitOf needs the state of the app, and the problems of its trigger. Such a problem says itself what becomes of a newer commit.
func (a App) waitOf(st *v1alpha1.TriggerStatus) Wait {
	switch held := reasonOf(st.Conditions, v1alpha1.ConditionHeld); {
	case a.State != Held, held == v1alpha1.ReasonTriggerSuspended:
		return NoWait
	case held == v1alpha1.ReasonBlockedByWindow, held == v1alpha1.ReasonSourceSuspended:
		return Blocked
	case len(a.Problems) == 0 && (st.BehindSince != nil || st.Prefetch != ""):
		return Behind
	}
	return NoWait
}

// reasonOf returns the reason of a condition, or "" if there is no such condition.
func reasonOf(conditions []metav1.Condition, t v1alpha1.ConditionType) v1alpha1.Reason {
	return v1alpha1.Reason(cmp.Or(status.Get(conditions, t), &metav1.Condition{}).Reason)
}
