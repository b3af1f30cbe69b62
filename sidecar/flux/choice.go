package flux

import (
	"time"

	kustomizev1 "github.com/fluxcd/kustomize-controller/api/v1"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/internal/ownership"
	"github.com/holdfast-gitops/holdfast/internal/status"
	"github.com/holdfast-gitops/holdfast/sidecar/hold"
)

// SwitchHold replaces the hold in force by the other one. It is one write, so Flux cannot run in between.
const SwitchHold hold.Verb = "SwitchHold"

// Proxy says what the holder knows about the proxy in its pod.
type Proxy int

const (
	// ProxyUnproven means that kustomize-controller has not used the proxy yet, and may still be starting.
	ProxyUnproven Proxy = iota

	// ProxyInUse means that kustomize-controller reads its Kustomizations through the proxy.
	ProxyInUse

	// ProxyMissing means that the pod has no proxy, or that kustomize-controller does not use it.
	ProxyMissing
)

// recheckProxy is how often a trigger looks whether the proxy is proven.
const recheckProxy = time.Second

// choice is the hold that a Kustomization must have. docs/adr/0024-view.md has the reasons.
type choice struct {
	hold  v1alpha1.HoldType // empty if that is not known yet; a hold then stays as it is, and none begins
	cause string            // empty if spec.hold alone decides
}

// chooseHold returns the hold that k must have now. A stored hold never replaces a local one while spec.suspend is another client's,
// because the holder's next resume would end that client's pause.
func (s State) chooseHold(k *kustomizev1.Kustomization) choice {
	wanted := s.wantedHold()
	if wanted.hold != v1alpha1.HoldStored {
		return wanted
	}
	const awaitsResume = "the stored hold begins when the Kustomization is no longer paused by its spec.suspend"
	beginsPaused := k.Spec.Suspend && !ownership.Marked(k) && s.Seen.Trigger.Spec.Hold == v1alpha1.HoldLocal
	switch manager := ownership.Applier(k); {
	case beginsPaused && s.offeredHold().hold != v1alpha1.HoldLocal:
		return choice{cause: awaitsResume}
	case beginsPaused, hasView(k) && k.Spec.Suspend:
		return choice{v1alpha1.HoldLocal, awaitsResume}
	case hasView(k) && manager != "" && s.Seen.Controller.Proxy != ProxyMissing:
		return choice{v1alpha1.HoldLocal, "a stored hold needs spec.suspend, which field manager " + manager + " applies; remove the field there"}
	}
	return wanted
}

// wantedHold returns the hold that the trigger needs. A local hold fails open, so what must fail closed is stored.
func (s State) wantedHold() choice {
	const withoutHoldfast = " while kustomize-controller runs without Holdfast"
	switch spec := s.Seen.Trigger.Spec; {
	case spec.Hold != v1alpha1.HoldLocal:
	case s.Enforces():
		return choice{v1alpha1.HoldStored, "a gate needs a stored hold, because it must also block" + withoutHoldfast}
	case spec.OnDelete == v1alpha1.OnDeleteOrphan:
		return choice{v1alpha1.HoldStored, "onDelete: Orphan needs a stored hold, because the objects must also stay" + withoutHoldfast}
	case spec.Suspend:
		return choice{v1alpha1.HoldStored, "the trigger is paused, and the pause must also last" + withoutHoldfast}
	}
	return s.offeredHold()
}

// offeredHold returns the hold of spec.hold, if the install and this pod can give it.
func (s State) offeredHold() choice {
	provider, proxy := s.Seen.KubeProvider, s.Seen.Controller.Proxy
	isReported := provider != nil && provider.Status.ObservedGeneration > 0
	switch {
	case s.Seen.Trigger.Spec.Hold != v1alpha1.HoldLocal:
		return choice{hold: v1alpha1.HoldStored}
	case isReported && !provider.Status.FluxLocalHold:
		return choice{v1alpha1.HoldStored, "the install has no local holds, which need the chart's value flux.localHold, a fence.mode other than Deny, and Flux in the cluster of Holdfast"}
	case proxy == ProxyMissing:
		return choice{v1alpha1.HoldStored, "kustomize-controller does not reach the API server through Holdfast's proxy; holdfast doctor checks its pod"}
	case !isReported, proxy == ProxyUnproven:
		return choice{cause: "waiting for kustomize-controller to use Holdfast's proxy, and for the status of the KubeProvider"}
	}
	return choice{hold: v1alpha1.HoldLocal}
}

// isLocal reports whether the hold in force is a local one. If another client has removed the marks, as kubectl replace does, the
// status remembers the hold. Before a hold begins, the choice counts.
func (s State) isLocal(k *kustomizev1.Kustomization) bool {
	switch {
	case isOwned(k):
		return hasView(k)
	case s.HeldByThis(), s.WasHeld(), s.InFlight():
		return s.Trigger.Status.Hold.IsLocal()
	}
	return s.choice.hold != v1alpha1.HoldStored
}

// mustSwitch reports whether the other hold is chosen, and the switch can happen now. A stored hold first records each run of
// another client, because the switch removes that client's name.
func (s State) mustSwitch() bool {
	switch {
	case !s.Adopted(), !s.HeldByThis(), s.Applier.Deleted:
		return false
	case s.Local:
		return s.choice.hold == v1alpha1.HoldStored
	case s.choice.hold != v1alpha1.HoldLocal:
		return false
	}
	isAtRest := s.Applier.Hold == hold.Held && s.Trace == NoTrace
	return isAtRest || s.Contested
}

// switchHold switches to the chosen hold. A pause by `flux suspend` first becomes a spec.suspend that the holder does not own.
func (s State) switchHold() hold.Action {
	act := hold.Action{Verb: SwitchHold, Token: s.FreshToken, Guarded: true, Reason: v1alpha1.ReasonSuspending, Again: true}
	if !s.Local && s.pausedBy() != "" {
		act.Verb = KeepSuspended
	}
	return act
}

// SwitchNeedsNoRun reports whether a switch to the local hold changes the generation, although the last run had the present spec.
func (s State) SwitchNeedsNoRun() bool {
	isSoleOwner := s.Applier.Owned && len(ownership.Others(s.Seen.Kustomization)) == 0
	return !s.Local && isSoleOwner && s.Due() != v1alpha1.ApplySpecChanged
}

// awaitChoice waits before a hold begins, until it is known which one.
func (s State) awaitChoice() hold.Action {
	r := s.Report()
	r.Progress = s.choice.cause
	return hold.Action{Reason: v1alpha1.ReasonSuspending, Report: r}
}

// Write returns the action with its report as a status, which also names the hold.
func (s State) Write(act hold.Action) hold.Action {
	act = s.State.Write(act)
	if act.Status != nil {
		act.Status.Hold = s.holdStatus()
	}
	return act
}

func (s State) holdStatus() *v1alpha1.HoldStatus {
	recorded := s.Trigger.Status.Hold
	switch {
	case !s.Adopted():
		return nil
	case s.Seen.Kustomization == nil, s.Leaving(), s.choice.hold == "":
		return recorded
	}
	next := &v1alpha1.HoldStatus{Type: v1alpha1.HoldStored, Cause: status.Message("%s", s.choice.cause)}
	if s.Local {
		next.Type = v1alpha1.HoldLocal
	}
	return next
}
