package conditions

import (
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/internal/gate"
)

func TestAGateIsReadyOnlyUnderAStoredHold(t *testing.T) {
	source := &v1alpha1.GitOpsSource{Spec: v1alpha1.GitOpsSourceSpec{ApplyTriggerRef: &v1alpha1.ApplyTriggerReference{}}}
	for hold, want := range map[v1alpha1.HoldType]v1alpha1.Reason{v1alpha1.HoldStored: v1alpha1.ReasonSucceeded, v1alpha1.HoldLocal: v1alpha1.ReasonNotEnforced} {
		trigger := &v1alpha1.ArgoCDTrigger{Status: v1alpha1.TriggerStatus{
			Conditions: []metav1.Condition{{Type: string(v1alpha1.ConditionHeld), Status: metav1.ConditionTrue}},
			Gate:       &v1alpha1.GateStatus{Version: gate.VersionOf(source)},
			Hold:       &v1alpha1.HoldStatus{Type: hold},
		}}
		if got, message := SourceReady(source, trigger, nil, nil); got != want {
			t.Errorf("under the hold %s, the reason is %s: %s", hold, got, message)
		}
	}
}
