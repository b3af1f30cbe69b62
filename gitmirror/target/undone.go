package target

import (
	"slices"
	"time"

	"github.com/holdfast-gitops/holdfast/gitmirror/capture"
)

// remember records a change before its author is known. An apply that undoes an edit is thus found at once.
func (s *State) remember(c capture.Candidate) {
	if s.spec.Triggered && s.edits.Saw(c, c.Seen) {
		s.out.News = true
	}
	s.tellMissed()
}

// fetchedWithin is how long after its apply a commit may still be missing from the store.
const fetchedWithin = 30 * time.Second

// Judgeable returns the commit that was applied age ago, or "" if it is newer than the last fetch. Then the tip is out of date too.
func Judgeable(git Git, applied, tip string, age time.Duration) string {
	if applied != "" && applied != tip && age < fetchedWithin && !git.Has(applied) {
		return ""
	}
	return applied
}

// Doubts returns the undone edits to look for in the commits of b.
func (s *State) Doubts(b capture.Branch) capture.Doubts { return s.edits.Doubts(b) }

// Judged says which commits have the edits that Doubts has returned.
type Judged struct{ Doubts capture.Doubts }

func (e Judged) fold(s *State) {
	s.out.Undone = s.edits.Judge(e.Doubts)
	s.tellMissed()
	var overridden []string
	for _, u := range s.out.Undone {
		if u.Fate == capture.Overridden {
			overridden = append(overridden, u.Object.String()+" ("+u.Field+")")
		}
	}
	s.out.News = !slices.Equal(overridden, s.overridden)
	s.overridden = overridden
}
