package argocd

import (
	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/sidecar/hold"
)

// Annotate corrects NoteAnnotation of the Application.
const Annotate hold.Verb = "Annotate"

// wantedNote returns the value that NoteAnnotation must have. Argo CD shows it in the summary of the Application.
func (s State) wantedNote() string { return s.Note("automated sync off", s.Trigger.PauseCommand()) }

// noteDiffers reports whether the Application's note is out of date, as when a pause has begun. A missing note comes back only
// with the next sync, because an ApplicationSet may remove it each time.
func (s State) noteDiffers() bool {
	note := s.Seen.Application.Annotations[v1alpha1.NoteAnnotation]
	return note != "" && note != s.wantedNote()
}
