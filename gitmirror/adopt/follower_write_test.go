package adopt

import (
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
)

func TestTheGitTargetOfTheDefaultBranchTakesOverAnApplicationThatFollowsHead(t *testing.T) {
	for published, want := range map[string]bool{"main": true, "fix": false} {
		d := standardPolicy()
		d.underArgoCD()
		d.app.Spec.Source.TargetRevision = "HEAD"
		d.pass(t)
		d.Targets[0].Status.Conditions = []metav1.Condition{{Type: "StreamsRunning", Status: metav1.ConditionTrue}}
		d.Triggers[0].Reported().Source = &v1alpha1.TriggerSource{URL: fleet, Branch: published, Path: d.app.Spec.Source.Path}
		if got := d.pass(t).hasTakenOver(); got != want {
			t.Errorf("the holder reports branch %s: got %t", published, got)
		}
	}
}
