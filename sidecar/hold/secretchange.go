package hold

import (
	"maps"
	"slices"
	"strings"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/internal/gate"
	"github.com/holdfast-gitops/holdfast/internal/object"
	"github.com/holdfast-gitops/holdfast/internal/object/writers"
)

// SecretChange is what people have changed in the values of a Secret. The holder reads no value, so it goes by the managed fields:
// a person who changes a value becomes its only manager. The removal of a key leaves no trace there.
type SecretChange struct {
	Secret v1alpha1.ObjectReference
	Keys   []string // sorted; empty if no person has changed a value

	writtenAt time.Time // the newest write of a person who has one of the Keys
	appliedAt time.Time // the newest apply that has changed the Secret
	isRefused bool      // gitmirror has refused an edit of the Secret that is still live
}

// SecretChangeIn returns the change that the managed fields of a Secret show.
func SecretChangeIn(secret v1alpha1.ObjectReference, entries []metav1.ManagedFieldsEntry) SecretChange {
	change, keys := SecretChange{Secret: secret, appliedAt: writers.AppliedAt(entries).Time}, map[string]bool{}
	for _, written := range writers.ChangesByPeople(entries) {
		for _, field := range []string{"data", "stringData"} { // a server-side apply owns the field that it has sent
			for member := range written.Fields.At(field) {
				keys[strings.TrimPrefix(member, "f:")] = true
				if written.Time != nil && written.Time.After(change.writtenAt) {
					change.writtenAt = written.Time.Time
				}
			}
		}
	}
	change.Keys = slices.Sorted(maps.Keys(keys))
	return change
}

// ResetKeys returns the keys that an apply has taken from people between c and a later look at the Secret. An apply that finds
// the values of Git in place can take their keys too, but the API server then notes no new time for it.
func (c SecretChange) ResetKeys(later SecretChange) (keys []string) {
	if !later.appliedAt.After(c.appliedAt) {
		return nil
	}
	for _, key := range c.Keys {
		if !slices.Contains(later.Keys, key) {
			keys = append(keys, key)
		}
	}
	return keys
}

// NoteRefusals notes whether the Secret is among the refused edits of a GitTarget. Call it before the apply, which ends a refusal.
func (c *SecretChange) NoteRefusals(refused []v1alpha1.RefusedEdit) {
	name := object.Referred(c.Secret).String()
	c.isRefused = c.isRefused || slices.ContainsFunc(refused, func(edit v1alpha1.RefusedEdit) bool { return edit.Object == name })
}

// KeysNotAmong returns those of the keys whose change gitmirror has not committed. An apply resets the others only after an undo, a
// revert or a later push. If the newest write has no commit, it returns all keys, because that write may have changed any of them.
// Otherwise a key without a commit counts only after a refusal, because kubectl replace --force also takes the keys that it leaves as they are.
func (c SecretChange) KeysNotAmong(committed []v1alpha1.CommittedEdit, keys []string) []string {
	committed = slices.DeleteFunc(slices.Clone(committed), func(edit v1alpha1.CommittedEdit) bool { return edit.Object != c.Secret })
	if !slices.ContainsFunc(committed, func(edit v1alpha1.CommittedEdit) bool { return !edit.At.Time.Before(c.writtenAt) }) {
		return keys
	}
	if !c.isRefused {
		return nil
	}
	return slices.DeleteFunc(slices.Clone(keys), func(key string) bool {
		field := v1alpha1.ChangedFields{Fields: []string{object.Through("data", key).String()}}
		return slices.ContainsFunc(committed, func(edit v1alpha1.CommittedEdit) bool { return object.MayOverlap(edit.ChangedFields(), field) })
	})
}

// WarnOfReset returns the Event for keys that an apply has reset.
func (c SecretChange) WarnOfReset(applier v1alpha1.ApplierReference, keys []string) *Event {
	return Warn(v1alpha1.ReasonSecretReset, "%s has reset %s to the values from Git, and so undone the change of these keys at %s: %.300s. "+
		"If that was a new password, the old one may be back; change the Secret in Git",
		applier, gate.Name(c.Secret), c.writtenAt.UTC().Format(time.RFC3339), strings.Join(keys, ", "))
}
