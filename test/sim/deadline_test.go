package sim

import (
	"slices"
	"testing"
)

func TestTheDeadlineInManyOrders(t *testing.T) {
	for seed := uint64(1); seed <= seedsToTry(8, 120); seed++ {
		p := planOf(seed)
		p.gate = seed%5 == 0
		p.deeds = slices.Concat(p.deeds[:1], []deed{mirrorFallsSilent, deedNamed("a push"), deedNamed("flux reconcile source")}, p.deeds[1:])
		if _, err := run(p, newVisits(), false); err != nil {
			replay(t, p, "-run TestTheDeadlineInManyOrders")
			t.Fatalf("seed %d: %v", seed, err)
		}
	}
}
