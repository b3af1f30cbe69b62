package undo

import (
	"fmt"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/internal/object"
	"github.com/holdfast-gitops/holdfast/internal/render"
)

// shownName leaves out the hash of a generated Secret. gitmirror computes that from masked values, so no live Secret has it.
func shownName(o v1alpha1.ObjectReference) object.Identity {
	id := object.Referred(o)
	id.Name = render.PublicName(id)
	return id
}

// Warnings returns what the user must know before the undo is confirmed. A password is often changed because it has leaked.
func (all Objects) Warnings() (warnings []string) {
	for _, o := range all {
		if id := shownName(o.Object); render.IsSecret(id) {
			warnings = append(warnings, fmt.Sprintf(
				"this restores the old values of %s. If the old password has leaked or was revoked, set a new one instead.", id))
		}
	}
	return warnings
}
