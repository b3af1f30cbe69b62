package hold

import (
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
)

func TestThePauseOfARolloutDelaysNoDeployAtTheDeadline(t *testing.T) {
	pause := metav1.ManagedFieldsEntry{Manager: "argocd-server", Time: new(metav1.Now()), FieldsV1: metav1.NewFieldsV1(`{"f:spec":{"f:paused":{}}}`)}
	for kind, isEdit := range map[v1alpha1.ObjectReference]bool{{Group: "argoproj.io", Kind: "Rollout"}: false, {Group: "apps", Kind: "Deployment"}: true} {
		if got := (State{}).hasUnrecordedEdit(LiveObject{ObjectReference: kind, Entries: []metav1.ManagedFieldsEntry{pause}}); got != isEdit {
			t.Errorf("the pause of a %s is an edit: %t, want %t", kind.Kind, got, isEdit)
		}
	}
}
