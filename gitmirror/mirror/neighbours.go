package mirror

import (
	"github.com/holdfast-gitops/holdfast/gitmirror/target"
	"github.com/holdfast-gitops/holdfast/internal/object"
	"github.com/holdfast-gitops/holdfast/internal/writeback"
)

// amongNeighbours returns an intent with what follows from the other targets that mirror its object, in the same cluster.
func (r *running) amongNeighbours(t *setup, in writeback.Intent) writeback.Intent {
	return r.asNeighbour(t).PlaceAmong(r.neighbours, in)
}

// neighbours yields the other targets of the namespace that can take an edit in this one's place.
func (r *running) neighbours(yield func(target.Neighbour) bool) {
	for _, other := range r.mirror.all() {
		if other.name == r.name || other.name.Namespace != r.name.Namespace || !r.mayLeaveTo(other) {
			continue
		}
		if !yield(other.asNeighbour(other.target.Load())) {
			return
		}
	}
}

// mayLeaveTo reports whether another target can take an edit in this one's place. A target that only watches would lose it.
func (r *running) mayLeaveTo(other *running) bool {
	loses := other.watches() && !r.watches()
	return other.cluster.UID == r.cluster.UID && !loses
}

func (r *running) asNeighbour(t *setup) target.Neighbour {
	return target.Neighbour{Spec: t.Spec, Has: func(id object.Identity) bool {
		docs, err := r.commits(t).Documents(r.branchState().Head(), []object.Identity{id})
		return err == nil && len(docs) > 0
	}, OnlyCharts: func() bool {
		folder, err := r.commits(t).Render(r.branchState().Head())
		return err == nil && folder.OnlyCharts()
	}}
}
