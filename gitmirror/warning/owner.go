package warning

import (
	"github.com/holdfast-gitops/holdfast/gitmirror/target"
	"github.com/holdfast-gitops/holdfast/internal/writeback"
)

// ownerAmong returns which target will get the document that an intent would create. A warning must not wait for Git, so it
// reads the forecasts. While one of them is missing, it takes t for the owner.
func (t Target) ownerAmong(all []Target, in writeback.Intent) target.Owner {
	if !in.Create {
		return target.OwnedByThisTarget
	}
	var own target.Neighbour
	var neighbours []target.Neighbour
	for _, other := range all {
		if !other.Mirrors(in) {
			continue
		}
		_, o := other.Look()
		if o == nil {
			return target.OwnedByThisTarget
		}
		f := o.Forecast
		n := target.Neighbour{
			Spec:       other.Spec,
			Has:        f.Applies,
			OnlyCharts: func() bool { return f.Charts && len(f.Objects) == 0 },
			Contents:   func() *target.Contents { return &target.Contents{Objects: f.Objects, HasChart: f.Charts} },
		}
		neighbours = append(neighbours, n)
		if other.Name == t.Name {
			own = n
		}
	}
	return own.OwnerAmong(neighbours, in)
}
