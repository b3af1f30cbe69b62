package mirror

import (
	"time"

	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/gitmirror/branch"
	"github.com/holdfast-gitops/holdfast/gitmirror/capture"
	"github.com/holdfast-gitops/holdfast/gitmirror/cluster"
	"github.com/holdfast-gitops/holdfast/gitmirror/proposal"
	"github.com/holdfast-gitops/holdfast/gitmirror/target"
	"github.com/holdfast-gitops/holdfast/internal/object"
	"github.com/holdfast-gitops/holdfast/internal/writeback"
)

// Resource is a mirrored resource.
type Resource = target.Resource

// Stream is one watched resource of a target.
type Stream = target.Stream

// Refusal is an Event for the user, such as for an edit that cannot be written to Git.
type Refusal = target.Notice

// Target is a GitTarget with the values from the objects that it refers to.
type Target struct {
	Name      types.NamespacedName
	Cluster   *cluster.Cluster     // that is mirrored
	Created   time.Time            // when the GitTarget was created
	Provider  types.NamespacedName // GitProvider with the credentials
	URL       string
	Branch    string
	Parent    string        // the branch to make it from if it does not exist
	Folder    string        // from the repository's root; "." is the root
	Style     branch.Style  // of its commits
	Idle, Max time.Duration // of a commit window
	Resources []Resource    // that are watched
	Triggered bool          // a trigger, perhaps of another team, holds a Kustomization that applies the folder

	// Unheld reports whether a comparison must wait, because a trigger may come to hold an applier that has left edits alone.
	Unheld bool

	// Compare reports whether a trigger has applied commits to what it still holds, so that edits from before the start can be found.
	// Applied is the last of these commits, or empty during an operation.
	Compare bool
	Applied string
	Tried   string // the commit of the last apply, if that failed; else ""
	// AppliedAt is when the last apply began.
	AppliedAt time.Time

	Applier v1alpha1.ApplierReference // of the folder; empty if it is not known
	// ApplierAccount is the service account that it impersonates, as namespace/name; or "".
	ApplierAccount string

	Spoke *capture.Spoke // nil unless appliers of another cluster may apply to this one

	Fetcher Fetcher // of the applier; zero if it is not known

	Editors capture.Editors // its LeftOut counts only when the target starts

	Ignored []capture.Ignored   // fields whose changes are no edits, because the applier ignores them
	Drift   []capture.DriftRule // fields that the applier does not update

	Reading writeback.Reading // how the applier reads the folder's documents

	Withheld   []string               // as in the GitTarget's status; it counts only when the target starts
	Refused    []v1alpha1.RefusedEdit // the same
	Trail      v1alpha1.EditTrail     // the same
	InlineOnly bool                   // the Kustomization takes no variable from a Secret or ConfigMap

	Closed bool // the applier applies nothing from other folders but what kustomizations and sources name

	Helm v1alpha1.GitTargetHelm
	// Applications reads the cluster of the applier. It is nil unless that is an Application that may have a chart.
	Applications  client.Reader
	CorrectsDrift bool // the trigger of that Application does

	Proposes *proposal.Origin // nil: edits are pushed to Branch
	Proposal branch.ProposalSettings

	Suspended   bool   // nothing is written to Git
	KeepDeleted bool   // the documents of deleted objects stay
	Confirmed   string // the value of the annotation confirm-deletions
}

// settings returns what the branch worker needs of the target.
func (t Target) settings() branch.TargetSettings {
	if t.Cluster != nil {
		t.Reading.Schemas = t.Cluster.Schemas
	}
	return branch.TargetSettings{
		Folder: t.Folder, Parent: t.Parent, Idle: t.Idle, Max: t.Max, Style: t.Style, Reading: t.Reading, Suspended: t.Suspended,
		Proposal: t.Proposal,
	}
}

// spec returns what the core needs of the target.
func (t *Target) spec() target.Spec {
	return target.Spec{
		Name: t.Name, Resources: t.Resources, Triggered: t.Triggered, Unheld: t.Unheld, Compare: t.Compare,
		Applied: t.Applied, Tried: t.Tried, AppliedAt: t.AppliedAt, Applier: t.Applier, ApplierAccount: t.ApplierAccount,
		Spoke: t.Spoke, Editors: t.Editors.Listed, Ignored: t.Ignored, Drift: t.Drift, Helm: t.Helm.WriteValues, Charts: t.Applications != nil,
		MayHaveSecrets: t.applier().MayHaveSecrets(), Suspended: t.Suspended, KeepDeleted: t.KeepDeleted, Confirmed: t.Confirmed, Refused: t.Refused,
	}
}

// State is the state of a target.
type State struct {
	Streams  []Stream
	Blind    bool // a resource is not watched at this moment, so gitmirror may miss edits
	Unserved bool // the cluster does not serve a resource in its version
	Pending  int  // how many edits wait to be pushed
	// Suspended reports whether they wait because the target is suspended. It and StuckSince change together.
	Suspended bool
	PushErr   string // why the repository does not accept them
	FetchErr  string // why the branch cannot be fetched, if no edit waits
	PathErr   string // why the folder cannot be edited
	Pushed    string // newest commit pushed for the target since the start

	Unpushed       []object.Identity      // objects whose edits an apply waits for or may undo
	Stuck          []branch.StuckObject   // all edited objects while StuckSince is set
	Refused        []v1alpha1.RefusedEdit // refused edits that live objects still have, newest first
	RefusedObjects []object.Identity      // their objects

	Trail    v1alpha1.EditTrail
	Withheld []string
	LeftOut  []v1alpha1.LeftOutAccount

	Proposal *proposal.State // nil: edits are pushed to the branch

	Tracing  []string // the users whose edits wait for their Helm values
	ChartErr string   // why those cannot be found now

	Overridden []string // objects and fields of edits that the Kustomization overrides

	Tip          string    // of the branch; "" while unknown
	Busy         bool      // edits wait for their author, for their commit window or for their push
	StuckSince   time.Time // since when none of these can be pushed; zero if some can
	EditedAt     time.Time // when the newest edit came, or was pushed
	MovedAt      time.Time // when the tip last moved
	ForeignMoves int       // how many pushes of others were seen since the start
}
