package sim

import "testing"

// TestSeeds does not reach these seeds without a budget.
func TestRareOrdersKeepThePromises(t *testing.T) {
	for name, seed := range map[string]uint64{
		"a second run of a dependent finds its dependency busy":        768,
		"the hold of a dependency begins during a run":                 1288,
		"a Kustomization is moved while its first apply is on its way": 6334,
	} {
		t.Run(name, func(t *testing.T) {
			if _, err := run(planOf(seed), newVisits(), false); err != nil {
				t.Errorf("seed %d: %v", seed, err)
			}
		})
	}
}
