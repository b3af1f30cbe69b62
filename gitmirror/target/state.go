package target

import (
	"iter"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/gitmirror/authors/credit"
	"github.com/holdfast-gitops/holdfast/gitmirror/ledger"
	"github.com/holdfast-gitops/holdfast/gitmirror/pullrequest"
	"github.com/holdfast-gitops/holdfast/internal/capture"
	"github.com/holdfast-gitops/holdfast/internal/object"
	"github.com/holdfast-gitops/holdfast/internal/writeback"
)

// State is everything the core knows of a target. It is not safe for concurrent use.
type State struct {
	// Ledger has the edits. The shell reads it, and reports to it what Git and Helm say.
	Ledger *ledger.Ledger

	spec     Spec
	stopping bool

	inFlight  int // number of changes between their watch and the branch worker
	editors   capture.Editors
	rewrites  capture.Rewrites
	added     capture.Added
	starts    capture.Starts
	additions []addition
	unproven  int // see maxUnproven

	overwrites []Notice     // wait for the next WorldObserved
	missed     []missedEdit // newest first

	restores    []*expectedRestore
	beforeEdits pastObjects // see ObjectsBeforeEdits

	succeeded []string // the names of the GitTargets whose records this one has taken over

	resumption      resumption
	comparison      comparison
	addedResources  resourceSet  // their watches have begun after the newest EditSearch
	addedAt         time.Time    // when the first of those watches began
	searchingValues *ledger.Edit // the edit of the running ValuesSearch, until ValuesSubmitted; may be nil
	folder          folder
	told            told
	pullRequests    PullRequests
	notedRequests   *pullrequest.State // the newest that the ledger has got
	checked         string             // the applied commit of the newest Check
	confirmed       string             // the newest Spec.Confirmed that was used
	started         time.Time          // in whole seconds, as the times of a status
	rewoundAt       time.Time          // see Report.RewoundAt
	syncBegan       time.Time          // see SyncSeen
	sampled         samples

	now time.Time // the time of the current step
	out Effects   // the effects of the current step
}

// New returns the state of a target that starts. before is what the last process has reported.
func New(spec Spec, before v1alpha1.GitTargetStatus, now time.Time) *State {
	s := &State{spec: spec, editors: capture.Editors{LeftOut: before.LeftOut}, Ledger: ledger.Open(before)}
	s.comparison.since, s.notedRequests = now, &pullrequest.State{} // no snapshot has this one, so the first is followed
	s.confirmed, s.started = spec.Confirmed, now.Truncate(time.Second)
	s.resumption.watches = map[string]*position{}
	s.pullRequests.State = pullrequest.Stored(before)
	s.missed = loadMissed(before)
	s.comparison.withdrawnAt = withdrawalIn(before)
	return s
}

// Event is an input of Step. Its method fold applies it to the State. A Kubernetes Event is a Notice here.
type Event interface{ fold(s *State) }

// Effects are what the shell does after a step. The zero Effects ask for nothing.
type Effects struct {
	News  bool       // the Report may have changed
	Watch []Resource // after Set, and after FolderRead if it is not nil: the resources to watch from now on

	Await        *Change       // goes on to wait for its author
	Edits        []ledger.Edit // go to the branch worker
	Park         []ledger.Edit // go to the worker's journal at once, and wait there for their Helm values
	Unpark       ledger.ID     // a parked edit to remove from the journal
	Yield        *Yield        // goes to the branch worker at once
	Explanation  *ledger.Edit  // has the Reason for an edit of its object by its author, which the branch worker may still collect
	Outdated     bool          // answers RestoreAsked: the undo must be planned again
	NotPermanent error         // answers PermanenceAsked and ForceAsked; nil if the edits are on their way to Git
	NotDebugging error         // answers DebugAsked; nil if the wish is carried out
	Credited     credit.Author // answers Attributed in the mode Watch; zero unless an editor is proven
	Notices      []Notice
	Resets       []ledger.ResetField      // answers ResetsJudged
	Upgrading    []v1alpha1.CommittedEdit // answers Ticked: their releases are to be read now

	EditSearch   *EditSearch       // to run in the background
	ValuesSearch *ValuesSearch     // to run in the background; ValuesSearched and ValuesSubmitted follow
	AskAgain     time.Time         // when to send FoundAttributed again for this object; zero if that is not needed
	Check        *Check            // to run in the background
	Deleted      *writeback.Intent // a deletion to remember for the plans of the branch worker

	// These are for the log and the metrics.
	Skipped    capture.Skip
	Unproven   *object.Identity // its change is left out although a person may have made it
	Refused    []ledger.Record
	Unreported uint64 // number of refused edits that get no Notice
}

// Notice is a Kubernetes Event for the user.
type Notice struct {
	Object  object.Identity
	Reason  v1alpha1.Reason
	Message string
	Field   string // the field of a live object that Message names, or ""; its path may have a secret

	// FoundAtEachStart means that no record has the problem, so each new gitmirror finds it again.
	FoundAtEachStart bool
}

// Step folds one event into s, and returns what to do.
func (s *State) Step(now time.Time, e Event) Effects {
	s.now = now
	e.fold(s)
	s.expireRestores()
	out := s.out
	s.out = Effects{}
	return out
}

func (s *State) tell(n Notice) { s.out.Notices = append(s.out.Notices, n) }

// Snapshot is the part of a State that other goroutines read.
type Snapshot struct {
	InFlight  bool // changes are between their watch and the branch worker, or holdfast undo is about to write
	Restoring bool // holdfast undo is about to write
	Editors   capture.Editors
	Starts    capture.Starts
	Debugging ledger.DebugSessions
	Checked   string // the applied commit of the newest Check
}

// Snapshot returns the Snapshot. Later steps do not change it.
func (s *State) Snapshot() Snapshot {
	restoring := s.awaitsRestore()
	inFlight := s.inFlight > 0 || s.applyWaitsForValues() || restoring
	return Snapshot{InFlight: inFlight, Restoring: restoring, Editors: s.editors, Starts: s.starts, Debugging: s.Ledger.Debugging(), Checked: s.checked}
}

// Set says that the target has these settings now.
type Set struct{ Spec Spec }

func (e Set) fold(s *State) {
	was, is := s.spec, e.Spec
	s.out.News = was.Compare != is.Compare || was.Applied != is.Applied || was.Confirmed != is.Confirmed
	s.out.News = s.out.News || was.Settled != is.Settled
	if was.Applied != is.Applied {
		s.sampled.appliedAt = s.now
	}
	s.spec = is
	s.Ledger.Follow(is.HandsOver, s.now)
	s.setStayTerms(was)
	s.followPredecessors(was)
	s.editors = s.editors.WithList(is.Editors)
	s.editors.NeedsCreator = is.Triggered
	s.noteAddedResources(was.Resources)
	s.chooseVersions(was.Resources)
}

// Stopping says that gitmirror ends. Changes still go on to the branch worker, and no other work begins.
type Stopping struct{}

func (Stopping) fold(s *State) { s.stopping = true }

// World is what the shell sees around a target, at the moment of a step.
type World struct {
	Branch      Branch
	Streams     []Stream
	Unserved    bool // the cluster does not serve a resource in its version
	Unreachable bool // the cluster does not answer

	// Live yields the watched objects. They are shared and must not be written to.
	Live iter.Seq2[Resource, *unstructured.Unstructured]
	// Checkable is the applied commit, if it is known what the applier makes of it; else "".
	Checkable string
}

// Stream is one watched resource of a target.
type Stream struct {
	Resource string // such as deployments.apps
	Synced   bool
	Err      string // why the resource is not watched; "" if it is
	Denied   bool   // gitmirror's account lacks the permission to list and watch it
}

// Watching reports whether each watch is synced, so that all changes arrive.
func (w World) Watching() bool {
	return !slices.ContainsFunc(w.Streams, func(stream Stream) bool { return !stream.Synced })
}

// Live is the watched objects at one moment.
type Live struct {
	Objects   map[object.Identity]*unstructured.Unstructured
	Resources map[object.Identity]Resource // of each object
}

func (w World) live() Live {
	live := Live{map[object.Identity]*unstructured.Unstructured{}, map[object.Identity]Resource{}}
	for res, obj := range w.Live {
		id := capture.IdentityOf(obj)
		live.Objects[id], live.Resources[id] = obj, res
	}
	return live
}

// Lookup returns the watched objects, in whichever version. It lists them at its first call.
func (w World) Lookup() ledger.Live {
	var live map[object.Identity]*unstructured.Unstructured
	return func(id object.Identity) *unstructured.Unstructured {
		if live == nil {
			live = map[object.Identity]*unstructured.Unstructured{}
			for _, obj := range w.Live {
				live[capture.IdentityOf(obj).Unversioned()] = obj
			}
		}
		return live[id.Unversioned()]
	}
}
