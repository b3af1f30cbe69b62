package ledger

import (
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/holdfast-gitops/holdfast/internal/capture"
	"github.com/holdfast-gitops/holdfast/internal/keep"
)

// YieldedTo returns the unpushed edits that the injector has left out of a write, because the API server accepts the object only
// without them. Example: alice's request for memory waits for its push, and bob pushes a limit below it. Her commit on top of his would
// make each later apply fail. live is the object after the write, and may be nil.
//
// It returns no edit that goes to a pull request, because only a person's merge brings that to the branch.
func (l *Ledger) YieldedTo(c capture.Candidate, live *unstructured.Unstructured) (ids []ID) {
	if l.reviews || live == nil || c.Before() == nil {
		return nil
	}
	for _, r := range l.Of(c.Intent().Object) {
		endsShortStay := r.shortStay != nil && keep.WasRejected(*r.shortStay, live)
		wasRejected := endsShortStay || keep.FieldsHaveYielded(c.Before(), live)
		if r.Unpushed() && wasRejected && r.isResetBy(c) {
			ids = append(ids, r.ID)
		}
	}
	return ids
}

// isResetBy reports whether a change takes its edited value from a field of the edit.
func (r *Record) isResetBy(c capture.Candidate) bool {
	for _, field := range r.fieldsChangedBy(c) {
		if !r.isLiveAfter(c, field) {
			return true
		}
	}
	return false
}
