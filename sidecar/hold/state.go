package hold

import (
	"cmp"
	"slices"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/internal/binding"
	"github.com/holdfast-gitops/holdfast/internal/status/presence"
)

// State is what the holder knows about one trigger and its applier. The package of the applier observes it.
type State struct {
	Now        time.Time // UTC
	FreshToken string    // unique; at most one write of a pass carries it
	ClusterUID string    // uid of the namespace kube-system
	Lease      string    // namespace and name of this holder's Lease; empty if another holder acts

	Trigger Trigger
	Binding binding.Verdict // what the GitTargets that name the trigger say
	Granted bool            // the trigger may name an applier in that namespace
	Unfit   *Refusal        // why the trigger may not hold the applier, even if it is the only trigger; nil if it may

	Gate    Gate
	Applier Applier
	Others  []State // the other triggers that name the same applier

	// HandBackWithin is how long a hand-back may take. After that, the applier is left as it is.
	HandBackWithin time.Duration

	// BehindFor is how long the applier has been behind its source while the status did not say so.
	BehindFor time.Duration

	// GitmirrorAbsent reports whether no gitmirror renews its Lease.
	GitmirrorAbsent bool

	// GitmirrorSilence is a gap in those renewals, which may be too short for an absence.
	GitmirrorSilence presence.Silence

	// Look has the live objects, if the next operation may be one at the deadline.
	Look Look
}

// Trigger is a trigger of any kind.
type Trigger struct {
	metav1.ObjectMeta
	Kind    string // such as FluxTrigger
	Suspend bool   // the trigger or its applier is paused, so no operation starts
	Pauses  Pauses // why Suspend is true
	Status  v1alpha1.TriggerStatus

	CorrectsDrift bool          // spec.driftCorrection
	Patience      time.Duration // how long a commit may wait for gitmirror's request; 0: unknown
	Deadline      time.Duration // spec.deadline
	HistoryLimit  int           // spec.historyLimit
}

// TriggerOf returns what the rules need of a trigger.
func TriggerOf(t v1alpha1.Trigger, meta metav1.ObjectMeta) Trigger {
	spec := t.Common()
	return Trigger{
		ObjectMeta: meta, Kind: v1alpha1.KindOf(t), Status: *t.Reported(),
		Suspend: spec.Suspend, CorrectsDrift: spec.DriftCorrection.Corrects(), Patience: patienceOf(spec),
		Pauses:       Pauses{OfTrigger: spec.Suspend, Details: spec.Pause},
		HistoryLimit: int(spec.HistoryLimit),
		Deadline:     cmp.Or(spec.Deadline, &metav1.Duration{Duration: v1alpha1.DefaultDeadline}).Duration,
	}
}

// String returns the trigger for messages.
func (t Trigger) String() string { return t.Kind + " " + t.Namespace + "/" + t.Name }

// Hold says how far the hold of a trigger on its applier is.
type Hold int

const (
	// NotHeld: the hold has not begun, or a part of it is missing.
	NotHeld Hold = iota

	// Suspending: the holder keeps the applier from applying on its own. Its controller has not handled that yet, so an apply may
	// still run.
	Suspending

	// Held: the controller has handled that. Nothing runs.
	Held

	// ResumedByOther: the applier was held, and another client resumed it. That client may have suspended it again.
	ResumedByOther
)

// Applier is what the holder knows about an applier. The zero Applier does not exist.
type Applier struct {
	Name     string // with its kind, such as "Kustomization team/app"; known also if the applier does not exist
	UID      string // empty if the applier does not exist
	Holder   string // the trigger that the applier names as its holder, see HeldBy; empty if none
	Marked   bool   // it has a mark of a hold that does not name a trigger
	Hold     Hold
	Suspend  bool   // it applies nothing on its own
	Owned    bool   // a holder set Suspend last
	Manager  string // the field manager, other than the holder, that applies Suspend; empty if none
	Baseline v1alpha1.Baseline
	Deleted  bool // it is being deleted
	Fenced   bool // it has GatedAnnotation

	// Rest is the reason of the condition Held while nothing is applied, and Halted says the same in a word, such as "suspended".
	Rest   v1alpha1.Reason
	Halted string

	SpecDigest string // identifies what the spec applies
	Ready      bool   // its last apply succeeded
	Applied    string // the revision that was applied last
	Tip        string // the revision that its source has now; empty if unknown
	Source     *v1alpha1.TriggerSource
	Paused     string // why no new revision arrives; empty if nothing prevents it
	Blocked    string // why a sync window lets it apply only what a user asks for; empty if none does

	TipAt     time.Time   // Tip was the newest commit then, or later; zero if that is unknown
	RanAt     metav1.Time // when its last run ended; zero if that is unknown
	Failure   *Failure    // nil unless its last run has tried a commit and failed
	Written   string      // stands in for Applied if no run has passed its health checks; may be empty
	Awaits    string      // what its run waits for, such as its health checks; empty if nothing
	HandsOver bool        // the holder can write its objects as it does

	Request string // the ReconcileID of a user's request on the applier itself; empty if it has none

	SourceFailure string // why its source cannot fetch or verify the newest commit; empty if it can

	Pinned    bool // a user has pointed it at a commit, a tag or a place that its HoldPolicy does not allow, for which gitmirror never asks
	OffTarget bool // its last run had another revision or source than its spec asks for, as after a rollback

	OverruledBy v1alpha1.Overrule // why none of its fields may be kept; empty if they may

	NeedsGitmirror bool // only gitmirror can tell whether Tip is due, so the clock of the deadline does not run

	InputsDigest string        // identifies what it reads besides its commit and its spec
	Needed       bool          // a dependent waits until it has applied Tip
	Undecided    bool          // it is not Ready and has not failed, and only a run changes that
	DriftAfter   time.Duration // how long after an operation it would correct drift if it were alone; 0: it would not

	MissedStart time.Time // when its controller started, and would have run it without the hold; zero if it has missed no such run

	NoDriftFor time.Duration // for this long no interval ends, because a check that has found no drift stands in for a run

	Charts            v1alpha1.ChartVersions // the versions that a plan is made with; InputsDigest identifies them
	FirstInputsDigest string                 // the inputs that need no apply if the hold begins now; empty if they do not count before an operation
}

// HeldBy returns how an applier names a trigger as its holder.
func HeldBy(cluster string, trigger types.UID) string { return cluster + "/" + string(trigger) }

// HeldByThis reports whether the applier names this trigger as its holder.
func (s State) HeldByThis() bool {
	return s.Applier.UID != "" && s.Applier.Holder == HeldBy(s.ClusterUID, s.Trigger.UID)
}

// Adopted reports whether the trigger has begun to hold, and has not ended.
func (s State) Adopted() bool { return slices.Contains(s.Trigger.Finalizers, v1alpha1.HoldFinalizer) }

// WasHeld reports whether the applier was found held before, and was not handed back since.
func (s State) WasHeld() bool {
	rest := s.Trigger.Status.AtRest
	return rest != nil && s.Applier.UID != "" && rest.ApplierUID == s.Applier.UID
}

// InFlight reports whether an operation is recorded and has not ended.
func (s State) InFlight() bool { return s.Trigger.Status.Operation.InFlight() }

// OnApplier reports whether op is about the applier that exists now, and not about an older one of the same name.
func (s State) OnApplier(op *v1alpha1.Operation) bool {
	return s.Applier.UID != "" && s.Applier.UID == op.ApplierUID
}

// Marked reports whether the applier has any mark of this trigger's hold. Then the trigger must hand it back before it goes.
func (s State) Marked() bool {
	a := s.Applier
	switch {
	case a.UID == "":
		return false
	case a.Holder != "":
		return s.HeldByThis() || s.Leaving() && s.Adopted() && s.unclaimed()
	}
	heldByOther := slices.ContainsFunc(s.Others, func(o State) bool { return o.Adopted() || o.WasHeld() || o.InFlight() })
	return a.Marked && (s.Adopted() || s.WasHeld() || !heldByOther)
}

// Visible reports whether the trigger may know about the applier. Without the grant, it may only if it holds the applier or is
// handing it back. Otherwise the status would tell whether the applier exists. The trigger's finalizer proves no hold, because
// a user of the trigger can write it.
func (s State) Visible() bool {
	return s.Granted || s.HeldByThis() || s.WasHeld() || s.InFlight() || s.Trigger.Status.ReleasingSince != nil
}

const (
	// maxSkew is how far the clocks of two holders may differ.
	maxSkew = 5 * time.Minute
	forever = 365 * 24 * time.Hour
)

// Since returns how long ago at was. A time that is too far in the future counts as very long ago, so that no deadline is
// missed because of a wrong clock.
func (s State) Since(at metav1.Time) time.Duration {
	if age := s.Now.Sub(at.Time); age >= -maxSkew {
		return age
	}
	return forever
}
