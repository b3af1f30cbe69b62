package apply

import (
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
)

func TestDriftIsDueAtTheTimeThatTheHolderHasNamed(t *testing.T) {
	driftAt := metav1.Now()
	asked := func(after time.Duration, answer string) v1alpha1.TriggerStatus {
		return v1alpha1.TriggerStatus{
			DriftAt:            &driftAt,
			Request:            &v1alpha1.ApplyRequest{ID: "r1", RequestedAt: metav1.NewTime(driftAt.Add(after))},
			LastHandledRequest: &v1alpha1.HandledRequest{ID: answer},
		}
	}
	for _, row := range []struct {
		rule   string
		status v1alpha1.TriggerStatus
		at     time.Duration // from driftAt
		want   v1alpha1.ApplyReason
		wait   time.Duration
	}{
		{"without that time, nothing is due", v1alpha1.TriggerStatus{}, time.Hour, "", 0},
		{"before that time, gitmirror waits", asked(-time.Hour, "r1"), -time.Minute, "", time.Minute + driftMargin},
		{"after that time, drift is due", asked(-time.Hour, "r1"), driftMargin, v1alpha1.ApplyDrift, 0},
		{"drift stays due while its request waits", asked(driftMargin, "r0"), time.Minute, v1alpha1.ApplyDrift, 0},
		{"an answer without a run leaves it to the holder", asked(driftMargin, "r1"), time.Minute, "", 0},
		{"the holder's own word comes first", v1alpha1.TriggerStatus{DriftAt: &driftAt, Due: v1alpha1.ApplySpecChanged}, 0, v1alpha1.ApplySpecChanged, 0},
	} {
		if got, wait := Due(row.status, driftAt.Add(row.at)); got != row.want || wait != row.wait {
			t.Errorf("%s: %q, and a wait of %s", row.rule, got, wait)
		}
	}
}
