package target

import (
	"cmp"
	"time"

	"github.com/holdfast-gitops/holdfast/internal/object"
)

// Looked says what the shell has seen after news of the target.
type Looked struct{ World World }

func (e Looked) fold(s *State) {
	w := e.World
	s.tellRejection(w.Branch)
	s.tellRefusals(w.Branch)
	s.tellBots(w.Branch)
	s.tellJournal(w.Branch)
	s.beginComparison(w)
	s.confirm(w)
	s.checkApply(w)
}

// Report is the core's part of a mirror.State, which explains the fields.
type Report struct {
	Status
	RefusedObjects []object.Identity
	Overridden     []string

	Blind                      bool
	PushErr, FetchErr, PathErr string

	Tracing  []string
	ChartErr string
}

// Report returns the Report. It forgets the refusals from before the start that have ended.
func (s *State) Report(now time.Time, w World) Report {
	r := Report{Overridden: s.overridden}
	r.Blind = !w.watching() || w.Unreachable || s.stopping || s.spec.Compare && s.comparison.phase != compared
	r.PushErr, r.FetchErr = w.Branch.errors(now)
	if err := cmp.Or(w.Branch.FolderErr, s.folder.unfit, s.comparison.err); err != nil {
		r.PathErr = err.Error()
	}
	r.Tracing, r.ChartErr = s.traces.report()
	r.LeftOut = s.editors.LeftOut
	r.Withheld = s.withheldObjects(w, r.Blind)
	for _, edit := range s.standing(w, r.Blind) {
		r.Refused = append(r.Refused, edit.RefusedEdit)
		if edit.object != (object.Identity{}) {
			r.RefusedObjects = append(r.RefusedObjects, edit.object)
		}
	}
	return r
}
