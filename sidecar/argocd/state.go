package argocd

import (
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"strings"
	"time"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/internal/app/gitsource"
	"github.com/holdfast-gitops/holdfast/internal/argocd"
	"github.com/holdfast-gitops/holdfast/internal/binding"
	"github.com/holdfast-gitops/holdfast/internal/status"
	"github.com/holdfast-gitops/holdfast/internal/status/presence"
	"github.com/holdfast-gitops/holdfast/sidecar/hold"
)

// Seen is what was read for one decision about an ArgoCDTrigger.
type Seen struct {
	Now          time.Time               // UTC
	FreshToken   string                  // unique; at most one write of a pass carries it
	ClusterUID   string                  // uid of the namespace kube-system
	Trigger      *v1alpha1.ArgoCDTrigger // nil: deleted
	KubeProvider *v1alpha1.KubeProvider  // nil: there is none of that name
	Admitted     bool                    // the KubeProvider admits the trigger's namespace
	Application  *argocd.Application     // nil: there is none
	Parent       *argocd.Application     // of spec.parentRef; nil: there is none. It was read before Application
	Project      *argocd.AppProject      // nil: it is not needed (see NeedsProject), or cannot be read
	Binding      binding.Verdict
	Gate         hold.Gate
	Others       []Seen // the other triggers that name the same Application
	Lease        string // namespace and name of this holder's Lease

	// BehindFor is how long this process has seen that NewlyBehind is true.
	BehindFor time.Duration

	// GitmirrorAbsent reports whether no gitmirror renews its Lease.
	GitmirrorAbsent bool

	// GitmirrorSilence is a gap in those renewals, which may be too short for an absence.
	GitmirrorSilence presence.Silence

	// ComparedBefore reports whether this holder has lately seen Argo CD compare the operation's commit, as the tip of the branch.
	ComparedBefore bool

	// ParentTriggers are the triggers that name Parent.
	ParentTriggers []v1alpha1.ArgoCDTrigger

	// WebhookAnswers reports whether the injector has answered a test of its webhook for local holds. See NeedsProof.
	WebhookAnswers bool

	// MovedTo is the address of the Application's cluster, if that has taken over the name of a connected one.
	MovedTo string

	// HandsOver reports whether the holder can write the Application's objects as Argo CD does.
	HandsOver bool

	// Settings is the data of argocd-cm. It is nil if the holder may not read that.
	Settings map[string]string

	// Claims is nil unless the Application deploys to another cluster, and the holder can write there.
	Claims *v1alpha1.Claims

	// Unchanged are the DriftCandidates and StayingCandidates whose live state only Argo CD, committed edits and refused edits
	// that stay have changed.
	Unchanged []v1alpha1.ObjectReference

	// Look has the live objects, if the deadline has passed.
	Look hold.Look

	// HandBackWithin is how long a hand-back may take. 0: ten minutes.
	HandBackWithin time.Duration
}

// State is what the rules decide by: what was read, and what Observe has concluded from it.
type State struct {
	hold.State
	Seen Seen

	// Run says how far the operation in flight is.
	Run Run

	// Other is a sync of another client that has not ended. Nil: there is none.
	Other *argocd.OperationState

	// Parent is what status.parent must say.
	Parent *v1alpha1.ParentSync

	choice  choice
	syncOff v1alpha1.SyncOff
}

// Run says how far an operation is.
type Run int

const (
	// Gone: the Application of the operation does not exist any more.
	Gone Run = iota

	// Recorded: the Application does not know the operation. Either it was not written yet, or that write was lost.
	Recorded

	// Asked: the application-controller has not begun the sync.
	Asked

	// Syncing: the sync is running.
	Syncing

	// Blocked: a sync window keeps the sync from running.
	Blocked

	// Abandoned: another client removed `.operation` from the Application, so the application-controller does not continue the
	// sync.
	Abandoned

	// Ended: the sync has ended.
	Ended
)

const (
	// refreshAnnotation asks Argo CD to compare the Application with Git. Argo CD removes it when it has done so, whatever its
	// value is.
	refreshAnnotation = "argocd.argoproj.io/refresh"

	// tokenPrefix starts every token of a holder.
	tokenPrefix = "holdfast-"

	// handBackWithin is how long a hand-back may take if Seen does not say it.
	handBackWithin = 10 * time.Minute

	// maxIgnored is how many rules for ignored fields the trigger's status repeats.
	maxIgnored = 100

	// blockedMessage is how the application-controller begins the message of a sync that a sync window blocks.
	blockedMessage = "Sync operation blocked by sync window"

	// branchCachedFor is how long Argo CD, by default, compares with a commit before it resolves the branch again.
	branchCachedFor = 3 * time.Minute

	// wakeAfter is how long the application-controller may take to begin a sync.
	wakeAfter = 10 * time.Second

	// blockedFor is how long a sync may be blocked. The application-controller says so at first of each sync in a window that allows
	// only manual ones.
	blockedFor = 10 * time.Second
)

// Observe returns the state of a trigger that exists.
func Observe(seen Seen) State {
	t, a := seen.Trigger, seen.Application
	ref := t.Spec.ApplicationRef
	s := State{Seen: seen, State: hold.State{
		Now: seen.Now, FreshToken: seen.FreshToken, ClusterUID: seen.ClusterUID, HandBackWithin: cmp.Or(seen.HandBackWithin, handBackWithin), Lease: seen.Lease,
		Trigger: hold.TriggerOf(t, t.ObjectMeta),
		Binding: seen.Binding, Gate: seen.Gate, GitmirrorAbsent: seen.GitmirrorAbsent, GitmirrorSilence: seen.GitmirrorSilence, Look: seen.Look,
		Granted: hold.Grants(t, seen.KubeProvider, seen.Admitted, ref.Namespace), BehindFor: seen.BehindFor,
		Applier: hold.Applier{Name: "Application " + ref.Namespace + "/" + ref.Name, Rest: v1alpha1.ReasonAutomatedSyncOff, Halted: "without automated sync"},
	}}
	for _, o := range seen.Others {
		s.Others = append(s.Others, Observe(o).State)
	}
	if a != nil {
		s.observe(a)
	}
	s.Unfit = s.unfit()
	return s
}

// observe adds what the Application says.
func (s *State) observe(a *argocd.Application) {
	to := &s.Applier
	s.Parent = s.parentSync()
	to.UID = string(a.UID)
	to.SpecDigest = s.digestOf(s.withoutParentsValues(a))
	to.Fenced = a.Annotations[v1alpha1.GatedAnnotation] == s.Trigger.Namespace+"/"+s.Trigger.Name
	s.observeHold(a)
	to.Source, to.Tip = s.Seen.published(), a.SeenRevision()
	to.HandsOver = s.Seen.HandsOver
	if to.Source != nil {
		to.Source.HandsOver, to.Source.Claims = to.HandsOver, s.Seen.Claims
	}
	if at := a.Status.ReconciledAt; !at.IsZero() {
		to.TipAt = at.Add(-branchCachedFor)
	}
	to.Blocked = blockingWindow(s.Seen.Project, a, s.Now)
	if s.WasHeld() {
		to.Holder = hold.HeldBy(s.ClusterUID, s.Trigger.UID)
	}
	op, state := s.Trigger.Status.Operation, a.Status.OperationState
	if s.InFlight() && s.OnApplier(op) {
		s.Run = runOf(op, a, s.Now)
	}
	if !s.InFlight() || s.Run == Recorded {
		s.Other = unended(a, s.Now)
	}
	// The baseline identifies the newest sync that has ended.
	if rest := s.Trigger.Status.AtRest; rest != nil {
		to.Baseline = rest.Baseline
	}
	if state != nil && state.Phase.Completed() {
		to.Baseline = v1alpha1.Baseline{Sync: identity(state)}
		to.Ready = state.Phase == argocd.Succeeded
	}
	if n := len(a.Status.History); n > 0 {
		to.Applied, to.Baseline.HistoryTotal = a.CommitOf(a.Status.History[n-1]), a.Status.History[n-1].ID+1
	}
	if last := s.Last(); last != nil && last.Before.HistoryTotal == to.Baseline.HistoryTotal { // no full sync came since
		to.Applied = last.AppliedRevision
	}
	s.observeCommits()
	s.observeSync(a)
	s.observeCharts(a)
	to.Hold, to.DriftAfter = s.holdOf(a), s.healAfter(a)
	to.NeedsGitmirror = s.leavesTipToGitmirror()
	if s.rollbackMeetsClaims() {
		to.OverruledBy = v1alpha1.OverruleRollback
	}
}

// observeHold adds which hold the Application has and must have, and how its team has stopped or pinned it.
func (s *State) observeHold(a *argocd.Application) {
	to, isLocal := &s.Applier, s.Trigger.Status.Hold.IsLocal()
	s.syncOff = s.meaningOfSyncOff(a)
	s.choice = s.chooseHold(a)
	s.observePause(a)
	to.Suspend = !a.Automates() || s.dropsSyncs()
	to.Owned = turnedOff(a) || isLocal && a.Automates()
	to.Marked = (to.Owned || isLocal) && s.Adopted() // a trigger that waits in line has turned nothing off
	isPinned := s.Binding.Reason == v1alpha1.ReasonSourceMismatch && a.LooksPinned()
	to.Pinned = isPinned || s.Binding.Withdrawn
	if isPinned && s.Granted {
		to.OverruledBy = v1alpha1.OverrulePin
	}
	if s.dropsSyncs() && a.Automates() {
		to.Rest, to.Halted = v1alpha1.ReasonHeldLocally, "under a local hold"
	}
	switch last := s.Last(); {
	case last != nil:
		to.OffTarget = last.OffTarget
	case s.hasParentsValues(a) && !a.HasRestoredEarlierSync(): // only a rollback makes other values a reason to sync
		to.OffTarget = isLocal && a.SyncedOtherSourceBesideValues()
	default:
		to.OffTarget = isLocal && a.SyncedOtherSource()
	}
}

// observeSync adds what the newest sync waits for, or how it ended. Automated sync does not try a failed commit again.
func (s *State) observeSync(a *argocd.Application) {
	to, state := &s.Applier, a.Status.OperationState
	if state == nil {
		return
	}
	if state.FinishedAt != nil {
		to.RanAt = *state.FinishedAt
	}
	if what, waits := strings.CutPrefix(state.Message, "waiting for "); waits && state.Phase == argocd.Running {
		to.Awaits = fmt.Sprintf("the hooks and health checks of the running sync (%.300s)", what)
	}
	if commit := a.LastSync().Commit(); commit != "" && state.Phase.Completed() && state.Phase != argocd.Succeeded {
		to.Failure = &hold.Failure{Commit: commit}
	}
}

// holdOf returns how far the trigger's hold on a is. The refresh that begins a hold leaves no trace on a. So the trigger's status
// says whether the holder has asked for it.
func (s *State) holdOf(a *argocd.Application) hold.Hold {
	said := s.Trigger.Status.Conditions
	held := status.Get(said, v1alpha1.ConditionHeld)
	asked := status.IsTrue(said, v1alpha1.ConditionConfigured) && held != nil && held.Reason == string(v1alpha1.ReasonSuspending)
	switch {
	case s.holdsLocally() && !s.WasHeld() && s.Other != nil: // an automated sync has begun before
		return hold.Suspending
	case s.holdsLocally():
		return hold.Held
	case a.Automates() && s.WasHeld() && !s.Trigger.Status.Hold.IsLocal():
		return hold.ResumedByOther
	case a.Automates():
		return hold.NotHeld
	case strings.HasPrefix(a.Annotations[refreshAnnotation], tokenPrefix):
		return hold.Suspending
	case asked && s.Other != nil: // it may be an automated sync that began before
		return hold.Suspending
	case asked, status.IsTrue(said, v1alpha1.ConditionHeld):
		return hold.Held
	}
	return hold.NotHeld
}

// runOf returns how far op is, which is about a.
func runOf(op *v1alpha1.Operation, a *argocd.Application, now time.Time) Run {
	switch state := a.Status.OperationState; {
	case state == nil || state.Operation.InitiatedBy.Username != op.Token:
		if a.Operation != nil && a.Operation.InitiatedBy.Username == op.Token {
			return Asked
		}
		return Recorded
	case state.Phase.Completed():
		return Ended
	case unended(a, now) == nil:
		return Abandoned
	case isBlocked(state) && now.Sub(state.StartedAt.Time) >= blockedFor:
		return Blocked
	}
	return Syncing
}

// isBlocked reports whether a sync window keeps a sync from its beginning. One that has begun continues after the window.
func isBlocked(state *argocd.OperationState) bool {
	began := state.SyncResult != nil && len(state.SyncResult.Resources) > 0
	return state.Phase == argocd.Running && strings.HasPrefix(state.Message, blockedMessage) && !began
}

// unended returns the operation of a that has not ended, or nil. If `.operation` was removed, the application-controller may still
// finish what it is doing at that moment, but begins nothing more.
func unended(a *argocd.Application, now time.Time) *argocd.OperationState {
	state := a.Status.OperationState
	switch {
	case a.Operation != nil && (state == nil || state.Phase.Completed()):
		return &argocd.OperationState{Operation: *a.Operation, Phase: argocd.Running}
	case state == nil, state.Phase.Completed(), a.Operation == nil && now.Sub(state.StartedAt.Time) >= hold.ResolveDeadline:
		return nil
	}
	return state
}

// identity identifies an operation of an Application. Its time is in whole seconds.
func identity(state *argocd.OperationState) string {
	return state.StartedAt.UTC().Format(time.RFC3339) + " " + initiator(state.Operation)
}

// initiator returns who started an operation, for messages.
func initiator(op argocd.Operation) string {
	if op.InitiatedBy.Automated && op.InitiatedBy.Username == "" {
		return "automated sync"
	}
	return cmp.Or(op.InitiatedBy.Username, "an unknown client")
}

// turnedOff reports whether a holder has turned the automated sync of a off.
func turnedOff(a *argocd.Application) bool {
	_, ok := a.Annotations[v1alpha1.AutomatedSyncAnnotation]
	return ok
}

// Source returns the folder and branch that a GitTarget of the trigger must write, or nil if there are none.
func (s Seen) Source() *binding.Source {
	source := gitsource.BoundSource(s.Application)
	if s.Trigger != nil && s.Trigger.Spec.ParentRef != nil {
		source = gitsource.ChildSource(s.Application, s.Parent)
	}
	if source != nil && s.MovedTo != "" {
		source.Destination = s.MovedTo
	}
	return source
}

// published returns Source for the trigger's status. Its branch is the one that the GitTargets write, because the Application
// may only say HEAD.
func (s Seen) published() *v1alpha1.TriggerSource {
	a, source, branch := s.Application, s.Source(), s.Binding.Branch
	if source == nil {
		return nil
	}
	published := &v1alpha1.TriggerSource{URL: status.Redact(source.URL), Branch: branch, Path: source.Path, Destination: source.Destination, Namespace: a.Spec.Destination.Namespace}
	published.Paths, published.ValueFiles, published.HasChildren = source.Paths, source.ValueFiles, a.HasChildren()
	published.Replaces = a.HasSyncOption(argocd.Replace) || a.HasSyncOption(argocd.Force)
	ignored := a.IgnoredFields(s.Settings)
	published.Ignored = ignored[:min(len(ignored), maxIgnored)]
	return published
}

// digestOf identifies what the spec of an Application applies. It stays the same when a user turns automated sync off. Argo CD then
// removes a syncPolicy that has become empty, and stored digests tell an empty one from none.
func (s State) digestOf(a *argocd.Application) string {
	if a.Spec.SyncPolicy == nil {
		before := &argocd.Application{Spec: a.Spec}
		before.Spec.SyncPolicy = &argocd.SyncPolicy{}
		if handled, _ := s.handledDigests(); handled == specDigest(before) {
			return handled
		}
	}
	return specDigest(a)
}

// specDigest identifies what a's spec applies. It leaves out what only decides when a syncs on its own.
func specDigest(a *argocd.Application) string {
	spec := a.Spec
	spec.IgnoreDifferences = nil
	if spec.Source != nil { // ref means nothing there, and stored digests lack it
		spec.Source = new(*spec.Source)
		spec.Source.Ref = ""
	}
	if spec.SyncPolicy != nil {
		policy := *spec.SyncPolicy
		policy.Automated, policy.Retry = nil, nil
		spec.SyncPolicy = &policy
	}
	text, _ := json.Marshal(spec) // no Application that was read fails
	sum := sha256.Sum256(text)
	return "sha256:" + hex.EncodeToString(sum[:16])
}
