package adopt

import (
	"cmp"
	"errors"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/internal/remedy"
)

// defaultHold returns spec.hold for a new trigger or policy. It is empty unless the install has local holds, or a first install will.
func (c Cluster) defaultHold() v1alpha1.HoldType {
	hasLocalHolds := c.KubeProvider != nil && c.KubeProvider.Status.LocalHold
	if c.NotInstalled || hasLocalHolds {
		return v1alpha1.HoldLocal
	}
	return ""
}

// checkHold returns an error if the user asks for a local hold, and the install is known to have none.
func (o Options) checkHold(c Cluster) error {
	asks := o.Hold == v1alpha1.HoldLocal && o.policy == nil && !o.Export
	if asks && c.KubeProvider != nil && !c.KubeProvider.Status.LocalHold {
		return errors.New("--hold local: this install has no local holds. They need a fence.mode other than Deny, and this value: " +
			"holdfast install --set argocd.localHold=true")
	}
	return nil
}

// chooseHold sets the hold that the trigger of an Application asks for. A trigger keeps its hold unless the user or the policy names one.
func (p *planner) chooseHold(a *Adoption) {
	if a.applier.Kind != Application {
		return
	}
	old, hasTrigger := a.oldTrigger.(*v1alpha1.ArgoCDTrigger)
	switch {
	case hasTrigger:
		a.Hold = cmp.Or(p.Hold, old.Spec.Hold)
	case p.policy == nil:
		a.Hold = cmp.Or(p.Hold, p.defaultHold())
	default:
		a.Hold = p.Hold
	}
	if obstacle := a.applier.parentObstacle; obstacle != nil && a.reportedHold().IsLocal() && p.needsStoredHold(a) {
		a.Warnings = append(a.Warnings, "it keeps its local hold, because "+statusText(obstacle))
	}
	if a.applier.howToTurnSyncOn != "" && !p.needsStoredHold(a) {
		p.planSyncOff(a)
	}
}

// needsStoredHold reports whether a local hold is not asked for, or not enough.
func (o Options) needsStoredHold(a *Adoption) bool { return a.Hold != v1alpha1.HoldLocal || o.Gate }

// planSyncOff is for an Application that asks for a local hold while its automated sync is off. That is a pause, unless it was turned
// off for a stored hold. A new Application of the same template must then begin with a stored hold too, or it would never be synced.
func (p *planner) planSyncOff(a *Adoption) {
	switch meaning := a.reportedHold().SyncOff; {
	case meaning == v1alpha1.SyncOffHold:
	case meaning == "" && !a.applier.Manual && p.offForHold[a.applier.Parent]:
		a.Hold = v1alpha1.HoldStored
	default:
		a.NotSynced = "its automated sync is off, so Holdfast starts no sync. " + a.applier.howToTurnSyncOn
		return
	}
	a.Warnings = append(a.Warnings, "it keeps a stored hold while its automated sync is off. "+a.applier.howToTurnSyncOn)
}

// parentsOffForHold returns the parents and ApplicationSets of the Applications whose automated sync is off for a stored hold.
func (c Cluster) parentsOffForHold(appliers []Applier) map[v1alpha1.ApplierReference]bool {
	isOff := map[v1alpha1.ApplierReference]bool{}
	for _, t := range c.Triggers {
		if hold := t.Reported().Hold; hold != nil && hold.SyncOff == v1alpha1.SyncOffHold && holds(t) {
			isOff[t.Applier()] = true
		}
	}
	parents := map[v1alpha1.ApplierReference]bool{}
	for _, a := range appliers {
		if isOff[a.ApplierReference] && !a.Manual {
			parents[a.Parent] = true
		}
	}
	return parents
}

// reportedHold returns status.hold of the trigger that the applier has already. It is empty if there is none.
func (a *Adoption) reportedHold() *v1alpha1.HoldStatus {
	if a.oldTrigger == nil || a.oldTrigger.Reported().Hold == nil {
		return &v1alpha1.HoldStatus{}
	}
	return a.oldTrigger.Reported().Hold
}

// extendTrigger gives an existing trigger the choices of the adoption that may change later.
func (a *Adoption) extendTrigger(t v1alpha1.Trigger) {
	if a.SelfManaged != "" {
		*selfManagedOf(t) = v1alpha1.SelfManagedAllow
	}
	if ofArgoCD, ok := t.(*v1alpha1.ArgoCDTrigger); ok {
		ofArgoCD.Spec.Hold = a.Hold
	}
}

// awaitedSwitch returns a problem while the holder has neither switched to the hold of the adoption, nor said why it does not.
func (a *Adoption) awaitedSwitch() *remedy.Problem {
	reported := a.reportedHold()
	if a.Hold == "" || reported.Type == "" || reported.Type == a.Hold || reported.Cause != "" {
		return nil
	}
	return remedy.Problemf("the holder has not switched to the hold %s yet", a.Hold)
}
