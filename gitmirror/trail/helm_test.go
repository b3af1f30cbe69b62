package trail

import (
	"testing"
	"time"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
)

// withAppliedValues returns a trail whose only edit has values that commit 2 has applied.
func withAppliedValues() *Trail {
	t := &Trail{}
	t.Follow([]v1alpha1.CommittedEdit{{Commit: "1", Helm: &v1alpha1.HelmEdit{}}}, 0)
	t.MarkApplied("2", t.unapplied())
	return t
}

func TestValuesAreAppliedWhenTheirReleaseIsDeployed(t *testing.T) {
	fails, rollsBack, deploys := Upgrade{Failed: true}, Upgrade{Failed: true, RolledBack: true}, Upgrade{Deployed: true}
	for _, row := range []struct {
		rule                 string
		upgrades             []Upgrade
		appliedWith, failure string
		lastIsNews           bool
	}{
		{"the upgrade runs", []Upgrade{{}}, "", "", false},
		{"it is deployed", []Upgrade{deploys}, "2", "", true},
		{"it fails", []Upgrade{fails}, "", failed, true},
		{"it is rolled back", []Upgrade{fails, rollsBack}, "", rolledBack, true},
		{"a retry that fails is no news", []Upgrade{rollsBack, {}, fails}, "", rolledBack, false},
		{"one with another cause is", []Upgrade{fails, {Failed: true, Remedy: "port"}}, "", failed, true},
		{"a later success ends the failure", []Upgrade{rollsBack, deploys}, "2", "", true},
		{"a later failure is not about this edit", []Upgrade{deploys, fails}, "2", "", false},
	} {
		trail, news := withAppliedValues(), false
		for _, u := range row.upgrades {
			_, news = trail.TakeUpgrade(trail.Committed[0], u)
		}
		if e := trail.Committed[0]; e.AppliedWith != row.appliedWith || e.Helm.Failure != row.failure || news != row.lastIsNews {
			t.Errorf("%s: applied with %q, failure %q, news: %t", row.rule, e.AppliedWith, e.Helm.Failure, news)
		}
	}
}

func TestALongUpgradeIsReadLessOften(t *testing.T) {
	trail, began := withAppliedValues(), time.Now()
	for _, row := range []struct {
		after time.Duration
		want  int
	}{{0, 1}, {time.Second, 1}, {followClosely, 1}, {followClosely + time.Second, 0}, {followClosely + followEvery, 1}} {
		if got := len(trail.Upgrading(began.Add(row.after))); got != row.want {
			t.Errorf("after %s: %d edits", row.after, got)
		}
	}
}
