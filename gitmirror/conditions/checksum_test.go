package conditions

import (
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
)

func TestTheChecksumOfAnEditThatStaysWaitsForTheEndOfARun(t *testing.T) {
	for _, row := range []struct {
		name   string
		phase  v1alpha1.OperationPhase
		change func(*v1alpha1.RefusedEdit)
		want   string
	}{
		{"during the run, the stored one stands", v1alpha1.OperationSettling, func(*v1alpha1.RefusedEdit) {}, "stored"},
		{"after the run, the new one is written", v1alpha1.OperationSucceeded, func(*v1alpha1.RefusedEdit) {}, "new"},
		{"an edit that does not stay has only its checksum", v1alpha1.OperationSettling, func(e *v1alpha1.RefusedEdit) { e.StaysUntil = nil }, "new"},
		{"a later edit of the object has its own", v1alpha1.OperationSettling, func(e *v1alpha1.RefusedEdit) { e.At = metav1.Now() }, "new"},
	} {
		t.Run(row.name, func(t *testing.T) {
			stored := v1alpha1.RefusedEdit{Object: "Deployment shop/web", At: metav1.NewTime(noon), StaysUntil: &metav1.Time{Time: noon}, Checksum: "stored"}
			live := stored
			live.Checksum = "new"
			row.change(&live)
			seen := working()
			seen.Target.Status.Refused, seen.Refused = []v1alpha1.RefusedEdit{stored}, []v1alpha1.RefusedEdit{live}
			seen.Trigger.Reported().Operation = &v1alpha1.Operation{Phase: row.phase}
			if got := Target(seen).Refused[0].Checksum; got != row.want {
				t.Errorf("the status has the checksum %q, want %q", got, row.want)
			}
		})
	}
}
