package conditions

import (
	"fmt"
	"strings"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/gitmirror/apply"
	"github.com/holdfast-gitops/holdfast/internal/binding"
	"github.com/holdfast-gitops/holdfast/internal/object/writers"
	"github.com/holdfast-gitops/holdfast/internal/status"
	"github.com/holdfast-gitops/holdfast/internal/text"
)

// Trigger returns all conditions that gitmirror writes on a trigger. HolderAvailable follows the claim, or stays as
// it was if the claim is empty. The result is nil as long as nothing is known.
func Trigger(t v1alpha1.Trigger, claim apply.HolderClaim, now time.Time) []metav1.Condition {
	own := OfMirror(t)
	if claim.Status == metav1.ConditionFalse {
		meanwhile, remedy := withoutHolder(t)
		claim.Message += "; " + meanwhile + ". " + remedy
	}
	if claim.Status != "" {
		status.Set(&own, v1alpha1.ConditionHolderAvailable, claim.Status, claim.Reason, t.GetGeneration(), now, "%s", claim.Message)
	}
	return own
}

// withoutHolder returns a clause on what happens to the applier of t while no holder is running, and a sentence on what to do.
func withoutHolder(t v1alpha1.Trigger) (meanwhile, remedy string) {
	op, isLocal := t.Reported().Operation, t.Reported().Hold.IsLocal()
	if _, argocd := t.(*v1alpha1.ArgoCDTrigger); argocd {
		remedy = startHolder(t, "application-controller", "statefulset,deployment -l app.kubernetes.io/component=application-controller")
		if isLocal {
			return "after some minutes, Argo CD syncs the Application on its own unless it is paused, and may undo edits", remedy
		}
		return "automated sync of the Application stays off, and no commit is synced on request", remedy
	}
	remedy = startHolder(t, "kustomize-controller", "deployment/kustomize-controller")
	switch {
	case isLocal:
		return "now or after some minutes, Flux applies the Kustomization on its own unless it is suspended, and may undo edits", remedy
	case op.InFlight() && op.SuspendToken == "" && op.Origin != v1alpha1.OriginDeletion:
		return "the Kustomization may be resumed, so that Flux applies each new commit",
			fmt.Sprintf("Start a holder, and to stop Flux until then, run: flux suspend kustomization %s -n %s", t.Applier().Name, t.Applier().Namespace)
	}
	return "the Kustomization stays as it is, and no commit is applied on request", remedy
}

// startHolder says how a controller gets a holder again. workloads selects the controller for kubectl.
func startHolder(t v1alpha1.Trigger, controller, workloads string) string {
	if !binding.ApplierCluster(t).IsHome() {
		return "Start the holder for the cluster " + t.Common().Cluster()
	}
	// The holder's Lease is in the namespace of its controller.
	namespace, _, named := strings.Cut(t.Reported().Holder, "/")
	if !named {
		namespace = t.Applier().Namespace
	}
	return fmt.Sprintf("Look for the cause in the Events of %s, and if the pod of the %s has no holder, run: kubectl -n %s rollout restart %s --field-manager=%s",
		namespace, controller, text.ShellWord(namespace), workloads, writers.Install)
}

// OfMirror returns the conditions of t that gitmirror writes, as they are.
func OfMirror(t v1alpha1.Trigger) []metav1.Condition {
	if c := status.Get(t.Reported().Conditions, v1alpha1.ConditionHolderAvailable); c != nil {
		return []metav1.Condition{*c}
	}
	return nil
}
