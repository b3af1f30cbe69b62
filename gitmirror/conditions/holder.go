package conditions

import (
	"fmt"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/gitmirror/apply"
	"github.com/holdfast-gitops/holdfast/internal/status"
)

// Trigger returns all conditions that gitmirror writes on a trigger. HolderAvailable follows the claim, or stays as
// it was if the claim is empty. The result is nil as long as nothing is known.
func Trigger(t v1alpha1.Trigger, claim apply.HolderClaim, now time.Time) []metav1.Condition {
	own := OfMirror(t)
	if claim.Status == metav1.ConditionFalse {
		claim.Message += ". " + withoutHolder(t)
	}
	if claim.Status != "" {
		status.Set(&own, v1alpha1.ConditionHolderAvailable, claim.Status, claim.Reason, t.GetGeneration(), now, "%s", claim.Message)
	}
	return own
}

// withoutHolder says what happens to the applier of t while no holder is running, and what the user can do.
func withoutHolder(t v1alpha1.Trigger) string {
	op, k := t.Reported().Operation, t.Applier()
	if _, argocd := t.(*v1alpha1.ArgoCDTrigger); argocd {
		return "Automated sync of the Application stays off, and no commit is synced on request. To change that, start a holder beside the application-controller"
	}
	const start = "start a holder beside its kustomize-controller"
	if op.InFlight() && op.SuspendToken == "" && op.Origin != v1alpha1.OriginDeletion {
		return fmt.Sprintf("The Kustomization may be resumed. Flux then applies every new commit until a holder is running. "+
			"To stop that, run: flux suspend kustomization %s -n %s. Then %s", k.Name, k.Namespace, start)
	}
	return "The Kustomization stays as it is, and no commit is applied on request. To change that, " + start
}

// OfMirror returns the conditions of t that gitmirror writes, as they are.
func OfMirror(t v1alpha1.Trigger) []metav1.Condition {
	if c := status.Get(t.Reported().Conditions, v1alpha1.ConditionHolderAvailable); c != nil {
		return []metav1.Condition{*c}
	}
	return nil
}
