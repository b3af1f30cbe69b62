package policy

import (
	"cmp"
	"fmt"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/internal/app"
	"github.com/holdfast-gitops/holdfast/internal/remedy"
)

// localHoldValues has the chart's value that turns local holds on, for each kind of applier.
var localHoldValues = map[string]string{app.Application: "argocd.localHold", app.Kustomization: "flux.localHold"}

// hasLocalHolds reports whether the install has local holds for a kind of applier, or a first install will.
func (c Snapshot) hasLocalHolds(kind string) bool {
	switch {
	case c.KubeProvider == nil:
		return c.NotInstalled
	case kind == app.Kustomization:
		return c.KubeProvider.Status.FluxLocalHold
	}
	return c.KubeProvider.Status.LocalHold
}

// missingLocalHolds returns an error with the remedy if the install is known to have no local holds for a kind of applier.
func (c Snapshot) missingLocalHolds(kind string) error {
	if c.KubeProvider == nil || c.hasLocalHolds(kind) {
		return nil
	}
	return fmt.Errorf("this install has no local holds for %ss. They need a fence.mode other than Deny, and this value: "+
		"holdfast install --set %s=true", kind, localHoldValues[kind])
}

// DefaultHold returns spec.hold for a new policy. It is Stored unless the install has local holds for that kind of applier.
func (c Snapshot) DefaultHold(kind string) v1alpha1.HoldType {
	if c.hasLocalHolds(kind) {
		return v1alpha1.HoldLocal
	}
	return v1alpha1.HoldStored
}

// DecidingKind returns the kind that decides whether a selection can ask for local holds. In a selection with both kinds, that is
// Application, because the Kustomizations ignore a hold that the install lacks.
func DecidingKind(appliers []app.Applier) string {
	for _, a := range appliers {
		if a.Kind == app.Application {
			return app.Application
		}
	}
	return app.Kustomization
}

// CheckHold returns an error if the user asks for a local hold, and the install is known to have none.
func (in Input) CheckHold(c Snapshot, appliers []app.Applier) error {
	if in.Spec.Hold != v1alpha1.HoldLocal || in.Policy != nil || in.Export || len(appliers) == 0 {
		return nil
	}
	if err := c.missingLocalHolds(DecidingKind(appliers)); err != nil {
		return fmt.Errorf("--hold local: %w", err)
	}
	return nil
}

// chooseHold sets the hold that the trigger asks for. A trigger keeps its hold unless the user or the policy names one.
func (p *planner) chooseHold(a *Adoption) {
	switch {
	case a.OldTrigger != nil:
		a.Hold = *holdOf(a.OldTrigger)
	case p.Policy == nil:
		a.Hold = p.DefaultHold(a.App.Kind)
	default:
		a.Hold = v1alpha1.HoldLocal
	}
	a.Hold = cmp.Or(p.Spec.Hold, a.Hold)
	a.fallsBack = a.App.Kind == app.Kustomization && p.missingLocalHolds(app.Kustomization) != nil
	if obstacle := a.App.StoredObstacle; obstacle != nil && a.reportedHold().IsLocal() && p.needsStoredHold(a) {
		a.Warnings = append(a.Warnings, "it keeps its local hold, because "+StatusText(obstacle.For(p.Reader)))
	}
	switch applier := a.App; {
	case p.needsStoredHold(a):
	case applier.HowToTurnSyncOn != "":
		p.planSyncOff(a)
	case applier.Suspended:
		a.NotSynced = "it is suspended, so Holdfast commits its edits and applies nothing. " + applier.HowToResume()
	}
}

// holdOf returns the field spec.hold of a trigger.
func holdOf(t v1alpha1.Trigger) *v1alpha1.HoldType {
	if ofFlux, ok := t.(*v1alpha1.FluxTrigger); ok {
		return &ofFlux.Spec.Hold
	}
	return &t.(*v1alpha1.ArgoCDTrigger).Spec.Hold
}

// needsStoredHold reports whether a local hold is not asked for, not offered, or not enough.
func (in Input) needsStoredHold(a *Adoption) bool {
	return a.Hold != v1alpha1.HoldLocal || a.fallsBack || in.WantsGate()
}

// planSyncOff is for an Application that asks for a local hold while its automated sync is off. That is a pause, unless it was turned
// off for a stored hold. A new Application of the same template must then begin with a stored hold too, or it would never be synced.
func (p *planner) planSyncOff(a *Adoption) {
	switch meaning := a.reportedHold().SyncOff; {
	case meaning == v1alpha1.SyncOffHold:
	case meaning == "" && !a.App.Manual && p.offForHold[a.App.Parent]:
		a.Hold = v1alpha1.HoldStored
	default:
		a.NotSynced = "its automated sync is off, so Holdfast starts no sync. " + a.App.HowToTurnSyncOn
		return
	}
	a.Warnings = append(a.Warnings, "it keeps a stored hold while its automated sync is off. "+a.App.HowToTurnSyncOn)
}

// setsOffForHold returns the ApplicationSets of the Applications whose automated sync is off for a stored hold. The children of a
// parent Application share no template, so one of them says nothing about the next.
func (c Snapshot) setsOffForHold(appliers []app.Applier) map[v1alpha1.ApplierReference]bool {
	isOff := map[v1alpha1.ApplierReference]bool{}
	for _, t := range c.Triggers {
		if hold := t.Reported().Hold; hold != nil && hold.SyncOff == v1alpha1.SyncOffHold && IsHolding(t) {
			isOff[t.Applier()] = true
		}
	}
	sets := map[v1alpha1.ApplierReference]bool{}
	for _, a := range appliers {
		if a.Parent.Kind == app.ApplicationSet && isOff[a.ApplierReference] && !a.Manual {
			sets[a.Parent] = true
		}
	}
	return sets
}

// reportedHold returns status.hold of the trigger that the applier has already. It is empty if there is none.
func (a *Adoption) reportedHold() *v1alpha1.HoldStatus {
	if a.OldTrigger == nil || a.OldTrigger.Reported().Hold == nil {
		return &v1alpha1.HoldStatus{}
	}
	return a.OldTrigger.Reported().Hold
}

// awaitedSwitch returns a problem while the holder has neither switched to the hold of the adoption, nor said why it does not.
func (a *Adoption) awaitedSwitch(t v1alpha1.Trigger) *remedy.Problem {
	reported := t.Reported().Hold
	if reported == nil && a.App.Kind == app.Kustomization { // a FluxTrigger reports no hold until the holder has seen its spec.hold
		reported = &v1alpha1.HoldStatus{Type: v1alpha1.HoldStored}
	}
	if a.Hold == "" || reported == nil || reported.Type == a.Hold || reported.Cause != "" {
		return nil
	}
	return remedy.Problemf("the holder has not switched to the hold %s yet", a.Hold)
}
