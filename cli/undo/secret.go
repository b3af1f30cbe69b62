package undo

import (
	"fmt"

	"github.com/holdfast-gitops/holdfast/internal/object"
)

func isSecret(id object.Identity) bool { return id.Group == "" && id.Kind == "Secret" }

// Warnings returns what the user must know before the undo is confirmed. A password is often changed because it has leaked.
func (all Objects) Warnings() (warnings []string) {
	for _, o := range all {
		if id := object.Referred(o.Object); isSecret(id) {
			warnings = append(warnings, fmt.Sprintf(
				"this restores the old values of %s. If the old password has leaked or was revoked, set a new one instead.", id))
		}
	}
	return warnings
}
