package argocd

import (
	"cmp"
	"fmt"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/internal/app/gitsource"
	"github.com/holdfast-gitops/holdfast/internal/argocd"
	"github.com/holdfast-gitops/holdfast/internal/binding"
	"github.com/holdfast-gitops/holdfast/internal/object/tracking"
	"github.com/holdfast-gitops/holdfast/sidecar/hold"
)

// unfit returns why the trigger may not hold its Application, even if it is the only trigger; or nil. The message names what to
// correct first.
func (s State) unfit() *hold.Refusal {
	spec, a := s.Seen.Trigger.Spec, s.Seen.Application
	ref := spec.ApplicationRef
	if refusal := s.RefuseProvider(spec.KubeProviderRef.Name, s.Seen.KubeProvider, s.Seen.Admitted, "spec.applicationRef", ref.Namespace); refusal != nil {
		return refusal
	}
	if a == nil || !a.DeletionTimestamp.IsZero() {
		return hold.Refuse(v1alpha1.ReasonApplierNotFound,
			"spec.applicationRef names %s, which does not exist or is being deleted; create it, or create a new ArgoCDTrigger that names another one", s.Applier.Name)
	}
	if refusal := s.refuseSource(); refusal != nil {
		return refusal
	}
	if why := gitsource.Rejection(a); why != "" {
		return hold.Refuse(v1alpha1.ReasonNotPermitted, "%s %s", s.Applier.Name, why)
	}
	if refusal := s.RefuseSelfManaged(managedPart(a), spec.SelfManaged, s.WasHeld()); refusal != nil {
		return refusal
	}
	if why := s.automates(a); why != "" && s.choice.hold == v1alpha1.HoldStored {
		return s.refuseAutomatedSync(why)
	}
	refusal := hold.RefuseBinding(s.Binding)
	if s.Applier.Pinned && !s.Binding.Withdrawn {
		refusal.Message = fmt.Sprintf("%s is pinned to %s, which no edit can be written to; let it follow its branch again", s.Applier.Name, a.GitSource().TargetRevision)
	}
	return refusal
}

// refuseAutomatedSync returns the refusal of a stored hold that cannot begin. remedy says how to turn automated sync off. That would be
// a pause for a trigger that asks for a local hold and has no gate, so such a trigger says only what its local hold lacks.
func (s State) refuseAutomatedSync(remedy string) *hold.Refusal {
	refusal := hold.Refuse(v1alpha1.ReasonAutomatedSyncEnabled, "automated sync of %s is on; %s", s.Applier.Name, remedy)
	switch {
	case !s.asksForLocalHold():
	case s.Enforces():
		refusal.Message = s.choice.cause + ", but " + refusal.Message
	default:
		refusal.Message = fmt.Sprintf("%s syncs on its own, because %s", s.Applier.Name, s.choice.cause)
		refusal.Passing = s.lacksProof()
	}
	return refusal
}

func (s State) refuseSource() *hold.Refusal {
	if s.isChild() {
		return s.refuseChild()
	}
	if why := gitsource.UnsupportedSource(s.Seen.Application, hold.OrDeleteTrigger); why != "" {
		return hold.Refuse(v1alpha1.ReasonUnsupportedSource, "%s %s", s.Applier.Name, why)
	}
	return nil
}

// managedPart is binding.ManagedPart for the objects that a has in Git, if it applies them to the cluster of Argo CD.
func managedPart(a *argocd.Application) string {
	if !a.Spec.Destination.InCluster() {
		return ""
	}
	objects := make([]v1alpha1.ObjectReference, 0, len(a.Status.Resources))
	for _, r := range a.Status.Resources {
		if !r.RequiresPruning {
			objects = append(objects, v1alpha1.ObjectReference(r.Resource))
		}
	}
	return binding.ManagedPart(objects, cmp.Or(a.Status.ControllerNamespace, a.Namespace))
}

const off = `spec.syncPolicy.automated.enabled to false`

// automates returns how to turn automated sync off, if it is on and the holder does not do that; else "". What another object
// writes to the Application comes back, so it must be changed there. The text ends no sentence, because the condition adds one.
func (s State) automates(a *argocd.Application) string {
	parent := tracking.Of(a).Application
	parentLeavesIt := s.isChild() && !a.EnablesAutomation()
	switch {
	case !a.Automates():
		return ""
	case a.ApplicationSet() != "":
		return fmt.Sprintf("ApplicationSet %s writes it, so set this there: spec: {template: {spec: {syncPolicy: {automated: {enabled: false}}}}}", a.ApplicationSet())
	case parent != "" && !parentLeavesIt:
		return fmt.Sprintf("Application %s applies it from Git, so set %s in that repository", parent, off)
	case a.Annotations[v1alpha1.ResumedByAnnotation] != "" && !s.pauseHasJustEnded(), turnedOff(a) && !s.WasHeld():
		return fmt.Sprintf("the holder has turned it off, and it is on again, so find the client that turns it on, and set %s (Argo CD ignores that before version 3.1)", off)
	}
	return ""
}
