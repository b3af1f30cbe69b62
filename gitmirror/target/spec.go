package target

import (
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/gitmirror/audit/fact"
	"github.com/holdfast-gitops/holdfast/gitmirror/capture"
	"github.com/holdfast-gitops/holdfast/internal/object"
	"github.com/holdfast-gitops/holdfast/internal/render"
	"github.com/holdfast-gitops/holdfast/internal/writeback"
)

// Resource is a mirrored resource.
type Resource struct {
	schema.GroupVersionResource
	Kind      string
	Namespace string // of the watched objects; "": all
	Served    string // its versions, the preferred one first, with spaces between; "": there is only one
}

// Spec is what the core needs of a GitTarget. mirror.Target explains the fields.
type Spec struct {
	Name      types.NamespacedName
	Resources []Resource

	Triggered, Unheld, Compare bool
	Applied, Tried             string
	AppliedAt                  time.Time
	Applier                    v1alpha1.ApplierReference
	ApplierAccount             string

	Spoke   *capture.Spoke
	Editors *v1alpha1.Editors
	Ignored []capture.Ignored
	Drift   []capture.DriftRule

	MayHaveSecrets bool
	Suspended      bool
	KeepDeleted    bool
	Helm           bool // edits of the objects of charts become values
	Charts         bool // the applier is an Application that may have a chart
	Confirmed      string
	Refused        []v1alpha1.RefusedEdit // as the status has them now
}

// Status is what the GitTarget's status keeps for the next process.
type Status struct {
	Refused  []v1alpha1.RefusedEdit // refused edits that live objects still have, newest first
	Withheld []string               // new objects that get no file, because they had a secret
	LeftOut  []v1alpha1.LeftOutAccount

	PullRequest, LastPullRequest *v1alpha1.PullRequest // count only at a start; may be nil
}

// Mirrors reports whether the target mirrors the object of an intent.
func (t Spec) Mirrors(in writeback.Intent) bool {
	return slices.ContainsFunc(t.Resources, func(res Resource) bool {
		return res.Group == in.Object.Group && res.Resource == in.Resource && (res.Namespace == "" || res.Namespace == in.Object.Namespace)
	})
}

// MirrorsRendered reports whether the target mirrors an object of a snapshot.
func (t Spec) MirrorsRendered(rendered *render.Snapshot, o *render.Object) bool {
	return o.PassesThrough(rendered.Folder) && slices.ContainsFunc(t.Resources, func(res Resource) bool {
		return res.Group == o.Group && res.Kind == o.Kind && (res.Namespace == "" || o.Namespace == "" || res.Namespace == o.Namespace)
	})
}

// WatchesKind reports whether the target watches the kind of an object, in any namespace.
func (t Spec) WatchesKind(id object.Identity) bool {
	return slices.ContainsFunc(t.Resources, func(res Resource) bool { return res.Group == id.Group && res.Kind == id.Kind })
}

// WatchesNamespace reports whether the target watches a resource in a namespace. Only a watch of all namespaces covers "".
func (t Spec) WatchesNamespace(name string) bool {
	return slices.ContainsFunc(t.Resources, func(res Resource) bool { return res.Namespace == "" || res.Namespace == name })
}

// Consider is capture.Consider with the settings of the target.
func (t Spec) Consider(seen capture.Seen) (capture.Candidate, capture.Skip) {
	seen.Ignored, seen.Home, seen.Applier = t.Ignored, t.Name.Namespace, t.Applier
	seen.Helm = t.Helm
	return capture.Consider(seen)
}

// Admitted completes a fact from admission, when the watch reports its change. f may be nil.
func (t Spec) Admitted(c capture.Candidate, f *fact.Fact) *fact.Fact {
	return t.Spoke.Doubt(c, capture.Admitted(c, f, t.ApplierAccount))
}

// Decide is capture.Decide with the settings of the target.
func (t Spec) Decide(c capture.Candidate, f *fact.Fact) (capture.Edit, capture.Skip) {
	return capture.Decide(c, t.Spoke.Mark(f, c.Gone()))
}

// KeepingDeleted returns an intent that keeps the document of a deleted object, if the GitTarget asks for that.
func (t Spec) KeepingDeleted(in writeback.Intent) writeback.Intent {
	if in.Gone && t.KeepDeleted {
		in.Kept = "spec.deletions of the GitTarget is Keep"
	}
	return in
}
