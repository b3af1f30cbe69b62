package binding

import "github.com/holdfast-gitops/holdfast/api/v1alpha1"

// Settings are the three fields of a trigger that say what a run does with edits. holdfast adopt turns all three on.
// The zero value has all three off, as a trigger has that is older than these fields.
type Settings struct {
	OnEdit       v1alpha1.OnEdit
	OnTakeBack   v1alpha1.OnTakeBack
	PendingEdits v1alpha1.PendingEdits
}

// SettingsOf returns the settings that the spec of a trigger asks for.
func SettingsOf(t v1alpha1.Trigger) Settings {
	spec := t.Common()
	return Settings{OnEdit: spec.OnEdit, OnTakeBack: spec.OnTakeBack, PendingEdits: spec.PendingEdits}
}

// EffectiveSettings returns the settings that gitmirror follows for a trigger. All are off if the holder reports that it cannot
// write edited objects, for example in another cluster for which it has no credential. There, a revert could not take back an edit
// that is not deployed.
func EffectiveSettings(t v1alpha1.Trigger) Settings {
	if source := t.Reported().Source; source != nil && !source.HandsOver {
		return Settings{}
	}
	return SettingsOf(t)
}

// RunsOnlyIfNeeded reports whether the commit of an edit starts a run only if the edit needs one to take effect.
func (s Settings) RunsOnlyIfNeeded() bool {
	return s.OnEdit == v1alpha1.OnEditRunIfNeeded
}

// RemovesOnTakeBack reports whether the holder removes the fields and objects that an edit has added, once the edit is taken back.
func (s Settings) RemovesOnTakeBack() bool {
	return s.OnTakeBack == v1alpha1.OnTakeBackRemove
}

// KeepsFields reports whether a run that lacks an edit keeps the edited fields, and still writes the rest of the object.
func (s Settings) KeepsFields() bool {
	return s.PendingEdits == v1alpha1.PendingEditsKeepFields
}

// TracksEdits reports whether any setting is on. gitmirror must then remember each edit until a run has dealt with it.
func (s Settings) TracksEdits() bool {
	return s.RunsOnlyIfNeeded() || s.RemovesOnTakeBack() || s.KeepsFields()
}

// LetsUndoRestore reports whether holdfast undo may write the old values itself. That is safe only with a setting that
// starts a run if the command fails to write them.
func (s Settings) LetsUndoRestore() bool {
	return s.RunsOnlyIfNeeded() || s.RemovesOnTakeBack()
}
