package warning

import (
	"github.com/holdfast-gitops/holdfast/gitmirror/target"
	"github.com/holdfast-gitops/holdfast/internal/binding"
	"github.com/holdfast-gitops/holdfast/internal/writeback"
)

// ownerAmong returns which target will get the document that an intent would create. It returns ThisOwner while a folder is not read yet.
func (t Target) ownerAmong(all []Target, in writeback.Intent) target.Owner {
	if !in.Create {
		return target.ThisOwner
	}
	var own target.Neighbour
	var neighbours []target.Neighbour
	for _, other := range all {
		if !other.Mirrors(in) {
			continue
		}
		_, o := other.Look()
		if o == nil {
			return target.ThisOwner
		}
		f := o.Forecast
		n := target.Neighbour{
			Spec:       other.Spec,
			Has:        f.Applies,
			OnlyCharts: func() bool { return f.Charts && len(f.Objects) == 0 },
			Role:       func(namespace string) binding.Role { return target.RoleIn(namespace, f.Objects, f.Charts) },
		}
		neighbours = append(neighbours, n)
		if other.Name == t.Name {
			own = n
		}
	}
	return own.OwnerAmong(neighbours, in)
}
