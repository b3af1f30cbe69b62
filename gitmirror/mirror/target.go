package mirror

import (
	"time"

	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/gitmirror/branch"
	"github.com/holdfast-gitops/holdfast/gitmirror/cluster"
	"github.com/holdfast-gitops/holdfast/gitmirror/cluster/rights"
	"github.com/holdfast-gitops/holdfast/gitmirror/pullrequest"
	"github.com/holdfast-gitops/holdfast/gitmirror/target"
	"github.com/holdfast-gitops/holdfast/internal/git/repourl"
	"github.com/holdfast-gitops/holdfast/internal/writeback"
)

// Target is a GitTarget with the values from the objects that it refers to. Set fills in the fields of Spec that follow from the others.
type Target struct {
	target.Spec
	HeldWithoutRun time.Time                // see target.HoldObserved
	Before         v1alpha1.GitTargetStatus // a target that starts takes its records from here

	Cluster   *cluster.Cluster     // that is mirrored
	Provider  types.NamespacedName // GitProvider with the credentials
	URL       string
	Branch    string
	Parent    string        // the branch to make it from if it does not exist
	Style     branch.Style  // of its commits
	Idle, Max time.Duration // of a commit window

	ApplierIn  *cluster.Cluster  // that has the applier; nil if no trigger may name one
	Holder     rights.Holder     // sends dry runs as the applier; zero if no holder can
	Fetcher    Fetcher           // of the applier; zero if it is not known
	Reading    writeback.Reading // how the applier reads the folder's documents
	InlineOnly bool              // the Kustomization takes no variable from a Secret or ConfigMap
	Overrides  []string          // see v1alpha1.Protection
	Closed     bool              // the applier applies nothing from other folders but what kustomizations and sources name

	// Applications reads the cluster of the applier. It is nil unless that is an Application that may have a chart.
	Applications  client.Reader
	Triggers      client.Reader // reads the cluster of Holdfast; it is set together with Applications
	CorrectsDrift bool          // the trigger of that Application does

	Proposes *pullrequest.Origin // nil: edits are pushed to Branch
	Proposal branch.ProposalSettings
}

func (t *Target) complete() {
	t.ClusterUID, t.Reading.Schemas, t.Committer = t.Cluster.UID, t.Cluster.Schemas, t.Style.Committer
	t.Charts, t.MayHaveSecrets = t.Applications != nil, t.applier().MayHaveSecrets()
	t.Repository, _ = repourl.Key(t.URL)
	t.Suspended = t.Suspended || t.SourceMismatch
	if !t.Watches {
		t.Before.Watched = nil
		return
	}
	t.Before.Refused, t.Before.Undeployed, t.Before.Existing = nil, nil, nil // they wait for an apply that no trigger asks for
	t.Idle, t.Max = 0, 0                                                     // each edit gets its own plan
	t.TemporaryEdits, t.Before.Temporary = false, nil
	t.Parent, t.Style.Key, t.Proposes, t.Suspended = "", "", nil, false
}

// settings returns what plans need of a target.
func (r *running) settings(t *setup) branch.TargetSettings {
	reading := t.Reading
	reading.Secrets, reading.History = r, r
	reading.Repository = t.Repository
	reading.Rollbacks, reading.Automations = r, r
	return branch.TargetSettings{
		Folder: t.Folder, Parent: t.Parent, Idle: t.Idle, Max: t.Max, Style: t.Style, Reading: reading, Suspended: t.Suspended, Proposal: t.Proposal,
		Live: r,
	}
}
