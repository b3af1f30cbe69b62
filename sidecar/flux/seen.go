package flux

import (
	"fmt"
	"time"

	kustomizev1 "github.com/fluxcd/kustomize-controller/api/v1"
	"github.com/fluxcd/pkg/apis/meta"
	sourcev1 "github.com/fluxcd/source-controller/api/v1"
	apimeta "k8s.io/apimachinery/pkg/api/meta"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/internal/applier/artifact"
	"github.com/holdfast-gitops/holdfast/internal/binding"
	"github.com/holdfast-gitops/holdfast/internal/status"
	"github.com/holdfast-gitops/holdfast/internal/status/presence"
	"github.com/holdfast-gitops/holdfast/sidecar/hold"
	"github.com/holdfast-gitops/holdfast/sidecar/round"
)

// Seen is what was read for one decision about a FluxTrigger.
type Seen struct {
	Now           time.Time                  // UTC
	FreshToken    string                     // unique; at most one write of a pass carries it
	ClusterUID    string                     // uid of the namespace kube-system
	Trigger       *v1alpha1.FluxTrigger      // nil: deleted
	KubeProvider  *v1alpha1.KubeProvider     // nil: there is none of that name
	Admitted      bool                       // the KubeProvider admits the trigger's namespace
	Kustomization *kustomizev1.Kustomization // nil: there is none
	GitRepository *sourcev1.GitRepository    // nil: there is none, the source is not traced to one, or Flux denies it
	Copy          *artifact.Copy             // nil: the Kustomization names no ExternalArtifact, or Flux denies it
	Binding       binding.Verdict
	Gate          hold.Gate

	// Stored is the trigger as the API server has it, if Trigger has an operation that is only in the holder's memory. Else it is nil.
	Stored *v1alpha1.FluxTrigger

	// Others are the other triggers that name the same Kustomization. Each has what decides whether it may hold it.
	Others []Seen

	// Appliers are all Kustomizations if this one is being deleted, else nil. ShowsDeletion says which list is new enough.
	Appliers []kustomizev1.Kustomization

	// NamespaceDeleted: the namespace of the Kustomization is being deleted.
	NamespaceDeleted bool

	// Turn is what the round on the source lets the trigger do.
	Turn round.Turn

	// Consumers says what else uses the source.
	Consumers Consumers

	// CommitStatusAlert names an Alert that sets a commit status for the Kustomization. It is empty if there is none.
	CommitStatusAlert string

	// InputVersions are the resourceVersions of the Kustomization's Inputs.
	InputVersions []string

	// Destination is the cluster in spec.kubeConfig of the Kustomization.
	Destination Destination

	// Changed are the SkipCandidates that users have changed, or may have changed.
	Changed []v1alpha1.ObjectReference

	// ChangedErr is why Changed may lack objects, or nil. ChangedErrFor is how long the reads for this request have failed.
	ChangedErr    error
	ChangedErrFor time.Duration

	// Look has the live objects, if the deadline has passed.
	Look hold.Look

	// Drift has the drift checks of this process. Nil: it makes none, and each interval ends with a run.
	Drift *DriftMemory

	// Frozen is the GitRepository that the operation in flight must freeze, or has frozen. Nil: there is none.
	Frozen *sourcev1.GitRepository

	// Waited is how long this process has seen what Unhandled returns now.
	Waited time.Duration

	// BehindFor is how long this process has seen that NewlyBehind is true.
	BehindFor time.Duration

	// GoneFor is how long this process has seen that NewlyGone is true.
	GoneFor time.Duration

	// UninstallWait is how long a stored hold still waits before it puts its finalizer back. See LostAllFinalizers.
	UninstallWait time.Duration

	// GitmirrorAbsent reports whether no gitmirror renews its Lease.
	GitmirrorAbsent bool

	// GitmirrorSilence is a gap in those renewals, which may be too short for an absence.
	GitmirrorSilence presence.Silence

	// Followed: this process has followed the operation in flight before.
	Followed bool

	// HandBackWithin is how long a hand-back may take. 0: ten minutes.
	HandBackWithin time.Duration

	Controller Controller
}

// Destination is the cluster that a Kustomization applies to. The zero Destination is its own.
type Destination struct {
	Address string // see address.Normal
	Problem string // why it is not known
}

// AppliesTo returns the address of the Destination. While that is not known, it returns the one from before, or one that is no
// cluster's.
func (s Seen) AppliesTo() string {
	switch before := s.Trigger.Status.Source; {
	case s.Destination.Problem == "":
		return s.Destination.Address
	case before != nil && before.Destination != "":
		return before.Destination
	}
	return "an unknown cluster"
}

// Controller is what is known about the kustomize-controller in this pod, and about the one that leads.
type Controller struct {
	// Leads: the controller in this pod leads, or there is no leader election.
	Leads bool

	// Elsewhere: the controller in this pod does not reconcile this Kustomization, because of its label selector or namespace.
	Elsewhere bool

	// Leader is the process that leads, as its Lease names it. Without leader election, it is this pod.
	Leader string

	// LedFor is how long this process has seen that leader.
	LedFor time.Duration

	// Elected is when that leader began to reconcile. It is zero without leader election.
	Elected time.Time

	// Lease is how long a process may still believe that it leads after it has lost the Lease. 0 without leader election.
	Lease time.Duration

	// Namespace is where the controller runs.
	Namespace string

	// Lockdown says which sources the controller denies.
	Lockdown Lockdown

	// CancelsHealthChecks: the controller stops its health checks when the Kustomization changes, also for a suspend (its
	// feature gate CancelHealthCheckOnNewRevision).
	CancelsHealthChecks bool

	// CachesSources: the controller reads GitRepositories from a cache, which may be old (without its feature gate
	// DirectSourceFetch).
	CachesSources bool

	// Proxy says whether the controller sees the views of local holds.
	Proxy Proxy

	// Marks: the holder can write the Kustomization's objects with the account that the controller uses for them.
	Marks bool

	// HandsOver: the holder can also hand their edited fields over.
	HandsOver bool

	// Heartbeat is namespace and name of the Lease of this holder.
	Heartbeat string
}

// HoldsNothing reports whether the trigger of s has nothing to hand back: it has no finalizer and no operation, its status
// names no applier, and the Kustomization has no mark that may be this trigger's. A user may have removed the finalizer.
func HoldsNothing(seen Seen) bool {
	s := Observe(seen)
	c := status.Get(s.Trigger.Status.Conditions, v1alpha1.ConditionHeld)
	return !s.Adopted() && !s.InFlight() && !s.Marked() && (c == nil || c.Reason == string(v1alpha1.ReasonNotReferenced))
}

// Visible returns k, the Kustomization that the trigger of s names, if the trigger may know about it; else nil.
func Visible(seen Seen, k *kustomizev1.Kustomization) *kustomizev1.Kustomization {
	if seen.Kustomization = k; !Observe(seen).Visible() {
		return nil
	}
	return k
}

// Unhandled returns the newest token or generation of k if kustomize-controller has not handled it, else "". k may be nil.
func Unhandled(k *kustomizev1.Kustomization) string {
	switch {
	case k == nil:
		return ""
	case handledToken(k) != requested(k):
		return requested(k)
	case lags(k):
		return fmt.Sprint(requested(k), " ", k.Generation)
	}
	return ""
}

// lags reports whether k is Ready for an old generation. kustomize-controller leaves it so if its cache lacked the end of
// the run when it handled the suspend. Flux then runs no dependent of k. Under a local hold, a new generation needs a run.
func lags(k *kustomizev1.Kustomization) bool {
	observed := k.Status.ObservedGeneration
	return !hasView(k) && observed != 0 && observed < k.Generation && apimeta.IsStatusConditionTrue(k.Status.Conditions, meta.ReadyCondition)
}
