package flux

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/sidecar/round"
)

// maxConsumers is how many other consumers a trigger's status names.
const maxConsumers = 20

// Each trigger must write the names, and they change with each hold that begins. So new names must stay the same for some time first.
const (
	namesPace     = 100 * time.Millisecond // for each other trigger of the source
	pacesOfChange = 20                     // how many times as long old names are reported at most
)

// Consumers says what else uses a GitRepository.
type Consumers struct {
	Others  []v1alpha1.ObjectReference // those that no trigger holds
	AllHeld bool                       // it is known that there are none
}

// Equal reports whether both say the same.
func (c Consumers) Equal(other Consumers) bool {
	return c.AllHeld == other.AllHeld && slices.Equal(c.Others, other.Others)
}

// WaitBefore returns how long the triggers of a source still report c in place of next. They have reported c for reportedFor, and
// next has stayed the same for stableFor. For example, the names change all the time while a policy holds 500 Kustomizations. The
// triggers then write them when that has ended.
func (c Consumers) WaitBefore(next Consumers, triggers int, reportedFor, stableFor time.Duration) time.Duration {
	if len(c.Others) == 0 || len(next.Others) == 0 {
		return 0
	}
	pace := time.Duration(triggers-1) * namesPace
	return max(0, min(pace-stableFor, pacesOfChange*pace-reportedFor))
}

// ConsumersOf returns the consumers of a source. chartsKnown reports whether its HelmCharts could be listed.
func ConsumersOf(kustomizations map[string]round.Kustomization, charts []v1alpha1.ObjectReference, chartsKnown bool) Consumers {
	others := slices.Clone(charts)
	for key, k := range kustomizations {
		if namespace, name, _ := strings.Cut(key, "/"); !k.Held && !k.Outside {
			others = append(others, v1alpha1.ObjectReference{Kind: "Kustomization", Namespace: namespace, Name: name})
		}
	}
	slices.SortFunc(others, func(a, b v1alpha1.ObjectReference) int {
		return cmp.Or(cmp.Compare(a.Namespace, b.Namespace), cmp.Compare(a.Name, b.Name), cmp.Compare(a.Kind, b.Kind))
	})
	return Consumers{Others: others[:min(len(others), maxConsumers)], AllHeld: chartsKnown && len(others) == 0}
}
