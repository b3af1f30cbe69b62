package argocd

import (
	"cmp"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/internal/argocd"
	"github.com/holdfast-gitops/holdfast/internal/status"
)

// choice is the hold that an Application must have. docs/adr/0023-local-hold.md has the reasons.
type choice struct {
	hold  v1alpha1.HoldType
	cause string // empty if spec.hold alone decides
}

// chooseHold returns the hold that the Application must have now. A local hold fails open, so what must fail closed is stored.
func (s State) chooseHold(a *argocd.Application) choice {
	stored := func(cause string) choice { return choice{v1alpha1.HoldStored, cause} }
	hasGate := s.Enforces() || s.Applier.Fenced
	notStorable := s.automates(a)
	if !s.asksForLocalHold() {
		if notStorable != "" && s.dropsSyncs() && s.offersLocalHold() && !hasGate {
			return choice{v1alpha1.HoldLocal, "a stored hold needs automated sync off; " + notStorable}
		}
		return stored("")
	}
	switch {
	case !s.offersLocalHold():
		return stored("the install has no local holds, which need the chart's value argocd.localHold, a fence.mode other than Deny, and Argo CD in the cluster of Holdfast")
	case s.Enforces():
		return stored("a gate needs a stored hold, because it must also block while the injector is down")
	case hasGate:
		return stored("the Application has had a gate; to end its protection, remove its annotation " + v1alpha1.GatedAnnotation)
	case s.syncOff == v1alpha1.SyncOffHold:
		return stored("automated sync was off for a stored hold, and a local hold would take that for a pause. " + a.HowToTurnSyncOn())
	case s.lacksProof():
		return stored("the injector has not answered the holder's test of its webhook; see: kubectl get pods -A -l app.kubernetes.io/component=injector")
	case turnedOff(a) && !s.dropsSyncs(): // the next step begins the local hold
		return stored("")
	case s.Seen.Trigger.Spec.Suspend && s.syncOff == "" && notStorable == "":
		return stored("the trigger is paused, and the pause must also last while the injector is down")
	}
	return choice{hold: v1alpha1.HoldLocal}
}

func (s State) asksForLocalHold() bool { return s.Seen.Trigger.Spec.Hold == v1alpha1.HoldLocal }

// offersLocalHold reports whether the install has the webhook. While the KubeProvider has no status, each hold stays as it is.
func (s State) offersLocalHold() bool {
	if p := s.Seen.KubeProvider; p != nil && p.Status.ObservedGeneration > 0 {
		return p.Status.LocalHold
	}
	return s.dropsSyncs()
}

// dropsSyncs reports whether the trigger's status tells the injector to drop the automated syncs of the Application.
func (s State) dropsSyncs() bool { return s.Trigger.Status.Hold.DropsSyncsOf(s.Applier.UID) }

// holdsLocally reports whether the local hold is chosen and has begun.
func (s State) holdsLocally() bool { return s.choice.hold == v1alpha1.HoldLocal && s.dropsSyncs() }

// lacksProof reports whether a local hold could begin if the webhook answered. A hold that has begun needs no further proof, so an
// outage of the injector changes no Application.
func (s State) lacksProof() bool {
	return s.asksForLocalHold() && s.offersLocalHold() && !s.dropsSyncs() && !s.Seen.WebhookAnswers
}

// NeedsProof reports whether the next decision depends on Seen.WebhookAnswers.
func NeedsProof(seen Seen) bool {
	if seen.Application == nil || seen.Trigger.Spec.Hold != v1alpha1.HoldLocal {
		return false
	}
	s := Observe(seen)
	return !s.Leaving() && s.lacksProof()
}

// recordedHold returns a copy of status.hold, or the zero value.
func (s State) recordedHold() v1alpha1.HoldStatus {
	return *cmp.Or(s.Trigger.Status.Hold, &v1alpha1.HoldStatus{})
}

// holdStatus returns what status.hold must say. Only the steps in local.go change its field webhook.
func (s State) holdStatus() *v1alpha1.HoldStatus {
	a, next := s.Seen.Application, s.recordedHold()
	switch {
	case !s.Adopted():
		return nil
	case a == nil, s.Leaving():
		return s.Trigger.Status.Hold
	case turnedOff(a):
		next.Type = v1alpha1.HoldStored
	case next.IsLocal() && a.Automates(): // a stored hold may be chosen, but it has not begun
	default:
		next.Type = s.choice.hold
	}
	next.Cause = status.Message("%s", s.choice.cause)
	next.SyncOff = s.syncOff
	if settings := a.Automation(); a.HasAutomated() && s.Applier.Suspend {
		next.Automated = &v1alpha1.AutomatedSettings{Prune: settings.Prune, SelfHeal: settings.SelfHeal, AllowEmpty: settings.AllowEmpty}
	}
	return &next
}
