package app

import (
	"cmp"
	"path"

	kustomizev1 "github.com/fluxcd/kustomize-controller/api/v1"
	sourcev1 "github.com/fluxcd/source-controller/api/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/internal/app/gitsource"
	"github.com/holdfast-gitops/holdfast/internal/app/leftout"
	"github.com/holdfast-gitops/holdfast/internal/applier/artifact"
	"github.com/holdfast-gitops/holdfast/internal/argocd"
	"github.com/holdfast-gitops/holdfast/internal/binding"
	"github.com/holdfast-gitops/holdfast/internal/object/tracking"
	"github.com/holdfast-gitops/holdfast/internal/object/writers"
	"github.com/holdfast-gitops/holdfast/internal/ownership"
)

// The kinds of appliers, and of their parents.
const (
	Kustomization  = "Kustomization"
	Application    = "Application"
	ApplicationSet = "ApplicationSet"
)

// Applier is what a Kustomization or an Application says about itself.
type Applier struct {
	v1alpha1.ApplierReference
	Labels   map[string]string
	Source   binding.Source
	Applied  []AppliedKind
	Released []AppliedKind             // by its HelmReleases
	Parent   v1alpha1.ApplierReference // what applies or generates it; empty if nothing does

	Verdict
	SignedOnly bool // its source takes only signed commits

	Destination   Destination
	OwnCluster    argocd.Cluster         // Holdfast's own cluster, as the AppProject of an Application names it
	Remote        *v1alpha1.KubeProvider // of its destination; nil unless a policy lists that other cluster
	ObstacleThere *leftout.Cause         // its Obstacle under such a policy

	PolicyHome          string // the namespace of the policy that takes it; may be empty
	Created             metav1.Time
	Readers             FolderReaders              // of all folders, with itself
	Workloads           []v1alpha1.ObjectReference // its objects of the group apps, and those of its HelmReleases
	Layout              Layout
	Alone               *WithoutParent // nil unless it is a child
	IsCompared          bool           // Argo CD has resolved its targetRevision
	HasChild            bool
	Set                 Set                            // that has made it
	StoredObstacle      *leftout.Cause                 // why its parent or another field manager would undo a stored hold
	HowToTurnSyncOn     string                         // empty unless a client other than the holder has its automated sync off
	Releases            []v1alpha1.NamespacedReference // the HelmReleases of a Kustomization
	ReportedKinds       []ReportedKind                 // Released, each with the namespace of its HelmRelease
	GitRepository       v1alpha1.NamespacedReference   // the source of a Kustomization
	ControllerNamespace string                         // of Argo CD
	Servers             []string                       // the accounts that make the edits of Argo CD's UI, as namespace/name
	Project             string                         // of an Application
	Secret              v1alpha1.NamespacedReference   // with the credential of a GitRepository
	Anonymous           bool                           // it is known to read its repository without a credential

	parentProject string          // of the parent of a child
	sources       []argocd.Source // of an Application
}

func (a *Applier) noteWorkload(o v1alpha1.ObjectReference) {
	if o.Group == "apps" {
		a.Workloads = append(a.Workloads, o)
	}
}

// CredentialHome returns the namespace of the credential that the applier reads with. Without a credential, it is the applier's own.
func (a Applier) CredentialHome() string {
	return cmp.Or(a.ControllerNamespace, a.Secret.Namespace, a.Namespace)
}

// AppliedKind is a kind of which an applier has objects in a namespace.
type AppliedKind struct {
	schema.GroupKind
	Namespace string
}

// Reference returns the name of an applier.
func Reference(kind, namespace, name string) v1alpha1.ApplierReference {
	return v1alpha1.ApplierReference{Kind: kind, NamespacedReference: v1alpha1.NamespacedReference{Namespace: namespace, Name: name}}
}

// OfKustomization returns the applier of a Kustomization. g is nil if its GitRepository does not exist, and copied is nil
// unless it names an ExternalArtifact.
func OfKustomization(k *kustomizev1.Kustomization, copied *artifact.Copy, g *sourcev1.GitRepository) Applier {
	a := Applier{ApplierReference: Reference(Kustomization, k.Namespace, k.Name), Labels: k.Labels, Created: k.CreationTimestamp}
	if parent := tracking.Of(k).Kustomization; parent.Name != "" {
		a.Parent = Reference(Kustomization, parent.Namespace, parent.Name)
	}
	if g != nil {
		a.Source = binding.Source{URL: g.Spec.URL, Path: gitsource.FolderOf(k, copied)}
		a.Layout.Folder = a.Source.Path
		a.Source.Branch, _ = gitsource.BranchOf(g)
		a.SignedOnly = g.Spec.Verification != nil && g.Spec.Verification.VerifyHEAD()
		a.GitRepository = v1alpha1.NamespacedReference{Namespace: g.Namespace, Name: g.Name}
		a.Anonymous = g.Spec.SecretRef == nil
		if ref := g.Spec.SecretRef; ref != nil {
			a.Secret = v1alpha1.NamespacedReference{Namespace: g.Namespace, Name: ref.Name}
		}
	}
	for _, o := range ownership.Inventory(k) {
		a.Applied = append(a.Applied, AppliedKind{schema.GroupKind{Group: o.Group, Kind: o.Kind}, o.Namespace})
		a.noteWorkload(o.ObjectReference)
		if o.Group == HelmRelease.Group && o.Kind == HelmRelease.Kind {
			a.Releases = append(a.Releases, v1alpha1.NamespacedReference{Namespace: o.Namespace, Name: o.Name})
		}
	}
	a.Verdict = JudgeKustomization(k, copied, g)
	a.Manages = binding.ManagedPart(ownership.Applied(k), "flux-system")
	switch fieldManager := ownership.Applier(k); {
	case a.Obstacle != nil, fieldManager == "":
	case a.Parent.Name != "" && fieldManager == writers.KustomizeController:
		a.ParentDecides = true
	default:
		a.StoredObstacle = &leftout.Cause{Code: leftout.ManagerAppliesSuspend, Object: fieldManager}
	}
	a.Destination.kubeConfig = gitsource.KubeConfigOf(k)
	a.awaitCluster()
	return a
}

// CommandToAdoptChildren returns the command that adopts the children of a Kustomization.
func CommandToAdoptChildren(parent Applier) string {
	return "holdfast adopt -A -l " + tracking.KustomizationName + "=" + parent.Name + "," + tracking.KustomizationNamespace + "=" + parent.Namespace
}

// OfApplication returns the applier of one of the known Applications.
func OfApplication(app *argocd.Application, known *Applications) Applier {
	a := Applier{
		ApplierReference: Reference(Application, app.Namespace, app.Name), Labels: app.Labels, Project: app.Spec.Project,
		ControllerNamespace: cmp.Or(app.Status.ControllerNamespace, app.Namespace), Created: app.CreationTimestamp,
	}
	a.Servers = []string{a.ControllerNamespace + "/argocd-server"}
	if owner := metav1.GetControllerOf(app); owner != nil && owner.Kind == ApplicationSet {
		a.Parent = Reference(ApplicationSet, app.Namespace, owner.Name)
	} else if parent := tracking.Of(app).Application.Reference(a.ControllerNamespace); parent.Name != "" {
		a.Parent = Reference(Application, parent.Namespace, parent.Name)
	}
	var inGit []v1alpha1.ObjectReference
	for _, r := range app.Status.Resources {
		if !r.RequiresPruning {
			inGit = append(inGit, v1alpha1.ObjectReference(r.Resource))
		}
		if r.Status != "" && !r.RequiresPruning { // a hook has no status
			a.Applied = append(a.Applied, AppliedKind{schema.GroupKind{Group: r.Group, Kind: r.Kind}, r.Namespace})
			a.noteWorkload(v1alpha1.ObjectReference(r.Resource))
		}
	}
	if source := gitsource.BoundSource(app); source != nil {
		a.Source, a.Layout = *source, known.LayoutOf(app)
	}
	a.Verdict = JudgeApplication(app, a.Layout)
	a.Manages = binding.ManagedPart(inGit, a.ControllerNamespace)
	if a.Obstacle == nil && len(a.Applied) == 0 {
		a.Obstacle = &leftout.Cause{Code: leftout.NotAppliedYet}
	}
	a.ParentDecides = a.Obstacle == nil && a.Parent.Name != "" && app.Automates()
	if a.Manual || app.ParentTurnsSyncOff() {
		a.HowToTurnSyncOn = app.HowToTurnSyncOn()
	}
	a.Destination = destinationOf(app)
	a.OwnCluster = app.Spec.Destination.OwnCluster()
	a.awaitCluster()
	a.IsCompared = app.Compared() != nil
	a.HasChild = known.hasChild(app)
	a.Set = known.setOf(app)
	a.sources = app.Spec.AllSources()
	return a.asChild(app, known)
}

// NamedBy reports whether a trigger is for this applier. Another cluster can have an applier of the same name.
func (a Applier) NamedBy(t v1alpha1.Trigger) bool {
	return t.Applier() == a.ApplierReference && binding.ApplierCluster(t).IsHome()
}

// IsServedBy reports whether a GitTarget watches the applier, or names its trigger.
func (a Applier) IsServedBy(t *v1alpha1.GitTarget, trigger v1alpha1.Trigger) bool {
	return a.WatchedBy(t) || binding.Names(t, trigger)
}

// WatchedBy reports whether a GitTarget in the mode Watch names this applier.
func (a Applier) WatchedBy(t *v1alpha1.GitTarget) bool {
	return t.Watches() && binding.MirroredCluster(t).IsHome() && t.Spec.ApplierRef.Applier() == a.ApplierReference
}

// ManifestFolder returns the folder with the manifests of an applier, or "" if it has only charts or cannot be watched.
func (a Applier) ManifestFolder() string {
	if a.Obstacle != nil || a.Layout.OnlyValues || a.Source.URL == "" {
		return ""
	}
	return path.Join(".", a.Layout.Folder)
}

// HowToResume says how a user ends the suspension of a Kustomization.
func (a Applier) HowToResume() string {
	if a.StoredObstacle != nil {
		return "To end that, remove suspend: true from its manifest"
	}
	return "To end that, run: flux resume kustomization " + a.Name + " -n " + a.Namespace
}

// PlatformNamespace returns the namespace of a Kustomization's GitRepository, or of the Argo CD that syncs an Application.
func (a Applier) PlatformNamespace() string {
	return cmp.Or(a.GitRepository.Namespace, a.ControllerNamespace, a.Namespace)
}

// UsesPlatformIn reports whether an app of another namespace uses a GitRepository or the Argo CD of this one. holdfast adopt proposes
// only such apps for the policy of this namespace.
func (a Applier) UsesPlatformIn(namespace string) bool {
	return a.PlatformNamespace() == namespace && a.Namespace != namespace
}
