package flux

import (
	"testing"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/internal/gate"
)

func TestTheCacheSufficesOnlyForStepsThatStartNoApply(t *testing.T) {
	started := all(held, operation("Requested"), resumedWith(t1), progressing(8))
	settled := all(finalizer, suspended(t2), operation("Settling"), handled(t2), ran)
	current := all(held, succeeded, suspended(t2), handled(t2), request("r2", c1), op(func(o *v1alpha1.Operation) { o.SuspendToken = t2 }))
	for _, row := range []struct {
		name string
		seen Seen
		want bool
	}{
		{"the suspend of a started run", seen(started), true},
		{"not for a holder that has just found the operation", seen(started, unfollowed), false},
		{"not after a resume by a user", seen(started, resumedBy("flux")), false},
		{"not in a hand-back", seen(started, deleting), false},
		{"not with a gate", gated(gate.Keeps, started), false},
		{"the verdict Succeeded", seen(settled), true},
		{"not without a read of the Lease", seen(settled, unfollowed), false},
		{"not if the source has another revision", seen(settled, hasArtifact(c2)), false},
		{"no other verdict", seen(settled, ready("False", "BuildFailed")), false},
		{"the answer Current", seen(current), true},
		{"not if the Kustomization lacks the last suspend", seen(current, suspended("older"), handled("older")), false},
		{"no fetch", seen(current, request("r2", c2)), false},
		{"no record", seen(current, because(v1alpha1.ApplyRepair)), false},
		{"no resume", seen(held, operation("Requested")), false},
	} {
		t.Run(row.name, func(t *testing.T) {
			act := Decide(row.seen)
			if got := CacheSuffices(row.seen, act); got != row.want || act.Status == nil {
				t.Errorf("%t for %s", got, tell(act))
			}
		})
	}
}
