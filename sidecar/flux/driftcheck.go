package flux

import (
	"cmp"
	"slices"
	"time"

	kustomizev1 "github.com/fluxcd/kustomize-controller/api/v1"
	"github.com/fluxcd/pkg/apis/meta"
	apimeta "k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/internal/status"
)

// At the interval, the holder makes a drift check: it reads the objects, and computes one digest. If that equals the digest from before
// the last run, Flux has seen these very objects and has changed nothing, so the next run is left out. A digest from after a run would
// prove nothing, because it may have a change that came during the health checks. docs/adr/0032-drift-checks.md has the reasons.

const (
	// DriftCheckWithin is how long a check may take. Drift is due after that, also if the check has not ended.
	DriftCheckWithin = 15 * time.Second

	// runEvery is the number of intervals after which a run comes in any case. It finds what no object shows, such as a new mutating webhook.
	runEvery = 10
)

// DriftResult is what a check has found. A run follows each result except DriftUnchanged.
type DriftResult string

// The results of a check.
const (
	DriftUnchanged  DriftResult = "Unchanged"  // the run is left out
	DriftChanged    DriftResult = "Changed"    // an object, or what gitmirror says about edits, is not as before the last run
	DriftNewCommit  DriftResult = "NewCommit"  // the branch or the source is not at the applied commit
	DriftUnhealthy  DriftResult = "Unhealthy"  // a checked object or a dependency is not ready
	DriftMissing    DriftResult = "Missing"    // an object does not exist, or the app's account may not read it
	DriftReadFailed DriftResult = "ReadFailed" // a read has failed, or has taken too long
	DriftUnproven   DriftResult = "Unproven"   // there is no run to compare with
	DriftPeriodic   DriftResult = "Periodic"   // runEvery intervals have passed since the last run
)

// DriftResults are all results.
var DriftResults = []DriftResult{DriftUnchanged, DriftChanged, DriftNewCommit, DriftUnhealthy, DriftMissing, DriftReadFailed, DriftUnproven, DriftPeriodic}

// DriftCheck is a check that has ended.
type DriftCheck struct {
	After  string    // the token of the last operation when the check began; empty if there was none
	At     time.Time // when it began
	Digest string    // empty unless it has read all objects
	Result DriftResult
}

// DriftMemory is what one process knows about the checks of a trigger. Its loss costs one run.
type DriftMemory struct {
	Since  time.Time  // when the process began to act for the trigger
	Newest DriftCheck // zero before the first check has ended

	run          string // the token of the last operation that the process has resumed
	digestBefore string // of the newest check that had ended by then
}

// NoteResume must be called before the Kustomization is resumed for the operation with that token.
func (m *DriftMemory) NoteResume(token string) {
	if m.run != token {
		m.run, m.digestBefore = token, m.Newest.Digest
	}
}

// NeedsDriftCheck reports whether the interval is over, and no check has said whether a run follows.
func NeedsDriftCheck(seen Seen) bool {
	if seen.Trigger == nil {
		return false
	}
	s := Observe(seen)
	return s.awaitsDriftCheck() && s.untilInterval() <= 0
}

// checksDrift reports whether the trigger wants checks, and this holder can make them.
func (s State) checksDrift() bool {
	isWanted := s.Seen.Trigger.Spec.DriftCorrection == v1alpha1.DriftCorrectionEnabled && s.Applier.DriftAfter > 0
	return isWanted && s.Seen.Drift != nil && s.acts() && s.Applier.HandsOver
}

// awaitsDriftCheck reports whether a check decides on the next correction of drift. If not, the interval alone does.
func (s State) awaitsDriftCheck() bool {
	st := s.Trigger.Status
	isAtRest := s.WasHeld() && s.Applier.Ready && !s.InFlight() && !s.Trigger.Suspend
	keepsFields := st.Keep != nil || st.Kept != nil // a run that keeps a field proves nothing about the time after that
	if !s.checksDrift() || !isAtRest || keepsFields {
		return false
	}
	newest := s.newestDriftCheck()
	return newest == "" || newest == DriftUnchanged
}

// newestDriftCheck returns the result of the newest check since the last operation, or "".
func (s State) newestDriftCheck() DriftResult {
	if m := s.Seen.Drift; m != nil && m.Newest.After == s.lastToken() {
		return m.Newest.Result
	}
	return ""
}

func (s State) lastToken() string { return cmp.Or(s.Last(), &v1alpha1.Operation{}).Token }

// lastRunEnded returns when the last operation ended, or else the last run before the hold.
func (s State) lastRunEnded() metav1.Time {
	if last := s.Last(); last != nil && last.FinishedAt != nil {
		return *last.FinishedAt
	}
	return s.Applier.RanAt
}

// untilDrift returns how long the checks put the next correction of drift off.
func (s State) untilDrift() time.Duration {
	switch {
	case s.awaitsDriftCheck():
		return s.untilInterval() + DriftCheckWithin
	case s.Seen.Drift != nil: // for example, a field is kept since the last check
		return s.untilInterval()
	}
	return 0
}

// untilInterval returns the time until the present interval ends. It is not positive if that is over.
func (s State) untilInterval() time.Duration {
	return s.Applier.DriftAfter - s.Since(s.intervalBegan(s.lastRunEnded()))
}

// intervalBegan returns when the present interval began: with the end of the last run, or with a check that stands in for a run.
//
// A new process does not know the checks of the one before. It takes them as made, so that a restart resets no live change before its time.
func (s State) intervalBegan(ran metav1.Time) metav1.Time {
	m, interval := s.Seen.Drift, s.Applier.DriftAfter
	if s.newestDriftCheck() == DriftUnchanged {
		return metav1.NewTime(m.Newest.At)
	}
	mayHaveSkipped := s.checksDrift() && m.Since.After(ran.Time) && isRepeatable(s.Last()) && s.Trigger.Status.Due != v1alpha1.ApplyDrift
	if !mayHaveSkipped {
		return ran
	}
	skipped := min(m.Since.Sub(ran.Time)/interval, runEvery-1)
	return metav1.NewTime(ran.Add(skipped * interval))
}

// isRepeatable reports whether op has applied all objects just as the commit says, so that another run with the same objects would do
// the same. op may be nil.
func isRepeatable(op *v1alpha1.Operation) bool {
	if op == nil || op.Phase != v1alpha1.OperationSucceeded || !op.SelfContained {
		return false
	}
	isPlain := len(op.Keep) == 0 && op.Sparing == nil && op.HandOver == nil && op.By == ""
	return isPlain && status.IsAt(op.AppliedRevision, op.Commit)
}

// Surroundings are what a run depends on besides its commit, its spec, its inputs and its objects.
type Surroundings struct {
	Targets      []v1alpha1.GitTargetStatus   // of the GitTargets that name the trigger
	Dependencies []*kustomizev1.Kustomization // for each of DependenciesOf; nil if it does not exist
}

// DependenciesOf returns the names in spec.dependsOn.
func DependenciesOf(k *kustomizev1.Kustomization) (names []types.NamespacedName) {
	for _, d := range k.Spec.DependsOn {
		names = append(names, types.NamespacedName{Namespace: cmp.Or(d.Namespace, k.Namespace), Name: d.Name})
	}
	return names
}

// DriftPlan is a check whose objects are still to be read.
type DriftPlan struct {
	Kustomization *kustomizev1.Kustomization // a copy

	check        DriftCheck // it has a Result if a run follows whatever the objects are
	digestBefore string
	surroundings string // a digest
}

// PlanDriftCheck begins a check. NeedsDriftCheck must be true.
func PlanDriftCheck(seen Seen, around Surroundings) DriftPlan {
	s := Observe(seen)
	return DriftPlan{
		Kustomization: seen.Kustomization.DeepCopy(),
		check:         DriftCheck{After: s.lastToken(), At: s.Now, Result: s.whyRunFollows(around)},
		digestBefore:  seen.Drift.digestBefore,
		surroundings:  s.digestOfSurroundings(around),
	}
}

// whyRunFollows returns the result of a check if that does not depend on the objects, else "".
func (s State) whyRunFollows(around Surroundings) DriftResult {
	last, request := s.Last(), s.Trigger.Status.Request
	if !isRepeatable(last) || s.Seen.Drift.run != last.Token || s.Seen.Drift.digestBefore == "" {
		return DriftUnproven
	}
	sourceHasMoved := s.Applier.Tip != last.AppliedRevision || s.Applier.Applied != last.AppliedRevision
	branchHasMoved := request != nil && request.Commit != last.Commit // the source may not have fetched that yet
	switch {
	case sourceHasMoved, branchHasMoved:
		return DriftNewCommit
	case around.hasUndeployedEdits():
		return DriftChanged
	case !s.dependenciesAreReady(around):
		return DriftUnhealthy
	case s.Since(s.lastRunEnded()) >= runEvery*s.Applier.DriftAfter:
		return DriftPeriodic
	}
	return ""
}

func (around Surroundings) hasUndeployedEdits() bool {
	for _, target := range around.Targets {
		if len(target.Undeployed) > 0 {
			return true
		}
	}
	return false
}

// dependenciesAreReady leaves out a dependency with a readyExpr, whose version is in the digest.
func (s State) dependenciesAreReady(around Surroundings) bool {
	for i, d := range around.Dependencies {
		if d == nil {
			return false
		}
		isReady := apimeta.IsStatusConditionTrue(d.Status.Conditions, meta.ReadyCondition) && d.Status.ObservedGeneration == d.Generation
		if !isReady && s.Seen.Kustomization.Spec.DependsOn[i].ReadyExpr == "" {
			return false
		}
	}
	return true
}

// digestOfSurroundings has the edits that do not reach Git, also those of Helm's objects, which the inventory lacks. So a run follows
// each of them, and gitmirror can have it reset.
func (s State) digestOfSurroundings(around Surroundings) string {
	var parts []string
	for _, target := range around.Targets {
		parts = append(parts, jsonDigest(target.Refused), jsonDigest(target.Temporary))
	}
	for i, d := range around.Dependencies {
		if d != nil && s.Seen.Kustomization.Spec.DependsOn[i].ReadyExpr != "" {
			parts = append(parts, d.ResourceVersion)
		}
	}
	if copied := s.Seen.Copy; copied != nil && copied.Artifact != nil {
		parts = append(parts, copied.Artifact.Digest)
	}
	slices.Sort(parts) // the GitTargets come in any order
	return jsonDigest(parts)
}

// Judge ends the check. found has the objects that were read, and err says why others were not.
//
// Health is not compared with that before the run. An object may have been unhealthy then, have recovered in time, and be unhealthy again.
func (p DriftPlan) Judge(found map[v1alpha1.InventoryObject]Fingerprint, err error) DriftCheck {
	check := p.check
	if err != nil {
		check.Result = DriftReadFailed
		return check
	}
	parts, isHealthy := []string{p.surroundings}, true
	for _, o := range p.Objects() {
		live, exists := found[o]
		if !exists {
			check.Result = DriftMissing
			return check
		}
		parts, isHealthy = append(parts, live.digest), isHealthy && !live.isUnhealthy
	}
	check.Digest = jsonDigest(parts)
	switch {
	case check.Result != "":
	case check.Digest != p.digestBefore:
		check.Result = DriftChanged
	case !isHealthy:
		check.Result = DriftUnhealthy
	default:
		check.Result = DriftUnchanged
	}
	return check
}
