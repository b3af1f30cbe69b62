package capture

import (
	"slices"

	"github.com/holdfast-gitops/holdfast/gitmirror/audit/fact"
	"github.com/holdfast-gitops/holdfast/internal/object/writers"
)

// Spoke describes a cluster to which appliers of another cluster may apply. They sign in with a kubeconfig, so their user need not
// be a service account. A nil Spoke changes no fact.
type Spoke struct {
	Users    []string // that are known to be appliers
	Applying bool     // an operation of the target's trigger is running
}

// Doubt gives a fact from admission the user agent of an applier, if its deletion may be a prune or a forced replace. Call it
// when the watch reports the change. f may be nil.
func (s *Spoke) Doubt(c Candidate, f *fact.Fact) *fact.Fact {
	if s == nil || f == nil || !c.Gone() || !slices.Contains(s.Users, f.Username) && (!s.Applying || mayApply(f)) {
		return f
	}
	doubted := *f
	doubted.UserAgent = writers.KustomizeController + "/"
	return &doubted
}

// Mark lets the user agent of a request decide whether an applier made it, whatever its user is. A deletion from admission has no
// user agent of its own, so only a listed user is an applier for sure. f may be nil.
func (s *Spoke) Mark(f *fact.Fact, deletion bool) *fact.Fact {
	if s == nil || f == nil {
		return f
	}
	marked := *f
	marked.Afar = !deletion || !f.Admitted || slices.Contains(s.Users, f.Username)
	return &marked
}
