package flux

import (
	"cmp"
	"time"

	kustomizev1 "github.com/fluxcd/kustomize-controller/api/v1"
	"github.com/fluxcd/pkg/apis/meta"
	apimeta "k8s.io/apimachinery/pkg/api/meta"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/internal/app/gitsource"
	"github.com/holdfast-gitops/holdfast/internal/ownership"
	"github.com/holdfast-gitops/holdfast/sidecar/hold"
)

// State is what the rules decide by: what was read, and what Observe has concluded from it.
type State struct {
	hold.State
	Seen Seen

	// Run says how far the operation in flight is. Without one, it is Settled; without a Kustomization, Gone.
	Run Run

	// Trace says whether an apply has changed the Kustomization's status since the operation in flight was recorded. Without an
	// operation in flight: since the Kustomization was found held.
	Trace Trace

	// Contested: another manager applies spec.suspend, and the holder does not write the field again.
	Contested bool

	// Local reports whether the hold is a local one.
	Local bool

	choice choice
}

// handBackWithin is how long a hand-back may take if Seen does not say it.
const handBackWithin = 10 * time.Minute

// Observe returns the state of a trigger that exists.
func Observe(seen Seen) State {
	if k := seen.Kustomization; k != nil && ownership.Lost(k) {
		seen.Kustomization = nil
	}
	seen.Kustomization = withCommits(seen.Kustomization, seen.Copy)
	t, k, g := seen.Trigger, seen.Kustomization, seen.GitRepository
	ref := t.Spec.KustomizationRef
	s := State{Seen: seen, State: hold.State{
		Now: seen.Now, FreshToken: seen.FreshToken, ClusterUID: seen.ClusterUID, HandBackWithin: cmp.Or(seen.HandBackWithin, handBackWithin),
		Trigger: hold.TriggerOf(t, t.ObjectMeta),
		Binding: seen.Binding, Gate: seen.Gate, BehindFor: seen.BehindFor,
		GitmirrorAbsent: seen.GitmirrorAbsent, GitmirrorSilence: seen.GitmirrorSilence, Look: seen.Look,
		Granted: hold.Grants(t, seen.KubeProvider, seen.Admitted, ref.Namespace),
		Applier: hold.Applier{
			Name: "Kustomization " + ref.Namespace + "/" + ref.Name, Tip: artifactRevision(g), Rest: v1alpha1.ReasonSuspended, Halted: "suspended",
			Pinned: seen.Binding.Withdrawn,
		},
	}}
	if s.acts() {
		s.Lease = seen.Controller.Heartbeat
	}
	for _, o := range seen.Others {
		s.Others = append(s.Others, Observe(o).State)
	}
	if k != nil {
		s.observe(k)
	}
	if s.Local {
		s.Unfit = s.unfitLocally()
	} else {
		s.Unfit = s.unfit()
	}
	return s
}

// observe adds what the Kustomization says.
func (s *State) observe(k *kustomizev1.Kustomization) {
	a := &s.Applier
	a.UID, a.Holder, a.Manager = string(k.UID), ownership.Holder(k), ownership.Applier(k)
	a.Suspend, a.Owned = isSuspended(k), isOwned(k)
	s.choice = s.chooseHold(k)
	s.Local = s.isLocal(k)
	a.Marked = a.Owned || ownership.Finalized(k)
	a.Baseline, a.SpecDigest, a.Applied = BaselineOf(k), specDigest(k, s.Seen.Copy), k.Status.LastAppliedRevision
	a.Ready = apimeta.IsStatusConditionTrue(k.Status.Conditions, meta.ReadyCondition)
	a.Undecided = !a.Ready && !apimeta.IsStatusConditionFalse(k.Status.Conditions, meta.ReadyCondition) || awaitsDependency(k)
	a.Source, a.Paused = publishedSource(k, s.Seen.Copy, s.Seen.GitRepository), paused(s.Seen.GitRepository)
	if a.Source != nil {
		a.Source.Spares, a.SourceFailure = s.Seen.Controller.Marks, cmp.Or(sourceFailure(s.Seen.GitRepository), s.copyFailure())
		a.Source.HandsOver = s.Seen.Controller.HandsOver
		a.Source.Destination = s.Seen.AppliesTo()
		a.Source.CommitStatusAlert = s.Seen.CommitStatusAlert
		a.Source.OtherConsumers, a.Source.Prefetch = s.Seen.Consumers.Others, s.Seen.Consumers.AllHeld
	}
	a.InputsDigest, a.Needed, a.DriftAfter = inputsDigest(s.Seen.InputVersions, s.Seen.GitRepository), s.Seen.Turn.Needed, k.Spec.Interval.Duration
	if g := s.Seen.GitRepository; g != nil && !gitsource.FollowsBranch(g) {
		a.OverruledBy = v1alpha1.OverrulePin
	}
	a.HandsOver = s.Seen.Controller.HandsOver
	a.RanAt, a.Failure = ranAt(k), lastFailure(k)
	a.Written = lastWritten(k)
	if a.Tip != "" {
		a.TipAt = s.Seen.GitRepository.Status.Artifact.LastUpdateTime.Time
	}
	a.FirstInputsDigest = cmp.Or(a.InputsDigest, hold.NoInputs)
	if checksHealth(k) {
		a.Awaits = "the health checks of the running apply, which take up to " + k.GetTimeout().String()
	}
	a.Hold = s.holdOf(k)
	if s.Local {
		s.observeLocal(k)
	} else {
		s.observePause(k)
	}
	a.Deleted, a.Fenced = !k.DeletionTimestamp.IsZero(), ownership.Gated(k)
	s.Contested = a.Manager != "" && s.contested()
	switch op := s.Trigger.Status.Operation; {
	case !s.InFlight():
		s.Run = Settled
		if s.WasHeld() && traces(s.Trigger.Status.AtRest.Baseline, k) {
			s.Trace = RunTrace
		}
	case s.OnApplier(op):
		s.Run, s.Trace = runOf(op, k), traceOf(op, k, s.Local)
	}
	a.NoDriftFor = s.untilDrift()
}

// holdOf returns how far the trigger's hold on k is. The finalizer is a part of a stored hold: kustomize-controller writes the
// list of finalizers from its cache, and may remove it. It cannot be added to an object that is being deleted.
func (s *State) holdOf(k *kustomizev1.Kustomization) hold.Hold {
	a := s.Applier
	switch {
	case a.Owned && a.Suspend && s.HeldByThis() && requested(k) != "" && (s.Local || ownership.Finalized(k) || !k.DeletionTimestamp.IsZero()):
		if handledToken(k) == requested(k) {
			return hold.Held
		}
		return hold.Suspending
	case a.Owned, a.Holder != "" && !s.HeldByThis(): // what another trigger holds, that trigger takes back
		return hold.NotHeld
	case !a.Suspend && s.HeldByThis(), s.WasHeld() && !(a.Suspend && s.InFlight() && mayBeResumed(s.Trigger.Status.Operation, k)):
		return hold.ResumedByOther // also if that client has suspended it again, because a run may have started between
	}
	return hold.NotHeld
}

// mayBeResumed reports whether the holder may have resumed k for op and not suspended it since. Then another client that
// suspended k has not resumed it before.
func mayBeResumed(op *v1alpha1.Operation, k *kustomizev1.Kustomization) bool {
	switch {
	case op.SuspendToken != "":
		return false
	case requested(k) == op.Token:
		return true
	}
	return op.Phase != v1alpha1.OperationRequested && ownership.Token(k) == ""
}

// acts reports whether this holder acts for the Kustomization, and not one in another pod.
func (s State) acts() bool { return s.Seen.Controller.Leads && !s.Seen.Controller.Elsewhere }
