package keep

import (
	"time"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
)

// RetryAfter is how long an applier waits before it repeats a write that gitmirror has delayed.
const RetryAfter = 3 * time.Second

// ChangesContent reports whether a write changes more than the managed fields, the status and the marks of programs.
func (w Write) ChangesContent() bool { return !sameContent(w.Stored, w.Written) }

// Undoes reports whether a write lacks a field that the injector would keep for one of some staying edits. Pass the write as the API
// server is about to store it. An edit does not count if the injector has ended it, because the API server rejects the object with it.
func (w Write) Undoes(o v1alpha1.ObjectReference, edits []v1alpha1.StayingEdit, key *Key) bool {
	rejected, _ := annotationsOf(w.Written)[v1alpha1.RejectedAnnotation].(string)
	record := v1alpha1.EditedObject{InventoryObject: v1alpha1.InventoryObject{ObjectReference: o}}
	for _, edit := range edits {
		if !hasMark(rejected, edit.ID) {
			record.Staying = append(record.Staying, edit)
		}
	}
	if len(record.Staying) == 0 {
		return false
	}
	written, kept := key.ValuesIn(o, w.Written), key.ValuesIn(o, w.Keep(record, key))
	for _, edit := range record.Staying {
		for _, field := range edit.Fields {
			if written.At(field) != LiveValue && kept.At(field) == LiveValue {
				return true
			}
		}
	}
	return false
}
