package branch

import (
	"slices"
	"time"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/gitmirror/ledger"
	core "github.com/holdfast-gitops/holdfast/gitmirror/target"
	"github.com/holdfast-gitops/holdfast/internal/writeback"
)

// Yielded says that the API server rejects some edits beside an applied commit, so that the branch must not get them.
type Yielded struct {
	Now time.Time
	core.Yield
}

func (e Yielded) at() time.Time { return e.Now }

// Yield refuses edits that are not settled, unless a push of them is under way and succeeds.
func (w *Worker) Yield(y core.Yield) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.post(Yielded{Now: w.now(), Yield: y})
}

// refuseYielded takes the edits that have yielded out of their writes. No effect may be under way, because it could push them.
// An edit that is parked or in a commit window follows as soon as it is in a write.
//
// A write in doubt loses its edit too, because Git may not answer for hours. If its push had arrived before the applied commit,
// the applier's own manifest would have had the edit.
func (s State) refuseYielded(now time.Time) State {
	if len(s.yielded) == 0 {
		return s
	}
	hasYielded := func(e windowEdit) bool { return s.yielded[e.ID] != "" }
	for _, w := range slices.Clone(s.writes) {
		for _, e := range w.edits {
			if hasYielded(e) {
				o := s.refusal(now, w, e.Edit, writeback.Refusal{Intent: e.Intent, Code: writeback.Overtaken, Reason: s.yielded[e.ID]})
				o.Refusal.Yielded = true
				s.bytes, s.outcomes = s.bytes-e.bytes, append(s.outcomes, o)
			}
		}
		if !slices.ContainsFunc(w.edits, hasYielded) {
			continue
		}
		w.drop(hasYielded)
		if len(w.edits) == 0 {
			s.saves[w.ID].end(v1alpha1.ReasonFinalizeFailed, "", "an apply has undone the edits, because the API server rejects them")
			s = s.settle(func(other *pending) bool { return other == w })
		}
	}
	remaining := map[ledger.ID]string{}
	for _, e := range slices.Concat(s.unsettled()...) {
		if hasYielded(e) {
			remaining[e.ID] = s.yielded[e.ID]
		}
	}
	s.yielded = remaining
	if s.failed == pushing {
		return s.endFailure(idle)
	}
	return s
}
