package hold

import (
	"fmt"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
)

// withAbsence returns the condition Ready with the absence of gitmirror as its reason. The message keeps any other problem.
// Ready does not turn False where a health check may wait for it, because that would fail the apply that the message suggests.
func (s State) withAbsence(ready, configured, held claim) claim {
	if !s.GitmirrorAbsent || configured.status != metav1.ConditionTrue || held.status != metav1.ConditionTrue {
		return ready
	}
	message := "gitmirror seems to be down (it does not renew its Lease), so no edit reaches Git" + s.deployMeanwhile()
	if ready.reason != v1alpha1.ReasonSucceeded {
		message += "; also, " + ready.message
	}
	if held.reason == s.Applier.Rest && !s.Trigger.appliedByFlux() {
		ready.status = metav1.ConditionFalse
	}
	return claim{ready.status, v1alpha1.ReasonGitmirrorAbsent, message}
}

// deployMeanwhile returns the end of that message: whether pushes are applied, and the command that applies one without gitmirror.
// It ends no sentence, so that the message has at most two with those of another problem.
func (s State) deployMeanwhile() string {
	name := s.Trigger.Namespace + "/" + s.Trigger.Name
	switch {
	case s.sourceEnforces() && s.Gate.Sources[0].Spec.Source.SignedCommitsRequired:
		return fmt.Sprintf(" and no push is applied, because the gate needs gitmirror to verify signatures; holdfast release %s ends the hold and the gate; "+
			"to see why gitmirror is down, run: kubectl get pods -A -l app.kubernetes.io/component=gitmirror", name)
	case s.Binding.InReview != "":
		return fmt.Sprintf(" and no push is applied, because an apply would undo edits that are in review, in %s; "+
			"to deploy all the same, end the hold with holdfast release %s, or run: %s", s.Binding.InReview, name, s.Trigger.HandBackCommand())
	case s.Binding.Suspended:
		return fmt.Sprintf(", and pushes wait while a GitTarget of this trigger is suspended; see: kubectl -n %s get gittargets", s.Trigger.Namespace)
	case s.isStoppedOnPurpose(): // the condition Held names the pause
		return ""
	}
	return fmt.Sprintf(", and the holder applies each push by itself, after %s", s.Trigger.Deadline)
}

// appliedByFlux reports whether a Kustomization or a HelmRelease has applied the trigger, and so may wait until it is Ready.
func (t Trigger) appliedByFlux() bool {
	return t.Labels["kustomize.toolkit.fluxcd.io/name"] != "" || t.Labels["helm.toolkit.fluxcd.io/name"] != ""
}
