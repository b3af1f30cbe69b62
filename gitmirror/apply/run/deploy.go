// Package run answers three questions about the edits that no run has dealt with: whether the applier must run at all
// (deploy.go, release.go), what it must be given so that it can remove it (run.go), and which fields must stay (keep.go).
//
// The answers name objects and paths, never values. gitmirror/apply decides when to ask. The package only reads. If Git cannot
// tell, a commit counts as a push.
package run

import (
	"cmp"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/types"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/gitmirror/ledger"
	"github.com/holdfast-gitops/holdfast/gitmirror/pullrequest"
	"github.com/holdfast-gitops/holdfast/internal/binding"
	"github.com/holdfast-gitops/holdfast/internal/object"
)

// Range is the commits after From, up to To. Those of Writers and Listed are edits, and all others count as pushes.
type Range struct {
	From, To    string
	Writers     []types.NamespacedName
	Listed      []v1alpha1.CommittedEdit // they may be older than this process
	WithEffects bool                     // also an edit that needs a run is no push
	NotBefore   time.Time                // an older edit is a push, because it may not be live any more. Optional
}

// Git answers questions about the commits of an applier.
type Git interface {
	// AreEdits reports whether no push changes what the applier reads.
	AreEdits(in Range) bool
	// Pushed returns what pushes change in an object. A change without a path is about all of it.
	Pushed(in Range, id object.Identity) ([]object.Change, error)
	// Differing returns the objects that differ between two commits.
	Differing(from, to string) ([]object.Identity, error)
	// Documents returns how those of ids are rendered that a commit has.
	Documents(commit string, ids []object.Identity) (map[object.Identity]map[string]any, error)
	// Includes reports whether a commit has all of an older one.
	Includes(newer, older string) bool
}

// Seen is the input of Decide.
type Seen struct {
	binding.Settings
	Status  *v1alpha1.TriggerStatus
	ArgoCD  bool
	Git     Git
	Commits Range // To is the tip
	Proven  Proof // of the last Plan; zero after a start

	Edits []ledger.Undeployed        // of the targets that bind the trigger, oldest first
	Meant []v1alpha1.ObjectReference // objects whose refused edits a run is to end
	Asked bool                       // a user waits for the deploy of the tip

	InReview []pullrequest.Object // of all open requests
}

// Proof says that the commits after that of the last run, up to To, need no run.
type Proof struct {
	Ran, To   string
	operation string // the token of that run

	written     string // as Seen.lastWritten returns them
	failedEarly bool
}

// Plan has the answers for the tip.
type Plan struct {
	Proof Proof
	Live  bool // the cluster has the tip already
	Full  bool // the edits need a run, because a status cannot list more

	Cleared bool // the caller sets it when it lets a user's request or a hand-back go on

	seen     Seen
	releases map[v1alpha1.NamespacedReference]release
}

// Decide returns the Plan.
func Decide(s Seen) Plan {
	p := Plan{seen: s}
	if s.Settings == (binding.Settings{}) || s.Status.AtRest == nil || s.Commits.To == "" {
		return p
	}
	op := s.Status.Operation
	if op != nil && op.Origin == v1alpha1.OriginExternal {
		p.seen.Commits.NotBefore = op.RequestedAt.Time
	}
	p.Proof, p.Full = s.proof(), isFull(s.Edits)
	if s.Git.AreEdits(p.after(p.Proof.To)) {
		p.Proof.To = s.Commits.To
	}
	p.releases = p.judgeReleases()
	unfinished := op != nil && op.Phase != v1alpha1.OperationSucceeded && op.Retry == nil // the applier alone would not leave it at that
	p.Live = p.defers() && p.Proof.To == s.Commits.To && !unfinished && !slices.ContainsFunc(s.Edits, needsRun)
	return p
}

// needsRun reports whether the cluster differs from the branch in an edit.
func needsRun(u ledger.Undeployed) bool { return u.TakenBack() || u.State == v1alpha1.EditOvertaken }

func (p Plan) defers() bool {
	return p.seen.RunsOnlyIfNeeded() && !p.Full && !p.seen.Asked
}

// after returns the range from a commit to the tip.
func (p Plan) after(commit string) Range {
	commits := p.seen.Commits
	commits.From = commit
	return commits
}

// proof returns what is known of the commits since the last run. The newest request keeps that through a restart.
func (s Seen) proof() Proof {
	proof, op, request := Proof{Ran: s.Status.AtRest.Commit}, s.Status.Operation, s.Status.Request
	if op.InFlight() && s.Proven != (Proof{}) { // it may yet be withdrawn
		return s.Proven
	}
	if op != nil && op.Phase.Final() {
		proof.operation = op.Token
		if op.Phase == v1alpha1.OperationFailed {
			proof.Ran = op.Commit
		}
	}
	proof.written, proof.failedEarly = s.lastWritten()
	switch {
	case s.Proven.Ran == proof.Ran && s.Proven.operation == proof.operation:
		proof.To = s.Proven.To
	case s.skippedRun() && request.EditedSince == proof.Ran:
		proof.To = request.Commit
	default:
		proof.To = proof.Ran
	}
	return proof
}

// skippedRun reports whether the newest request needed no run, and none has come since.
func (s Seen) skippedRun() bool {
	op, request := s.Status.Operation, s.Status.Request
	if request == nil {
		return false
	}
	answer := cmp.Or(s.Status.LastHandledRequest, &v1alpha1.HandledRequest{})
	followsEdits := s.RunsOnlyIfNeeded() && s.Status.AtRest != nil && request.EditedSince == s.Status.AtRest.Commit
	foundNoDrift := followsEdits && request.Reason == v1alpha1.ApplyDrift && answer.ID == request.ID && answer.Outcome == v1alpha1.OutcomeCurrent
	if !request.NoRun && !foundNoDrift {
		return false
	}
	return op == nil || !request.RequestedAt.Before(&op.RequestedAt)
}

// Owed reports whether the newest request has left edits undeployed that need a run now. stuck reports whether runs must spare
// objects for edits that the branch lacks.
func (p Plan) Owed(stuck bool) bool {
	if p.seen.skippedRun() {
		return !p.Live
	}
	request := p.seen.Status.Request
	return request != nil && !stuck && slices.ContainsFunc(p.seen.Edits, func(u ledger.Undeployed) bool {
		wanted := needsRun(u) || !p.defers()
		return wanted && u.State != v1alpha1.EditApplied && u.Edit != "" && u.IsIn(request.Spare)
	})
}

// lateFailures are the reasons of a Kustomization's condition Ready after a run that has written all objects.
var lateFailures = []string{"HealthCheckFailed", "HealthCheckCanceled", "PruneFailed"}

// RunOf returns the newest operation of a trigger, which must have one.
func RunOf(st *v1alpha1.TriggerStatus) ledger.Run {
	op := st.Operation
	unhealthy := op.Result == v1alpha1.ReasonNotReady && st.AtRest != nil && slices.Contains(lateFailures, st.AtRest.ReadyReason)
	run := ledger.Run{Began: op.RequestedAt.Time, Applied: unhealthy || op.Phase == v1alpha1.OperationSucceeded, HandOver: op.HandOver}
	for _, o := range cmp.Or(op.Sparing, &v1alpha1.Sparing{}).Objects {
		run.Spared = append(run.Spared, o.ObjectReference)
	}
	return run
}

// earlyFailures are the reasons of that condition after a run that has not.
var earlyFailures = []string{buildFailed, "ArtifactFailed", "ReconciliationFailed"}

const buildFailed = "BuildFailed"

// lastWritten reports whether the last run has failed before it had written all objects. It then returns the newest commit whose
// pushes are written, or "" if that was before the hold.
func (s Seen) lastWritten() (commit string, failedEarly bool) {
	switch op := s.Status.Operation; {
	case op == nil:
		return "", slices.Contains(earlyFailures, s.Status.AtRest.ReadyReason)
	case op.Phase != v1alpha1.OperationFailed, RunOf(s.Status).Applied:
		return "", false
	case s.Proven.failedEarly:
		return cmp.Or(s.Proven.written, s.Status.AtRest.Commit), true
	}
	return cmp.Or(s.Proven.To, s.Status.AtRest.Commit), true
}

// unwritten returns the commits that may have pushes which no run has written.
func (p Plan) unwritten() Range {
	if p.Proof.failedEarly {
		return p.after(p.Proof.written)
	}
	return p.after(p.Proof.To)
}
