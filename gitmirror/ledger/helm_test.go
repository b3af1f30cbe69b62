package ledger

import (
	"testing"
	"time"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
)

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
		l, news := opened(v1alpha1.CommittedEdit{Commit: "1", Helm: &v1alpha1.HelmEdit{}}), false
		applyAll(l, "2")
		for _, u := range row.upgrades {
			news = l.NoteUpgrade(l.Committed()[0], u, time.Now())
		}
		if e := l.Committed()[0]; e.AppliedWith != row.appliedWith || e.Helm.Failure != row.failure || news != row.lastIsNews {
			t.Errorf("%s: applied with %q, failure %q, news: %t", row.rule, e.AppliedWith, e.Helm.Failure, news)
		}
	}
}
