package run

import (
	"cmp"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/types"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/gitmirror/ledger"
	"github.com/holdfast-gitops/holdfast/gitmirror/pullrequest"
	"github.com/holdfast-gitops/holdfast/gitmirror/target"
	"github.com/holdfast-gitops/holdfast/internal/object"
)

// Seen is the input of Decide.
type Seen struct {
	HandsOver bool // see binding.HandsOver
	Status    *v1alpha1.TriggerStatus
	ArgoCD    bool // the applier is an Application

	Git     Git
	Commits Range  // its To is the tip of the branch
	Fetched string // the newest commit that gitmirror has fetched; it differs from the tip only with FetchFails
	Proven  Proof  // from the last Plan; zero after gitmirror has started

	// Claimed is nil unless Argo CD keeps the fields itself, in another cluster.
	Claimed Claimable

	// NeededAtEdit is true if a dependent waits for the applier to reach the tip, and the tip is the commit of an edit. That may be
	// an edit of any GitTarget.
	NeededAtEdit bool

	// These are of the GitTargets that bind the trigger.
	Edits      []ledger.Undeployed // the edits that no run has dealt with
	ShortStays []ledger.ShortStay  // the fresh edits for which a write was delayed
	TakeBacks  TakeBacks           // Decide adds those that follow from Edits and from merges
	UserWaits  bool                // a user waits for a run, as after holdfast save --apply
	Rewound    bool                // the cluster has gone back to an earlier state, and no run has repaired that

	// These are of all GitTargets whose edits a run could undo, also those of other teams.
	Targets    []target.Report
	MustWait   bool // an edit is being pushed, or a GitTarget is suspended, so no run is planned around the edits
	Overdue    bool // edits could not be pushed for longer than spec.maxWait
	HasReview  bool // a pull request has live edits
	FetchFails bool // gitmirror cannot fetch the branch
	Blind      bool // gitmirror may not know all edits, as just after its start
}

// Git answers questions about the commits of an applier. Each answer covers the applier's whole folder, also if several
// GitTargets write parts of it. gitmirror/branch/history implements it.
type Git interface {
	// Same reports whether the applier provably reads the same files at two commits.
	Same(a, b string) bool
	// IsSelfContained reports whether the applier provably reads only files of a commit.
	IsSelfContained(commit string) bool
	// Includes reports whether a commit has all of an older one.
	Includes(newer, older string) bool
	// Parent returns the first parent of a commit, or "" if that is not known.
	Parent(commit string) string
	// AreEdits reports whether no push in the range changes what the applier reads.
	AreEdits(in Range) bool
	// Pushed returns what pushes change in an object. A change without a path adds, removes or renames the object.
	Pushed(in Range, id object.Identity) ([]object.Change, error)
	// Changed returns those objects of the Comparison that pushes add, change or remove.
	Changed(Comparison) ([]object.Identity, error)
	// Differing returns all objects that differ between two commits.
	Differing(from, to string) ([]object.Identity, error)
	// Edited returns the objects that the GitTargets have committed between two commits, and whether nothing else has changed.
	Edited(writers []types.NamespacedName, from, to string) (objects []object.Identity, only bool)
	// Manifests returns the rendered manifests of the objects. It leaves out an object that the commit lacks.
	Manifests(commit string, ids []object.Identity) (target.Documents, error)
	// KSOPSDigest returns a digest of the files from which KSOPS may make the Secret with a live name, or "" if there is none.
	KSOPSDigest(commit, liveName string) (string, error)
	// HasOpenRange reports whether Argo CD may take a new version of a chart's dependency for a commit.
	HasOpenRange(commit string) bool
}

// Range is the commits after From, up to To. A commit in it is either an edit, which is live already, or a push.
type Range struct {
	From, To    string
	Writers     []types.NamespacedName   // the commits that this process has made for these GitTargets are edits
	Listed      []v1alpha1.CommittedEdit // the edits that the GitTargets list, which may be older than this process
	WithEffects bool                     // if false, an edit that needs a run to take effect counts as a push
	NotBefore   time.Time                // an older edit counts as a push, because it may not be live any more. Optional
}

// Comparison asks what the commits after From, up to To, do to some objects of an applier.
type Comparison struct {
	From, To string
	Objects  []object.Identity
	Writers  []types.NamespacedName // the commits of these GitTargets change nothing, because their edits are live
	Arrivals []pullrequest.Arrival  // the merges of their pull requests, which change nothing either
}

// after returns the range from a commit to the tip.
func (s Seen) after(commit string) Range {
	commits := s.Commits
	commits.From = commit
	return commits
}

// atTip returns the rendered manifest of an object, or nil if the tip has none.
func (s Seen) atTip(o v1alpha1.ObjectReference) (map[string]any, error) {
	return s.manifestAt(s.Commits.To, o)
}

// manifestAt returns the rendered manifest of an object, or nil if the commit has none.
func (s Seen) manifestAt(commit string, o v1alpha1.ObjectReference) (map[string]any, error) {
	id := object.Referred(o)
	manifests, err := s.Git.Manifests(commit, []object.Identity{id})
	return manifests[id], err
}

// tipLacks reports whether the tip is known to have no manifest for an object.
func (s Seen) tipLacks(o v1alpha1.ObjectReference) bool {
	manifest, err := s.atTip(o)
	return err == nil && manifest == nil
}

// isOpen reports whether a request exists, and the holder has not answered it.
func (s Seen) isOpen(request *v1alpha1.ApplyRequest) bool {
	return request != nil && s.answer().ID != request.ID
}

// answer returns the holder's newest answer to a request. It is empty before the first.
func (s Seen) answer() *v1alpha1.HandledRequest {
	return cmp.Or(s.Status.LastHandledRequest, &v1alpha1.HandledRequest{})
}

// keepFailed reports whether the holder says that the injector does not keep the fields of an object.
func (s Seen) keepFailed(o v1alpha1.ObjectReference) bool {
	return s.Status.Kept != nil && slices.Contains(s.Status.Kept.Failed, o)
}
