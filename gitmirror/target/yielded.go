package target

import (
	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/gitmirror/ledger"
	"github.com/holdfast-gitops/holdfast/internal/keep"
	"github.com/holdfast-gitops/holdfast/internal/object"
	"github.com/holdfast-gitops/holdfast/internal/text"
)

// maxYieldedFields is how many fields the Event of a yielded edit names.
const maxYieldedFields = 3

// Yield names unpushed edits that the API server rejects beside an applied commit. The branch worker refuses them with the Reason.
type Yield struct {
	Edits  []ledger.ID
	Reason string
}

// noteYield asks the branch worker to refuse the edits that have yielded to a write.
func (s *State) noteYield(e Changed) {
	edits := s.Ledger.YieldedTo(e.Candidate, e.New)
	if len(edits) == 0 {
		return
	}
	s.out.Yield = &Yield{Edits: edits, Reason: "the API server accepts the object only without it"}
	if objection := keep.Objection(e.New); objection != "" {
		s.out.Yield.Reason += "; it objects to " + objection
	}
}

// tellYielded tells of an edit that the branch worker has refused after a Yield.
func (s *State) tellYielded(r ledger.Record) {
	s.missRefused(r)
	s.missed[0].made = r.Since // the push that has won must not end the entry
	fields := object.ChangedPaths(r.Intent.Changes).Names()
	s.tell(notice(r.Intent.Object, v1alpha1.ReasonEditOvertaken,
		"an apply has undone an edit of %s (%s) by %s, because %s. Git does not get the edit; if you still need it, make one that fits",
		r.Intent.Object, fieldName(text.ListFirst(fields, maxYieldedFields)), r.Author.Name, r.Refusal.Reason))
}
