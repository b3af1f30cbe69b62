package hold

import (
	"fmt"
	"strings"
	"time"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/internal/status"
)

// EndPause removes spec.suspend and spec.pause of the trigger.
const EndPause Verb = "EndPause"

// Pauses are the causes of Trigger.Suspend. A trigger and its applier can both be paused, and each pause has its own end.
type Pauses struct {
	OfTrigger bool            // spec.suspend
	Details   *v1alpha1.Pause // spec.pause; may be nil

	ApplierBy     string // the user who has paused the applier; empty if it is not paused
	ResumeApplier string // the command that ends that pause

	OtherWays string // to end the pause, such as "turn automated sync on"; optional
}

// PauseByApplier notes that a user has paused the applier itself. resume is the command that ends this pause.
func (t *Trigger) PauseByApplier(user, resume string) {
	t.Suspend = true
	t.Pauses.ApplierBy = user
	t.Pauses.ResumeApplier = resume
}

// endPause returns the action that ends a pause whose time is over, and false if there is none. It also removes the details
// of a pause that a user has ended with kubectl. The next pause would otherwise get their name and their end.
func (s State) endPause() (Action, bool) {
	pauses := s.Trigger.Pauses
	act := Action{Verb: EndPause, Reason: v1alpha1.ReasonPauseEnded, Again: true}
	switch {
	case pauses.Details == nil:
		return Action{}, false
	case !pauses.OfTrigger:
		return act, true
	case pauses.Details.Until == nil, s.Now.Before(pauses.Details.Until.Time):
		return Action{}, false
	}
	act.Event = &Event{Reason: v1alpha1.ReasonPauseEnded, Message: fmt.Sprintf("the pause of %s is over: it was %s", s.Applier.Name, describePause(pauses.Details))}
	return act, true
}

// awaitResume waits for the end of all pauses. gitmirror asks again afterwards, and a user's annotation stays.
func (s State) awaitResume() Action {
	act := Action{Reason: v1alpha1.ReasonTriggerSuspended, Report: s.Report()}
	act.Report.reject(s.Pending(), s.Trigger.pauseMessage())
	if details := s.Trigger.Pauses.Details; details != nil && details.Until != nil {
		act.Recheck = details.Until.Sub(s.Now)
	}
	return act
}

// describePause says who has set spec.suspend of a trigger, until when, and why. details may be nil.
func describePause(details *v1alpha1.Pause) string {
	if details == nil {
		details = &v1alpha1.Pause{}
	}
	text := "paused by spec.suspend of the trigger"
	if details.By != "" {
		text = "paused by " + details.By
	}
	if details.Until != nil {
		text += " until " + details.Until.UTC().Format(time.RFC3339)
	}
	if details.Reason != "" {
		text += fmt.Sprintf(", with the reason %q", status.Redact(details.Reason))
	}
	return text
}

// pauseTexts describes all pauses, and returns the commands that end them. Both are empty if nothing is paused.
// resumeTrigger is the command that ends the pause of the trigger itself.
func (t Trigger) pauseTexts(resumeTrigger string) (description, command string) {
	var descriptions, commands []string
	if t.Pauses.OfTrigger {
		descriptions = append(descriptions, describePause(t.Pauses.Details))
		commands = append(commands, resumeTrigger)
	}
	if t.Pauses.ApplierBy != "" {
		descriptions = append(descriptions, "paused by "+t.Pauses.ApplierBy)
		commands = append(commands, t.Pauses.ResumeApplier)
	}
	return strings.Join(descriptions, ", and "), strings.Join(commands, " && ")
}

// pauseMessage returns what the status says about a pause, or "" if nothing is paused.
func (t Trigger) pauseMessage() string {
	description, command := t.pauseTexts("holdfast resume " + t.Namespace + "/" + t.Name)
	if description == "" {
		return ""
	}
	return fmt.Sprintf("deploys are %s. %s %s", description, t.Pauses.beforeCommand(), command)
}

// beforeCommand returns the words that introduce the command that ends the pauses.
func (p Pauses) beforeCommand() string {
	if p.OtherWays == "" {
		return "To go on, run:"
	}
	return "To go on, " + p.OtherWays + ", or run:"
}

// effectivePause returns status.pause. It is empty if the applier applies on its own, because a pause then stops nothing.
func (s State) effectivePause() string {
	if s.HeldByThis() && (s.Applier.Suspend || s.InFlight()) {
		return s.Trigger.pauseMessage()
	}
	return ""
}

// PauseChange is the beginning or the end of a pause. The empty value is neither.
type PauseChange string

// Values of PauseChange.
const (
	PauseBegins PauseChange = "Begins"
	PauseEnds   PauseChange = "Ends"
)

// pauseChange compares status.pause with the present pauses. A pause from before the hold is no change, and neither is a hand-back.
func (s State) pauseChange() PauseChange {
	wasPaused := s.Trigger.Status.Pause != ""
	switch {
	case !s.WasHeld(), !s.HeldByThis(), s.Leaving():
	case !wasPaused && s.effectivePause() != "":
		return PauseBegins
	case wasPaused && !s.Trigger.Suspend:
		return PauseEnds
	}
	return ""
}

// Note returns the value of NoteAnnotation, for a person who looks at the applier and has never heard of Holdfast. held
// says what that person sees, such as "automated sync off". pause is the command that pauses. It has a line of its own, because
// kubectl describe cuts each line at 140 characters.
func (s State) Note(held, pause string) string {
	withoutHoldfast := s.Trigger.kubectl("patch") + ` --type=merge -p '{"spec":{"suspend":false}}'`
	if description, command := s.Trigger.pauseTexts(withoutHoldfast); description != "" {
		return fmt.Sprintf("Deploys are %s.\n%s\n%s", description, s.Trigger.Pauses.beforeCommand(), command)
	}
	return fmt.Sprintf("Holdfast keeps %s, but still deploys pushes; to pause them, run:\n%s", held, pause)
}

// PauseCommand returns the kubectl command that pauses the trigger. It names a field manager, because Flux removes the fields
// of kubectl from a trigger that it applies. It removes the end of a pause that another user has begun meanwhile.
func (t Trigger) PauseCommand() string {
	return t.kubectl("patch") + ` --field-manager=oncall --type=merge -p '{"spec":{"suspend":true,"pause":null}}'`
}
